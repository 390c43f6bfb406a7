#include "cluster/replica_logs.h"

#include "tributary/client/kafka_error.h"
#include "tributary/wire/messages/describe_log_dirs.h"

namespace tributary::ops {

Result<std::vector<ReplicaLog>> ask_replica_logs(Cluster& cluster, int32_t broker,
                                                 const std::optional<std::vector<PartitionId>>& partitions,
                                                 std::vector<LogDir>* log_dirs) {
  wire::DescribeLogDirsRequest request;
  request.topics = std::nullopt;
  if (partitions) {
    auto& topics = request.topics.emplace();
    for (const auto& [topic, index] : *partitions) {
      if (topics.empty() || topics.back().topic != topic) topics.emplace_back().topic = topic;
      topics.back().partitions.push_back(index);
    }
  }
  TRIBUTARY_ASSIGN(const auto answer, cluster.ask<wire::DescribeLogDirsResponse>(broker, request));
  if (answer->error_code != wire::ErrorCode::kNone)
    return fail(Errc::kUnsupported, "cannot list the logs: " + describe(answer->error_code, {}));
  std::vector<ReplicaLog> logs;
  for (const auto& log_dir : answer->results) {
    if (log_dirs != nullptr) log_dirs->push_back(to_log_dir(broker, log_dir));
    for (const auto& topic : log_dir.topics) {
      for (const auto& log : topic.partitions) {
        logs.push_back({{std::string(topic.name), log.partition_index},
                        std::string(log_dir.log_dir),
                        log.partition_size,
                        log.is_future_key,
                        log.offset_lag});
      }
    }
  }
  return logs;
}

}  // namespace tributary::ops
