// A restored topic is uploaded from its beginning again. If its cluster is lost before that has ended, the
// archive has more of some partitions in the topic that it was restored from, at the same offsets.
#pragma once
#include "tributary/archive/segment_object.h"

namespace tributary::archive {

// Returns where a restore finds the most of this partition's records. Blocks.
Result<PartitionAddress> fullest_copy(ObjectStore& store, const PartitionAddress& address);

}  // namespace tributary::archive
