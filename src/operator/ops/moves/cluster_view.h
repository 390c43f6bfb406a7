// Asks the brokers for what the planner needs.
#pragma once
#include "moves/replica_plan.h"
#include "tributary/ops/session.h"

namespace tributary::ops {

// Without sizes, which is enough to choose leaders.
Result<ClusterView> read_brokers(Cluster& cluster, const Metadata& targets);
// With the sizes of all partitions and disks.
Result<ClusterView> read_view(Cluster& cluster, const Metadata& targets);

}  // namespace tributary::ops
