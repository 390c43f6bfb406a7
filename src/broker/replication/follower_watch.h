// Removes the followers that are cut off (replica/follower_reach.h) from the ISRs of one shard. Runs on its
// shard.
#pragma once
#include "tributary/net/timer_queue.h"
#include "tributary/replica/follower_reach.h"

namespace tributary::broker {

class Shard;

class FollowerWatch {
 public:
  explicit FollowerWatch(Shard& shard) : shard_(shard) {}

  void start() { look(); }
  void stop();
  // This broker has become the leader of a partition that `follower` has.
  void expect(NodeId follower);
  void note_fetch(NodeId follower);

 private:
  int64_t now_ms() const;
  void look();
  bool begin_check(NodeId id);  // false if this shard has nothing for the broker to fetch
  void end_check(NodeId id, bool is_cut);
  void note_reached(NodeId id);

  Shard& shard_;
  replica::FollowerReach followers_;
  net::TimerQueue::Handle next_look_;
};

}  // namespace tributary::broker
