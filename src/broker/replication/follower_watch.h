// Removes followers from the ISRs of one shard when the network to them is cut, long before their lag would.
// A follower that only sends no fetches may be busy or have a slow disk. So it is removed only if its machine
// accepts no connection either. Runs on the shard's thread.
#pragma once
#include <map>

#include "tributary/base/ids.h"
#include "tributary/net/timer_queue.h"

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
  struct Follower {
    int64_t heard_ms = 0;  // of its last fetch, or of the last connection that it accepted
    bool is_checked = false;
    bool is_cut = false;
  };

  int64_t now_ms() const;
  void look();
  bool begin_check(NodeId id);  // false if this shard has nothing for the broker to fetch
  void end_check(NodeId id, bool is_cut);
  void note_reached(NodeId id, Follower& follower);

  Shard& shard_;
  std::map<NodeId, Follower> followers_;
  net::TimerQueue::Handle next_look_;
};

}  // namespace tributary::broker
