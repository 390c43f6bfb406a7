// The replicas of a topic whose replication is throttled while they catch up (KIP-73), as
// {leader,follower}.replication.throttled.replicas says, as far as this node is concerned. The rates are the
// broker's {leader,follower}.replication.throttled.rate. In-sync replicas are never throttled. Other replicas
// that a reassignment adds have limits of their own.
#pragma once
#include <string_view>
#include <vector>

#include "tributary/base/mutex.h"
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

// Returns whether a reassignment adds a replica on `self` that may be copied slowly. That is not so if the
// partition is about to refuse writes, or has only one copy left.
bool can_wait_for(const control::PartitionImage& partition, NodeId self, size_t min_insync);

// Follows a replica that is behind its leader.
class CatchUpProgress {
 public:
  // Takes the log end and the lag after a fetch of `bytes`. Returns the share of `bytes` by which the replica
  // has come closer to its leader than ever before. The rest only makes up for new records.
  size_t advance(Offset end, Offset lag, size_t bytes);
  // Returns what the next fetch will probably gain, so that other replicas do not use the same part of the
  // rate. advance() then returns that much less.
  size_t prepay();
  Offset lag() const { return lag_; }
  bool lacks_much() const { return lacks_much_; }

 private:
  Offset end_ = -1, lag_ = 0, least_lag_ = 0;
  size_t last_gain_ = 0, prepaid_ = 0;
  bool lacks_much_ = false;
};

// Limits how many replicas a broker copies at a time, so that the first ones are done early. Any thread.
class CopySlots {
 public:
  void set_count(size_t count);
  // Returns whether this replica has a slot. It loses that if it does not ask for some seconds, as when its
  // leader is gone.
  bool take(const Uuid& topic, int32_t partition, int64_t now_ms);
  void give_back(const Uuid& topic, int32_t partition);

 private:
  Mutex mutex_;
  size_t count_ GUARDED_BY(mutex_) = 1;
  std::map<std::pair<Uuid, int32_t>, int64_t> asked_ms_ GUARDED_BY(mutex_);
};

}  // namespace tributary::broker
