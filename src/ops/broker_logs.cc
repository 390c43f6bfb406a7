// Lists the logs of a broker, and moves one to another of its log directories.
#include <fmt/format.h>

#include <algorithm>

#include "replica_logs.h"
#include "tributary/ops/broker_verbs.h"
#include "tributary/wire/messages/alter_replica_log_dirs.h"

namespace tributary::ops {

Status broker_logs(Session& session, const BrokerLogsOptions& options) {
  TRIBUTARY_ASSIGN(auto logs, ask_replica_logs(session.cluster(), options.broker, std::nullopt));
  std::ranges::sort(logs, {}, [](const ReplicaLog& log) { return std::tie(log.partition, log.is_copy); });
  Table table({"TOPIC", "PARTITION", "LOG-DIR", "BYTES", "STATE", "LAG"});
  Json json = Json::array();
  for (const ReplicaLog& log : logs) {
    const auto& [topic, index] = log.partition;
    const std::string state = log.is_copy ? "COPY" : "CURRENT";
    table.add({topic, std::to_string(index), log.log_dir, std::to_string(log.bytes), state,
               log.is_copy ? std::to_string(log.lag) : "-"});
    json.push_back({{"topic", topic},
                    {"partition", index},
                    {"log_dir", log.log_dir},
                    {"bytes", log.bytes},
                    {"state", state},
                    {"lag", log.is_copy ? Json(log.lag) : Json(nullptr)}});
  }
  session.out.show(table, json);
  return {};
}

Status broker_move_log(Session& session, const BrokerMoveLogOptions& options) {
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
                fmt::format("broker {} did not answer for this partition", options.broker));
  const wire::ErrorCode error = answer->results.front().partitions.front().error_code;
  const std::string name = fmt::format("{}-{}", options.topic, options.partition);
  const std::string advice = fmt::format("see: tributary broker logs {}", options.broker);
  Json row{{"topic", options.topic}, {"partition", options.partition}, {"error", error_json(error)}};
  if (session.out.json()) session.out.print_json(Json::array({row}));
  if (error != wire::ErrorCode::kNone) {
    session.report.failure(name, error, advice);
  } else {
    session.report.note(fmt::format("the move of {} to {} has begun; {}", name, options.log_dir, advice));
  }
  return {};
}

}  // namespace tributary::ops
