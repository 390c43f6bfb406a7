// The replicas of a topic whose replication is throttled while they catch up (KIP-73), as
// {leader,follower}.replication.throttled.replicas says, as far as this node is concerned. The rates are the
// broker's {leader,follower}.replication.throttled.rate. In-sync replicas are never throttled.
#pragma once
#include <string_view>
#include <vector>

#include "tributary/control/image.h"

namespace tributary::broker {

class ThrottledReplicas {
 public:
  // `list` is "*", or partition:broker pairs separated by commas. Only the pairs with `self` count.
  ThrottledReplicas() = default;
  ThrottledReplicas(std::string_view list, NodeId self);

  bool contains(int32_t partition) const;
  bool empty() const { return !all_ && partitions_.empty(); }

 private:
  bool all_ = false;
  std::vector<int32_t> partitions_;  // ascending
};

struct TopicThrottles {
  ThrottledReplicas leader;
  ThrottledReplicas follower;
  bool empty() const { return leader.empty() && follower.empty(); }
};
TopicThrottles throttles_of(const control::Image& image, std::string_view topic, NodeId self);

// Returns whether the controller is moving a replica to `self` only to spread the partition over more racks.
// A partition that lacks a copy must get it as fast as possible.
bool is_spread_to(const control::PartitionImage& partition, NodeId self);

}  // namespace tributary::broker
