#include "replication/follower_watch.h"

#include "shard/endpoint.h"
#include "shard/shard.h"
#include "tributary/net/reachability.h"

namespace tributary::broker {
namespace {

constexpr std::chrono::milliseconds kFollowerLookEvery{1000};
constexpr std::chrono::milliseconds kConnectTimeout{3500};  // TCP sends three SYNs in this time
constexpr std::string_view kUnreachableFollower = "unreachable_follower";

std::string subject_of(NodeId follower) { return fmt::format("broker {}", raw(follower)); }

}  // namespace

int64_t FollowerWatch::now_ms() const { return shard_.now_ns() / 1'000'000; }

void FollowerWatch::stop() {
  next_look_.cancel();
  followers_ = {};
}

void FollowerWatch::expect(NodeId follower) { followers_.expect(follower, now_ms()); }

void FollowerWatch::note_fetch(NodeId follower) {
  if (followers_.knows(follower) || shard_.image()->find_broker(follower)) note_reached(follower);
}

void FollowerWatch::note_reached(NodeId id) {
  if (followers_.note_reached(id, now_ms()))
    shard_.node().problems.clear(kUnreachableFollower, subject_of(id));
}

void FollowerWatch::look() {
  for (const NodeId id : followers_.begin_checks(now_ms())) {
    if (begin_check(id)) continue;
    note_reached(id);
    followers_.forget(id);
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
    net::check_for_cut(node.control, address, kConnectTimeout, [this, id](bool is_cut) {
      shard_.post([this, id, is_cut] { end_check(id, is_cut); });
    });
  });
  return true;
}

void FollowerWatch::end_check(NodeId id, bool is_cut) {
  if (!followers_.knows(id)) return;
  if (!is_cut) note_reached(id);
  if (followers_.end_check(id, is_cut, now_ms())) {
    shard_.node().problems.raise(
        {std::string(kUnreachableFollower), subject_of(id),
         fmt::format("broker {0} is not fetching from broker {1} and does not accept connections from it, so "
                     "it cannot stay in sync; start it if it is down, otherwise check the network between "
                     "brokers {1} and {0} in both directions",
                     raw(id), raw(shard_.node().node_id))});
  }
  const std::vector<NodeId> cut = followers_.cut_off(now_ms());
  if (!cut.empty()) shard_.for_each_partition([&](replica::Partition& one) { one.drop_unreachable(cut); });
}

}  // namespace tributary::broker
