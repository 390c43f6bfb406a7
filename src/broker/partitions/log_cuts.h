// Truncates the logs of mirrors that are led here: to the part that another cluster has too, for topics that
// become mirrors of that cluster (link::MirrorTopicState::kReturning), or to nothing, for copies that begin
// anew. Runs on its shard.
#pragma once
#include <map>

#include "tributary/base/uuid.h"
#include "tributary/control/image.h"
#include "tributary/net/timer_queue.h"
#include "tributary/net/while_alive.h"
#include "tributary/replica/partition.h"

namespace tributary::broker {

class Shard;

class LogCuts {
 public:
  LogCuts(Shard& shard, PartitionService& service) : shard_(shard), service_(service) {}

  // Truncates a partition that is led here. Does nothing if it has no records from `end` on, or if this is in
  // progress. A compacted one loses all its records. The partition is removed from the shard during the
  // truncation and added again afterwards, so the ends of its followers' logs are unknown at first. Retries
  // after a failure.
  void begin(replica::Partition& partition, Offset end);
  void begin_anew(replica::Partition& partition);  // the same for all its records
  void stop() { under_way_.clear(); }

  // Returns true when the truncation is done here and on every replica, in sync or not. Nothing may be
  // appended before that: a follower with more records would take them for the leader's.
  static bool is_done(const replica::Partition& partition, Offset end);

 private:
  struct Cut {
    Uuid topic;
    int32_t partition;
    Offset end;
    LeaderEpoch anew_in = kNoLeaderEpoch;  // set by begin_anew()
    auto operator<=>(const Cut&) const = default;
  };

  static bool is_wanted(const control::Image& image, const Cut& cut);
  void expect(const Cut& cut);
  void carry_out(const Cut& cut);
  void finish(const Cut& cut, const Status& done);
  template <typename Work>
  auto on_shard(Work work);

  Shard& shard_;
  PartitionService& service_;
  std::map<Cut, net::TimerQueue::Handle> under_way_;  // in progress, each with its next attempt
  net::WhileAlive while_alive_;
};

}  // namespace tributary::broker
