#include "tributary/replica/follower_reach.h"

namespace tributary::replica {

constexpr int64_t kCheckAfterMs = 2000;  // an idle follower fetches twice a second
constexpr int64_t kShortestCutMs = 5000;

std::vector<NodeId> FollowerReach::begin_checks(int64_t now_ms) {
  std::vector<NodeId> due;
  for (auto& [id, follower] : followers_) {
    if (now_ms - follower.heard_ms >= kCheckAfterMs && !std::exchange(follower.is_checked, true))
      due.push_back(id);
  }
  return due;
}

bool FollowerReach::end_check(NodeId id, bool has_failed, int64_t now_ms) {
  Follower& follower = followers_.at(id);
  follower.is_checked = false;
  if (!has_failed || now_ms - follower.heard_ms < kShortestCutMs) return false;
  return follower.is_cut = true;
}

std::vector<NodeId> FollowerReach::cut_off(int64_t now_ms) const {
  std::vector<NodeId> cut;
  for (const auto& [id, follower] : followers_) {
    if (!follower.is_cut && now_ms - follower.heard_ms >= kCheckAfterMs) return {};
    if (follower.is_cut) cut.push_back(id);
  }
  return cut;
}

}  // namespace tributary::replica
