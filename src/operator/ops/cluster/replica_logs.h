// Asks a broker where the logs of its replicas are, and how large they are.
#pragma once
#include <optional>
#include <vector>

#include "tributary/ops/broker_verbs.h"
#include "tributary/ops/health.h"
#include "tributary/ops/topics.h"

namespace tributary::ops {

// Asks for these partitions, which must be sorted, or for all. `log_dirs` gets the broker's directories.
Result<std::vector<ReplicaLog>> ask_replica_logs(Cluster& cluster, int32_t broker,
                                                 const std::optional<std::vector<PartitionId>>& partitions,
                                                 std::vector<LogDir>* log_dirs = nullptr);

}  // namespace tributary::ops
