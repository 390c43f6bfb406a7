// Measures the lag of a group now, with one round of link/partition_lag.h.
#pragma once
#include "tributary/ops/group_verbs.h"

namespace tributary::ops {

using GroupRows = std::map<PartitionId, GroupPartition>;

// Takes the committed offsets of the rows, and sets their bounds, lags and errors. Partitions that do not
// exist are left out of the total. In topics that this login may not read, markers count as records.
Result<GroupLagTotal> measure_lag(Cluster& cluster, GroupRows& rows);

// Leaves only the topics that this login may read. To try the others would be a denial in the audit log.
void keep_readable(Cluster& cluster, Metadata& topics);

}  // namespace tributary::ops
