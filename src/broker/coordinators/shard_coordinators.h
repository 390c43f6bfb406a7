// The coordinators of one kind on one shard: those for its partitions of their topic. Runs on the shard's
// thread. Any thread may read the probe.
#pragma once
#include <functional>
#include <memory>
#include <vector>

#include "coordinators/coordinator_host.h"
#include "shard/shard_part.h"

namespace tributary::broker {

class ShardCoordinators : public ShardPart {
 public:
  ShardCoordinators(Shard& shard, SharedView& view) : shard_(shard), view_(view) {}

  SharedView& view() const { return view_; }
  LoadProbe& loads() { return loads_; }
  // The topic in the shard's newest image; null if it does not exist yet.
  const control::TopicPtr& topic();

  // This broker has become the leader of a partition of the topic, or is about to end that.
  void add(replica::Partition& partition);
  void remove(int32_t partition);

  void stop() override;
  void release() override;
  // See SharedView.
  void hold(std::function<void(const Status&)> done);
  void resume(bool at_once);
  void reload();  // the view has been replaced
  void apply_rest();

 protected:
  struct Place {
    size_t shard;
    int32_t partition;
  };
  // Returns null if this broker must not coordinate anything that was asked at that time.
  std::optional<Place> place_of(std::string_view key, int64_t asked_ns);
  // True if the lease has ended only because of delays. A refusal would make the client connect anew, so its
  // request waits for the answer to the next heartbeat.
  bool must_await_lease(int64_t now_ns) const {
    return !awaiting_lease_.empty() || is_undecided(now_ns, now_ns);
  }
  void await_lease(int64_t asked_ns, net::Work then);
  CoordinatorHost* host_of(int32_t partition) {
    const auto at = static_cast<size_t>(partition);
    return partition >= 0 && at < hosts_.size() ? hosts_[at].get() : nullptr;
  }
  void for_each_host(const std::function<void(CoordinatorHost&)>& visit);

  Shard& shard_;

 private:
  virtual std::shared_ptr<CoordinatorHost> make_host(replica::Partition& partition) = 0;
  bool is_undecided(int64_t asked_ns, int64_t now_ns) const;
  void look_at_lease();

  SharedView& view_;
  LoadProbe loads_;
  std::vector<std::shared_ptr<CoordinatorHost>> hosts_;  // by partition; null: not on this shard
  bool held_ = false;
  control::ImagePtr seen_;  // the image with topic_
  control::TopicPtr topic_;
  std::deque<std::pair<int64_t, net::Work>> awaiting_lease_;  // by the time at which they were asked
  net::TimerQueue::Handle next_look_;
};

// Returns null unless the topic is that of a coordinator.
ShardCoordinators* coordinators_of(Shard& shard, std::string_view topic);

template <typename Host>
class ShardHosts : public ShardCoordinators {
 public:
  using ShardCoordinators::ShardCoordinators;

  Host* find(int32_t partition) { return static_cast<Host*>(host_of(partition)); }
  void for_each(const std::function<void(Host&)>& visit) {
    for_each_host([&](CoordinatorHost& host) { visit(static_cast<Host&>(host)); });
  }

  // Calls `ask(here, coordinator, error)` on the shard of the key's coordinator, which is null if there is an
  // error. If that is this shard, nothing is posted or copied.
  template <typename Ask>
  void at(std::string_view key, Ask ask) {
    const int64_t now_ns = shard_.now_ns();
    if (!must_await_lease(now_ns)) return ask_at(place_of(key, now_ns), std::move(ask));
    await_lease(now_ns, [this, own = std::string(key), now_ns, ask = std::move(ask)]() mutable {
      ask_at(place_of(own, now_ns), std::move(ask));
    });
  }

 private:
  template <typename Ask>
  void ask_at(const std::optional<Place>& place, Ask ask) {
    if (!place) return ask(shard_, nullptr, wire::ErrorCode::kNotCoordinator);
    shard_.submit(place->shard, [name = view().kind().topic, index = place->partition,
                                 ask = std::move(ask)](Shard& there) mutable {
      Host* host = static_cast<ShardHosts*>(coordinators_of(there, name))->find(index);
      if (host == nullptr) return ask(there, nullptr, wire::ErrorCode::kNotCoordinator);
      host->when_ready([&there, ask = std::move(ask)](auto* coordinator, wire::ErrorCode error) mutable {
        ask(there, coordinator, error);
      });
    });
  }
};

}  // namespace tributary::broker
