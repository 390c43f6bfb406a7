// Lists the logs of a broker, and moves one to another of its log directories.
#include <fmt/format.h>

#include <algorithm>

#include "cluster/replica_logs.h"
#include "tributary/ops/broker_verbs.h"
#include "tributary/wire/messages/alter_replica_log_dirs.h"

namespace tributary::ops {

Json to_json(const ReplicaLog& log) {
  return {{"topic", log.partition.first}, {"partition", log.partition.second},
          {"log_dir", log.log_dir},       {"bytes", log.bytes},
          {"state", log.state()},         {"lag", log.is_copy ? Json(log.lag) : Json(nullptr)}};
}

Json to_json(const LogMove& move) {
  const Json row{{"topic", move.partition.first},
                 {"partition", move.partition.second},
                 {"error", error_json(move.error)}};
  return Json::array({row});
}

Result<std::vector<ReplicaLog>> broker_logs(Session& session, const BrokerLogsOptions& options) {
  TRIBUTARY_ASSIGN(auto logs, ask_replica_logs(session.cluster(), options.broker, std::nullopt));
  std::ranges::sort(logs, {}, [](const ReplicaLog& log) { return std::tie(log.partition, log.is_copy); });
  return logs;
}

Result<LogMove> broker_move_log(Session& session, const BrokerMoveLogOptions& options) {
  wire::AlterReplicaLogDirsRequest request;
  auto& log_dir = request.dirs.emplace_back();
  log_dir.path = options.log_dir;
  auto& topic = log_dir.topics.emplace_back();
  topic.name = options.topic;
  topic.partitions = {options.partition};
  TRIBUTARY_ASSIGN(const auto answer,
                   session.cluster().ask<wire::AlterReplicaLogDirsResponse>(options.broker, request));
  if (answer->results.empty() || answer->results.front().partitions.empty())
    return fail(Errc::kCorruption,
                fmt::format("broker {} returned no result for this partition", options.broker));
  const wire::ErrorCode error = answer->results.front().partitions.front().error_code;
  const std::string name = fmt::format("{}-{}", options.topic, options.partition);
  const std::string advice = fmt::format("see: tributary broker logs {}", options.broker);
  session.report.begin_footnotes();
  if (error != wire::ErrorCode::kNone) {
    session.report.failure(name, error, advice);
  } else {
    session.report.note(fmt::format("the move of {} to {} has started; {}", name, options.log_dir, advice));
  }
  return LogMove{{options.topic, options.partition}, error};
}

}  // namespace tributary::ops
