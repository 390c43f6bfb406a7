// A coordinator's topic: finds the partition of a group or a transactional id, and creates the topic.
#pragma once
#include <functional>
#include <map>
#include <string_view>
#include <vector>

#include "coordinators/coordinator_kind.h"
#include "partitions/partition_service.h"
#include "tributary/base/java_hash.h"
#include "tributary/wire/messages/create_topics.h"

namespace tributary::broker {

// Creates the topic when a coordinator is looked up for the first time.
class CoordinatorTopic {
 public:
  CoordinatorTopic(PartitionService& partitions, const CoordinatorKind& kind)
      : partitions_(partitions), kind_(kind) {}
  // `done` runs on the control thread when the topic exists or could not be created. If this node's own
  // controller created it, all shards have it by then. Any thread.
  void ensure(std::function<void()> done);
  // Ends the problem of a topic that could not be created, once there are enough brokers. Control thread.
  void follow(const control::Image& image);
  void drop_handlers() { waiting_.clear(); }

 private:
  std::string setting(std::string_view name) const;
  int16_t replicas() const;
  std::map<std::string, std::string> configs(int16_t replicas) const;
  bool lacks_brokers(const control::Image& image) const;
  void make();
  void say(const wire::CreateTopicsResponse& made);

  PartitionService& partitions_;
  Node& node_ = partitions_.node;
  const CoordinatorKind& kind_;
  std::vector<std::function<void()>> waiting_;  // while it is being made
};

}  // namespace tributary::broker
