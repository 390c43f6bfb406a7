// Compares the records of a restored partition with those of the partition that it may have them from.
#pragma once
#include "tributary/archive/timeline.h"

namespace tributary::archive {

// Returns how many bytes at the front of `batches` have only records that the partition at `address` has too,
// with the same offset, timestamp, key, value and headers. Compaction may have removed records from
// `batches`.
Result<size_t> size_of_same_records(ByteView batches, ObjectStore& store, const PartitionAddress& address,
                                    const Timeline& timeline, size_t batch_limit);

}  // namespace tributary::archive
