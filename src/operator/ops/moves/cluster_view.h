// Asks the brokers for what the planner needs.
#pragma once
#include "cluster/survey.h"
#include "moves/replica_plan.h"

namespace tributary::ops {

// Without sizes, which is enough to choose leaders.
Result<ClusterView> read_brokers(Cluster& cluster, const Metadata& targets);
// With the sizes of all partitions and disks.
Result<ClusterView> read_view(Cluster& cluster, const Metadata& targets);

// Returns warnings for brokers that are empty, or whose disks are filling up.
std::vector<Problem> find_imbalance(Cluster& cluster, const Survey& survey);

}  // namespace tributary::ops
