#include "image/replica_logs.h"

namespace tributary::control {

bool ReplicaLogs::take(NodeId broker, const wire::recovery::LogEnds& report) {
  Report& known = brokers_[broker];
  if (report.number <= known.number) return false;
  known = {report.number, {}};
  for (LogEnd log : report.logs) {
    log.unknown_tags = {};  // they point into the request
    known.logs.emplace(std::pair(log.topic_id, log.partition), std::move(log));
  }
  return true;
}

int64_t ReplicaLogs::number_of(NodeId broker) const {
  const auto report = brokers_.find(broker);
  return report == brokers_.end() ? 0 : report->second.number;
}

const LogEnd* ReplicaLogs::find(NodeId broker, const TopicImage& topic, size_t index) const {
  const auto report = brokers_.find(broker);
  if (report == brokers_.end()) return nullptr;
  const auto log = report->second.logs.find({topic.id, static_cast<int32_t>(index)});
  if (log == report->second.logs.end()) return nullptr;
  return log->second.leader_epoch == raw(topic.partitions[index].leader_epoch) ? &log->second : nullptr;
}

}  // namespace tributary::control
