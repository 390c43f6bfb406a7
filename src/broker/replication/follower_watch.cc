#include "replication/follower_watch.h"

#include "shard/endpoint.h"
#include "shard/shard.h"
#include "tributary/net/reachability.h"

namespace tributary::broker {
namespace {

constexpr std::chrono::milliseconds kFollowerLookEvery{1000};
constexpr int64_t kCheckAfterMs = 2000;                      // an idle follower fetches twice a second
constexpr std::chrono::milliseconds kConnectPatience{3500};  // TCP sends three SYNs in this time
constexpr int64_t kShortestCutMs = 5000;
constexpr std::string_view kUnreachableFollower = "unreachable_follower";

std::string subject_of(NodeId follower) { return fmt::format("broker {}", raw(follower)); }

}  // namespace

int64_t FollowerWatch::now_ms() const { return shard_.now_ns() / 1'000'000; }

void FollowerWatch::stop() {
  next_look_.cancel();
  followers_.clear();
}

void FollowerWatch::expect(NodeId follower) { followers_.try_emplace(follower, Follower{now_ms()}); }

void FollowerWatch::note_fetch(NodeId follower) {
  const auto known = followers_.find(follower);
  if (known != followers_.end()) return note_reached(follower, known->second);
  if (shard_.image()->find_broker(follower)) expect(follower);
}

void FollowerWatch::note_reached(NodeId id, Follower& follower) {
  follower.heard_ms = now_ms();
  if (std::exchange(follower.is_cut, false))
    shard_.node().problems.clear(kUnreachableFollower, subject_of(id));
}

void FollowerWatch::look() {
  for (auto next = followers_.begin(); next != followers_.end();) {
    const auto at = next++;
    auto& [id, follower] = *at;
    if (follower.is_checked || now_ms() - follower.heard_ms < kCheckAfterMs) continue;
    follower.is_checked = begin_check(id);
    if (follower.is_checked) continue;
    note_reached(id, follower);
    followers_.erase(at);
  }
  next_look_ = shard_.timers().after(kFollowerLookEvery, [this] { look(); });
}

bool FollowerWatch::begin_check(NodeId id) {
  Node& node = shard_.node();
  const auto broker = shard_.image()->find_broker(id);
  const auto* at = broker && !broker->fenced ? endpoint_on(*broker, node.inter_broker_listener) : nullptr;
  if (at == nullptr) return false;
  bool follows = false;
  shard_.for_each_partition([&](const replica::Partition& partition) {
    follows = follows || (partition.is_leader() && std::ranges::count(partition.state().replicas, id) > 0);
  });
  if (!follows) return false;
  net::post(node.control, [this, &node, id, address = Endpoint{"", at->host, at->port}] {
    net::check_for_cut(node.control, address, kConnectPatience, [this, id](bool is_cut) {
      shard_.post([this, id, is_cut] { end_check(id, is_cut); });
    });
  });
  return true;
}

// All followers that are cut off leave together, so that a leader that reaches none of them can hand over.
void FollowerWatch::end_check(NodeId id, bool is_cut) {
  const auto known = followers_.find(id);
  if (known == followers_.end()) return;
  Follower& follower = known->second;
  follower.is_checked = false;
  if (!is_cut) {
    note_reached(id, follower);
  } else if (now_ms() - follower.heard_ms >= kShortestCutMs) {
    follower.is_cut = true;
    shard_.node().problems.raise(
        {std::string(kUnreachableFollower), subject_of(id),
         fmt::format("broker {0} sends no fetches to broker {1} and accepts no connection from it, so it "
                     "cannot stay in sync; start it if it is down, or else check the network between brokers "
                     "{1} and {0} in both directions",
                     raw(id), raw(shard_.node().node_id))});
  }
  std::vector<NodeId> cut;
  for (const auto& [other, state] : followers_) {
    if (state.is_cut) {
      cut.push_back(other);
    } else if (now_ms() - state.heard_ms >= kCheckAfterMs) {
      return;  // its check ends soon
    }
  }
  if (!cut.empty()) shard_.for_each_partition([&](replica::Partition& one) { one.drop_unreachable(cut); });
}

}  // namespace tributary::broker
