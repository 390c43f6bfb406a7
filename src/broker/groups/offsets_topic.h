// The topic of committed offsets: finds the partition of a group, and creates the topic.
#pragma once
#include <functional>
#include <string_view>
#include <vector>

#include "groups/groups_context.h"
#include "tributary/wire/messages/create_topics.h"

namespace tributary::broker {

inline constexpr std::string_view kOffsetsTopic = "__consumer_offsets";

// Computes Java's String.hashCode, as clients' tools do.
int32_t java_hash(std::string_view utf8);
int32_t partition_of_group(std::string_view group, int32_t partitions);

// Creates the topic when a coordinator is looked up for the first time.
class OffsetsTopic {
 public:
  explicit OffsetsTopic(GroupsContext& context) : context_(context) {}
  // `done` runs on the control thread when the topic exists or could not be created. If this node's own
  // controller created it, all shards have it by then. Any thread.
  void ensure(std::function<void()> done);

 private:
  int16_t replicas() const;
  void make();
  void say(const wire::CreateTopicsResponse& made);

  GroupsContext& context_;
  std::vector<std::function<void()>> waiting_;  // while it is being made
};

}  // namespace tributary::broker
