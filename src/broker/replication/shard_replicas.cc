#include "replication/shard_replicas.h"

#include <fmt/ranges.h>

#include "cluster/isr_proposals.h"
#include "coordinators/shard_coordinators.h"
#include "partitions/partition_service.h"
#include "shard/shard.h"
#include "tributary/base/assert.h"
#include "tributary/base/node_ids.h"

namespace tributary::broker {

namespace {

constexpr std::chrono::milliseconds kClosing{1};     // of all connections of a process that has ended
constexpr std::chrono::milliseconds kElection{300};  // of new leaders, if the controllers notice the end
constexpr int kChangeLines = 30;                     // a second

std::string describe_role(const replica::Partition& partition) {
  const int32_t epoch = raw(partition.leader_epoch());
  if (partition.is_leader())
    return fmt::format("leader, epoch {}, ISR {}", epoch, fmt::join(raw_ids(partition.state().isr), ","));
  if (partition.leader() == kNoNode) return fmt::format("no leader, epoch {}", epoch);
  return fmt::format("follower of broker {}, epoch {}", raw(partition.leader()), epoch);
}

}  // namespace

ShardReplicas::ShardReplicas(Shard& shard, ControllerService& controller, PartitionService& partitions,
                             FindProducers find_producers)
    : shard_(shard),
      controller_(controller),
      partitions_(partitions),
      find_producers_(find_producers),
      max_lag_ms_(shard.node().values->get_long("replica.lag.time.max.ms")) {}
ShardReplicas::~ShardReplicas() = default;

void ShardReplicas::start() {
  check_isrs();
  followers_.start();
  damage_.start();
}

void ShardReplicas::stop() {
  isr_check_.cancel();
  summary_.cancel();
  next_look_.cancel();
  end_of_wait_.cancel();
  asking_for_leaders_.clear();
  awaiting_leaders_.clear();
  truncations_.stop();
  followers_.stop();
  damage_.stop();
  repairs_.stop();
  before_move();
  links_.clear();
}

NodeId ShardReplicas::self() const { return shard_.node().node_id; }

int64_t ShardReplicas::now_ms() const { return shard_.now_ns() / 1'000'000; }

std::optional<int64_t> ShardReplicas::active_epoch(NodeId broker) const {
  if (const int64_t own = cluster().broker_epoch; broker == self() && own >= 0) return own;
  const auto found = shard_.image()->find_broker(broker);
  return found && found->active() ? std::optional(found->epoch) : std::nullopt;
}

void ShardReplicas::set_role(replica::Partition& partition, const ReplicaRole& role) {
  const bool led = partition.is_leader();
  const NodeId followed = partition.follower() != nullptr ? partition.leader() : kNoNode;
  const LeaderEpoch epoch = partition.leader_epoch();
  ShardCoordinators* coordinators = coordinators_of(shard_, partition.name().topic);
  const bool leads = role.leader == self();
  // The partition loses its FollowerState with the role, so this comes first.
  if (followed != kNoNode && role.state.leader_epoch > epoch) leave(partition);
  if (led && !leads && role.state.leader_epoch > epoch && coordinators != nullptr)
    coordinators->remove(partition.name().partition);
  const Status taken = leads ? partition.lead(role.state) : partition.follow(role.leader, role.state);
  TRIBUTARY_ASSERT(partition.leader_epoch() >= epoch, "the leader epoch of {} goes back",
                   partition.log().directory());
  if (partition.leader_epoch() != epoch)
    shard_.for_each_part([&](ShardPart& part) { part.on_role(partition); });
  if (!taken) {
    spdlog::error("{}-{} cannot {}: {}", partition.name().topic, partition.name().partition,
                  leads ? "lead" : "follow", taken.error().message);
    return;
  }
  if (partition.leader_epoch() == epoch) return;
  say_role(partition);
  repairs_.on_role(partition);
  if (partition.follower() != nullptr) {
    follow(partition);
  } else if (partition.is_leader()) {
    shard_.appended(partition);
    for (const NodeId replica : role.state.replicas) {
      if (replica != self()) followers_.expect(replica);
    }
    if (!led && coordinators != nullptr) coordinators->add(partition);
  }
}

// A start or a failover changes thousands of roles and ISRs at once. So the log lists only the first changes
// of each second, and counts the others.
spdlog::level::level_enum ShardReplicas::level_of_change() {
  if (changes_said_++ == 0) {
    summary_ = shard_.timers().after(std::chrono::seconds(1), [this] {
      const int more = std::exchange(changes_said_, 0) - kChangeLines;
      if (more > 0) spdlog::info("{} more partitions changed role or ISR (listed at log level debug)", more);
    });
  }
  return changes_said_ > kChangeLines ? spdlog::level::debug : spdlog::level::info;
}

void ShardReplicas::say_role(const replica::Partition& partition) {
  if (const auto level = level_of_change(); spdlog::should_log(level))
    spdlog::log(level, "{}-{}: {}", partition.name().topic, partition.name().partition,
                describe_role(partition));
}

// The shards of a thread share their fetches: more of them would carry the same records in smaller pieces.
ShardReplicas& ShardReplicas::fetching() { return shard_.first_of_thread().replicas(); }

void ShardReplicas::follow(replica::Partition& partition) {
  ShardReplicas& first = fetching();
  const NodeId leader = partition.leader();
  TRIBUTARY_ASSERT(leader != self() && leader != kNoNode);
  auto& link = first.links_[leader];
  if (!link)
    link =
        std::make_unique<ReplicaFetcher>(first.shard_, *shard_.image(), leader, first.old_sessions_[leader]);
  link->add(partition);
}

void ShardReplicas::leave(replica::Partition& partition) {
  ShardReplicas& first = fetching();
  const auto link = first.links_.find(partition.leader());
  if (link == first.links_.end()) return;
  link->second->remove(partition);
  if (!link->second->empty()) return;
  first.old_sessions_[link->first] = link->second->session_id();
  first.links_.erase(link);
}

void ShardReplicas::before_move() {
  shard_.for_each_partition([this](replica::Partition& partition) {
    if (partition.follower() != nullptr) leave(partition);
  });
}

void ShardReplicas::after_move() {
  shard_.for_each_partition([this](replica::Partition& partition) {
    if (partition.follower() != nullptr) follow(partition);
  });
}

void ShardReplicas::on_removing(replica::Partition& partition) {
  repairs_.on_removing(partition);
  if (partition.follower() != nullptr) leave(partition);
  ShardCoordinators* coordinators = coordinators_of(shard_, partition.name().topic);
  if (partition.is_leader() && coordinators != nullptr) coordinators->remove(partition.name().partition);
}

void ShardReplicas::propose_isr(replica::Partition& partition, const replica::IsrProposal& proposal) {
  cluster().isr_proposals->propose(shard_.index(), partition.topic_id(), partition.name().partition,
                                   proposal);
  if (proposal.wants_new_epoch) return;
  const bool grows = proposal.isr.size() > partition.state().isr.size();
  (grows ? probe_.isr_expands : probe_.isr_shrinks).add_unshared();
  std::vector<int32_t> wanted;
  wanted.reserve(proposal.isr.size());
  for (const auto& member : proposal.isr) wanted.push_back(raw(member.id));
  spdlog::log(level_of_change(), "{}-{}: {} ISR from {} to {}{}, high watermark {}, log end {}",
              partition.name().topic, partition.name().partition, grows ? "expanding" : "shrinking",
              fmt::join(raw_ids(partition.state().isr), ","), fmt::join(wanted, ","),
              proposal.hands_over ? " unless the others take over" : "", partition.high_watermark(),
              partition.log().end_offset());
}

// Coordinators end their own waits.
void ShardReplicas::set_standing(replica::Standing standing) {
  standing_ = std::move(standing);
  if (!is_replaced() && !is_cut_off()) return;
  shard_.for_each_partition([this](replica::Partition& partition) {
    if (coordinators_of(shard_, partition.name().topic) == nullptr &&
        (is_replaced() || may_be_replaced(partition)))
      partition.turn_clients_away();
  });
}

bool ShardReplicas::is_replaced() const {
  return standing_.fenced_at >= 0 && standing_.fenced_at > shard_.image()->offset();
}

bool ShardReplicas::is_cut_off() const {
  return !standing_.silent.empty() && !is_replaced() && !cluster().has_controller(shard_.now_ns());
}

bool ShardReplicas::may_be_replaced(const replica::Partition& partition) const {
  return is_cut_off() && partition.is_leader() &&
         replica::could_take_over(standing_.silent, *partition.in_sync(),
                                  partition.log().config().min_insync_replicas);
}

bool ShardReplicas::is_confirmed(const replica::Partition& partition) const {
  return !is_replaced() && partition.is_leader() &&
         !replica::could_take_over(standing_.unheard, *partition.in_sync(),
                                   partition.log().config().min_insync_replicas);
}

void ShardReplicas::set_throttles(const Uuid& topic, TopicThrottles throttles) {
  if (throttles.empty()) {
    throttles_.erase(topic);
  } else {
    throttles_[topic] = std::move(throttles);
  }
}

const TopicThrottles* ShardReplicas::throttles(const replica::Partition& partition) const {
  if (throttles_.empty()) return nullptr;
  const auto found = throttles_.find(partition.topic_id());
  return found == throttles_.end() ? nullptr : &found->second;
}

bool ShardReplicas::holds_back(const replica::Partition& partition, NodeId follower) const {
  const TopicThrottles* found = throttles(partition);
  if (found == nullptr || !found->leader.contains(partition.name().partition)) return false;
  const auto* in_sync = partition.in_sync();
  if (in_sync != nullptr && std::ranges::find(in_sync->isr(), follower) != in_sync->isr().end()) return false;
  return partitions_.leader_throttle.is_busy(shard_.now_ns());
}

net::IoThrottle* ShardReplicas::follower_throttle(const replica::Partition& partition) const {
  auto& partitions = partitions_;
  const TopicThrottles* found = throttles(partition);
  if (found != nullptr && found->follower.contains(partition.name().partition))
    return &partitions.follower_throttle;
  if (std::ranges::count(partition.state().isr, self()) > 0) return nullptr;
  const control::TopicPtr topic = shard_.image()->find_topic(partition.topic_id());
  const auto index = static_cast<size_t>(partition.name().partition);
  const auto min_insync = static_cast<size_t>(partition.log().config().min_insync_replicas);
  if (!topic || !can_wait_for(topic->partitions.at(index), self(), min_insync)) return nullptr;
  return topic->partitions[index].may_spread ? &partitions.spread_throttle : &partitions.move_throttle;
}

// A move takes small steps at an even pace, because a burst would delay the clients of both brokers. The
// steps are longer if many replicas wait, because each of them is looked at for each step.
int64_t ShardReplicas::pause_before_fetch(const replica::Partition& partition, CatchUpProgress& progress,
                                          size_t waiting) const {
  constexpr int64_t kLongestPauseMs = 1000, kWaitingPerMs = 5;
  net::IoThrottle* throttle = follower_throttle(partition);
  if (throttle == nullptr) return 0;
  if (throttle == &partitions_.follower_throttle)
    return throttle->is_busy(shard_.now_ns()) ? kLongestPauseMs : 0;
  if (!progress.lacks_much()) {
    partitions_.copy_slots.give_back(partition.topic_id(), partition.name().partition);
  } else if (!partitions_.copy_slots.take(partition.topic_id(), partition.name().partition, now_ms())) {
    return kLongestPauseMs;
  }
  const int64_t step_ms = std::min(1 + static_cast<int64_t>(waiting) / kWaitingPerMs, kLongestPauseMs);
  const int64_t ahead_ms = throttle->delay_ns(0, shard_.now_ns()) / 1'000'000;
  if (ahead_ms > step_ms) return std::clamp(ahead_ms - step_ms, step_ms, kLongestPauseMs);
  throttle->delay_ns(progress.prepay(), shard_.now_ns());
  return 0;
}

void ShardReplicas::note_sent(const replica::Partition& partition, size_t bytes) {
  probe_.bytes_to_followers.add_unshared(bytes);
  const TopicThrottles* found = throttles(partition);
  if (found != nullptr && found->leader.contains(partition.name().partition))
    partitions_.leader_throttle.delay_ns(bytes, shard_.now_ns());
}

void ShardReplicas::note_fetched(const replica::Partition& partition, size_t bytes,
                                 size_t gained_bytes) const {
  if (net::IoThrottle* throttle = follower_throttle(partition))
    throttle->delay_ns(throttle == &partitions_.follower_throttle ? bytes : gained_bytes, shard_.now_ns());
}

// A client whose connection to a leader has broken asks for metadata at once. The system may still be closing
// the other connections of the dead process, so this waits a moment before it looks at them.
void ShardReplicas::when_leaders_are_known(std::function<void()> then) {
  if (fetching().links_.empty()) return then();
  asking_for_leaders_.push_back(std::move(then));
  if (!next_look_.armed()) next_look_ = shard_.timers().after(kClosing, [this] { look_at_leaders(); });
}

void ShardReplicas::look_at_leaders() {
  next_look_.cancel();
  std::ranges::move(std::exchange(asking_for_leaders_, {}), std::back_inserter(awaiting_leaders_));
  if (!expects_new_leaders(*shard_.image())) return end_wait();
  if (!end_of_wait_.armed()) end_of_wait_ = shard_.timers().after(kElection, [this] { end_wait(); });
}

// Skips brokers that have ended according to the metadata: they lead nothing any more.
bool ShardReplicas::expects_new_leaders(const control::Image& image) {
  sockets_.clear();
  for (const auto& [leader, link] : fetching().links_) {
    if (const auto broker = image.find_broker(leader); !broker || !broker->active()) continue;
    for (const auto since : {link->failing_since_ms(), link->behind_since_ms(image)}) {
      if (since && std::chrono::milliseconds(now_ms() - *since) < kElection) return true;
    }
    if (link->handle() >= 0) sockets_.push_back({link->handle(), POLLRDHUP, 0});
  }
  return !sockets_.empty() && ::poll(sockets_.data(), sockets_.size(), 0) > 0;
}

void ShardReplicas::end_wait() {
  end_of_wait_.cancel();
  for (const auto& then : std::exchange(awaiting_leaders_, {})) then();
}

void ShardReplicas::on_image(const control::ImagePtr&, const control::ImagePtr& now) {
  if (awaiting_leaders_.empty() || expects_new_leaders(*now)) return;
  shard_.schedule([this] { end_wait(); });  // the shard will have the image then
}

void ShardReplicas::note_refused(const storage::TopicPartition& name, NodeId follower,
                                 wire::ErrorCode error) {
  probe_.refused_followers.add_unshared();
  if (refusals_log_.allow(shard_.now_ns()))
    spdlog::info("rejected a fetch by broker {} from {}-{}: {}", raw(follower), name.topic, name.partition,
                 wire::error_name(error));
}

int64_t ShardReplicas::max_lag() const {
  int64_t most = 0;
  for (const auto& [leader, link] : links_) most = std::max(most, link->max_lag());
  return most;
}

void ReplicaProbe::merge_into(ReplicaProbe& sum) const {
  sum.fetches.requests.add(fetches.requests.value());
  sum.fetches.failures.add(fetches.failures.value());
  sum.fetches.bytes.add(fetches.bytes.value());
  sum.fetches.truncations.add(fetches.truncations.value());
  sum.fetches.started_anew.add(fetches.started_anew.value());
  sum.isr_shrinks.add(isr_shrinks.value());
  sum.isr_expands.add(isr_expands.value());
  sum.bytes_to_followers.add(bytes_to_followers.value());
  sum.refused_followers.add(refused_followers.value());
}

void ShardReplicas::check_invariants() const {
  for (const auto& [leader, link] : links_)
    TRIBUTARY_ASSERT(!link->empty(), "an idle connection to broker {}", raw(leader));
  for (const auto& [topic, throttles] : throttles_) TRIBUTARY_ASSERT(!throttles.empty());
  TRIBUTARY_ASSERT(std::ranges::includes(standing_.unheard, standing_.silent));
  TRIBUTARY_ASSERT(asking_for_leaders_.empty() || next_look_.armed(), "a client would wait for ever");
}

// A follower that exceeds the allowed lag is noticed at most half of that time later. If this broker was
// stalled itself, the followers first get time to fetch.
void ShardReplicas::check_isrs() {
  check_invariants();
  shard_.for_each_partition([](replica::Partition& partition) { partition.check_isr(); });
  isr_check_ =
      shard_.timers().after(std::chrono::milliseconds(std::max<int64_t>(max_lag_ms_ / 2, 1)), [this] {
        const std::chrono::milliseconds allowance(shard_.node().delays.allowance_ms());
        isr_check_ = shard_.timers().after(allowance, [this] { check_isrs(); });
      });
}

}  // namespace tributary::broker
