#include "coordinators/shard_coordinators.h"

#include "coordinators/coordinator_topic.h"
#include "shard/shard.h"
#include "tributary/base/assert.h"
#include "tributary/base/countdown.h"

namespace tributary::broker {

ShardCoordinators* coordinators_of(Shard& shard, std::string_view topic) {
  for (ShardCoordinators* some : shard.coordinators()) {
    if (some->view().kind().topic == topic) return some;
  }
  return nullptr;
}

std::optional<ShardCoordinators::Place> ShardCoordinators::place_of(std::string_view key, int64_t asked_ns) {
  const bool may_lead = view_.partitions().cluster.may_lead(asked_ns);
  if (!topic() || !may_lead || shard_.roles().is_replaced()) return std::nullopt;
  const int32_t partition = partition_of_key(key, static_cast<int32_t>(topic_->partitions.size()));
  return Place{shard_.node().shard_of(topic_->id, partition), partition};
}

bool ShardCoordinators::is_undecided(int64_t asked_ns, int64_t now_ns) const {
  const ClusterService& cluster = view_.partitions().cluster;
  return !cluster.may_lead(asked_ns) && cluster.has_controller(now_ns);
}

void ShardCoordinators::await_lease(int64_t asked_ns, net::Work then) {
  TRIBUTARY_ASSERT(awaiting_lease_.empty() || awaiting_lease_.back().first <= asked_ns);
  awaiting_lease_.emplace_back(asked_ns, std::move(then));
  if (!next_look_.armed()) look_at_lease();
}

void ShardCoordinators::look_at_lease() {
  constexpr std::chrono::milliseconds kLookEvery{20};
  next_look_ = shard_.timers().after(kLookEvery, [this] {
    while (!awaiting_lease_.empty() && !is_undecided(awaiting_lease_.front().first, shard_.now_ns())) {
      net::Work then = std::move(awaiting_lease_.front().second);
      awaiting_lease_.pop_front();
      then();
    }
    awaiting_lease_.empty() ? next_look_.cancel() : look_at_lease();
  });
}

void ShardCoordinators::release() {
  next_look_.cancel();
  awaiting_lease_.clear();
  for_each_host([](CoordinatorHost& host) {
    host.detach();
    host.feed().drop_work();
  });
  hosts_.clear();
}

void ShardCoordinators::add(replica::Partition& partition) {
  const auto at = static_cast<size_t>(partition.name().partition);
  if (hosts_.size() <= at) hosts_.resize(at + 1);
  TRIBUTARY_ASSERT(!hosts_[at] && partition.is_leader(), "only one leader may coordinate");
  hosts_[at] = make_host(partition);
  if (held_) hosts_[at]->hold([](const Status&) {});
  hosts_[at]->load();
}

void ShardCoordinators::remove(int32_t partition) {
  if (host_of(partition) == nullptr) return;
  hosts_[static_cast<size_t>(partition)]->detach();
  hosts_[static_cast<size_t>(partition)].reset();
}

void ShardCoordinators::for_each_host(const std::function<void(CoordinatorHost&)>& visit) {
  for (const auto& host : hosts_) {
    if (host) visit(*host);
  }
}

const control::TopicPtr& ShardCoordinators::topic() {
  if (seen_ != shard_.image()) {
    seen_ = shard_.image();
    topic_ = seen_->find_topic(view_.kind().topic);
  }
  return topic_;
}

void ShardCoordinators::stop() {
  for_each_host([](CoordinatorHost& host) { host.end_coordinator(); });
}

void ShardCoordinators::apply_rest() {
  for_each_host([](CoordinatorHost& host) { host.feed().apply_rest(); });
}

void ShardCoordinators::hold(std::function<void(const Status&)> done) {
  struct Waiting {
    Countdown left{1};  // this function itself
    Status outcome;
    std::function<void(const Status&)> done;
    void one(const Status& status) {
      if (!status && outcome) outcome = status;
      if (left.finish_one()) done(outcome);
    }
  };
  held_ = true;
  auto waiting = std::make_shared<Waiting>();
  waiting->done = std::move(done);
  for_each_host([&](CoordinatorHost& host) {
    waiting->left.add();
    host.hold([waiting](const Status& status) { waiting->one(status); });
  });
  waiting->one({});
}

void ShardCoordinators::reload() {
  held_ = false;
  for (size_t i = 0; i < hosts_.size(); ++i) {
    if (!hosts_[i]) continue;
    replica::Partition& partition = hosts_[i]->log_partition();
    remove(static_cast<int32_t>(i));
    add(partition);
  }
}

void ShardCoordinators::resume(bool at_once) {
  held_ = false;
  for_each_host([&](CoordinatorHost& host) { host.feed().resume(at_once); });
}

}  // namespace tributary::broker
