// Asks a broker where the logs of its replicas are, and how large they are.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "tributary/ops/topics.h"

namespace tributary::ops {

struct ReplicaLog {
  PartitionId partition;
  std::string log_dir;
  int64_t bytes = 0;
  bool is_copy = false;  // it will replace the log in another directory of this broker
  int64_t lag = 0;       // of a copy, in offsets
};

// Asks for these partitions, which must be sorted, or for all.
Result<std::vector<ReplicaLog>> ask_replica_logs(Cluster& cluster, int32_t broker,
                                                 const std::optional<std::vector<PartitionId>>& partitions);

}  // namespace tributary::ops
