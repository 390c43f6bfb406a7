// The start offsets of share groups, for the functions of ops/groups.h and the verbs.
#pragma once
#include "tributary/ops/groups.h"

namespace tributary::ops {

// Leaves out the partitions in which the start is undecided. Fails if that of any other is unknown.
Result<CommittedOffsets> read_start_offsets(Cluster& cluster, const std::string& group);
Result<PartitionErrors> alter_start_offsets(Cluster& cluster, const std::string& group,
                                            const Positions& offsets);

}  // namespace tributary::ops
