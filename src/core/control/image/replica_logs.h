// What the brokers that run have reported about their logs of partitions without a leader. The active
// controller keeps it in memory; the brokers send it to each new controller again.
#pragma once
#include <map>

#include "tributary/control/image.h"
#include "tributary/control/log_ends.h"

namespace tributary::control {

class ReplicaLogs {
 public:
  // The broker's process runs, so it has reported or will do so.
  void note_running(NodeId broker) { brokers_.try_emplace(broker); }
  bool is_running(NodeId broker) const { return brokers_.contains(broker); }
  void forget(NodeId broker) { brokers_.erase(broker); }

  // Replaces the broker's report, unless this one is older. Returns true if it does.
  bool take(NodeId broker, const wire::recovery::LogEnds& report);
  // Returns 0 if there is no report.
  int64_t number_of(NodeId broker) const;
  // Returns null unless the broker has reported this log in the partition's present leader epoch.
  const LogEnd* find(NodeId broker, const TopicImage& topic, size_t index) const;

 private:
  struct Report {
    int64_t number = 0;
    std::map<std::pair<Uuid, int32_t>, LogEnd> logs;
  };
  std::map<NodeId, Report> brokers_;
};

}  // namespace tributary::control
