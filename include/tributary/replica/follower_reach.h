// Decides which followers the network has cut off from a leader, long before their lag would show it. A
// follower that only sends no fetches may be busy or have a slow disk. So it is cut off only if its machine
// accepts no connection either, which the caller checks. It does no IO and reads no clock.
#pragma once
#include <map>
#include <utility>
#include <vector>

#include "tributary/base/ids.h"

namespace tributary::replica {

class FollowerReach {
 public:
  bool knows(NodeId id) const { return followers_.contains(id); }
  void expect(NodeId id, int64_t now_ms) { followers_.try_emplace(id, Follower{now_ms}); }
  void forget(NodeId id) { followers_.erase(id); }
  // It has fetched, or accepted a connection. Returns true if it was cut off.
  bool note_reached(NodeId id, int64_t now_ms) {
    Follower& follower = followers_[id];
    follower.heard_ms = now_ms;
    return std::exchange(follower.is_cut, false);
  }
  // Returns the followers to check now. For each, call end_check() or forget().
  std::vector<NodeId> begin_checks(int64_t now_ms);
  // Returns true if a failed check shows that the follower is cut off.
  bool end_check(NodeId id, bool has_failed, int64_t now_ms);
  // Returns none while any follower is in doubt. All leave the ISR together, so that a leader that reaches
  // none of them can hand over.
  std::vector<NodeId> cut_off(int64_t now_ms) const;

 private:
  struct Follower {
    int64_t heard_ms = 0;
    bool is_checked = false;
    bool is_cut = false;
  };
  std::map<NodeId, Follower> followers_;
};

}  // namespace tributary::replica
