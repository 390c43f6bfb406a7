#include "tributary/replica/in_sync_replicas.h"

#include <algorithm>

#include "tributary/base/assert.h"

namespace tributary::replica {

using wire::ErrorCode;

namespace {

// Before every reading of a monotonic clock, by more than any replica.lag.time.max.ms.
constexpr int64_t kNever = INT64_MIN / 2;

bool contains(const std::vector<NodeId>& ids, NodeId id) { return std::ranges::find(ids, id) != ids.end(); }

}  // namespace

InSyncReplicas::InSyncReplicas(NodeId self, PartitionRegistration state, Offset epoch_start, int64_t now_ms,
                               ActiveEpoch active_epoch)
    : self_(self),
      state_(std::move(state)),
      epoch_start_(epoch_start),
      active_epoch_(std::move(active_epoch)) {
  place_followers(now_ms);
}

// Followers that were in the list before keep their state.
void InSyncReplicas::place_followers(int64_t now_ms) {
  std::vector<RemoteReplica> placed;
  for (const NodeId id : state_.replicas) {
    if (id == self_) continue;
    if (const RemoteReplica* known = find(id)) {
      placed.push_back(*known);
    } else {
      RemoteReplica& fresh = placed.emplace_back();
      fresh.id = id;
      fresh.last_caught_up_ms = is_member(id) ? now_ms : kNever;
    }
  }
  followers_ = std::move(placed);
}

void InSyncReplicas::update(const PartitionRegistration& state, int64_t now_ms) {
  if (state.partition_epoch <= state_.partition_epoch) return;
  pending_.reset();  // the controller has refused the proposal, or `state` contains it
  const PartitionRegistration before = std::exchange(state_, state);
  place_followers(now_ms);
  forget_removed(before.isr);
}

// A removed follower does not hold back the high watermark until it has caught up: it may be dead.
void InSyncReplicas::forget_removed(const std::vector<NodeId>& isr_before) {
  for (RemoteReplica& follower : followers_) {
    if (contains(isr_before, follower.id) && !is_member(follower.id)) follower.last_caught_up_ms = kNever;
  }
}

ErrorCode InSyncReplicas::on_fetch(const FetchPoint& point, int64_t now_ms) {
  RemoteReplica* follower = find(point.follower);
  if (follower == nullptr) return ErrorCode::kUnknownLeaderEpoch;
  const int64_t newest =
      std::max(follower->broker_epoch.value_or(-1), active_epoch_(point.follower).value_or(-1));
  if (point.broker_epoch != -1 && point.broker_epoch < newest) return ErrorCode::kNotLeaderOrFollower;
  if (!is_member(point.follower) &&
      follower->broker_epoch.value_or(point.broker_epoch) != point.broker_epoch) {
    follower->last_caught_up_ms = kNever;  // its earlier fetches came from an earlier process
    follower->leader_end_at_fetch = -1;
  }
  if (point.offset >= point.leader_end) {
    follower->last_caught_up_ms = std::max(follower->last_caught_up_ms, now_ms);
  } else if (follower->leader_end_at_fetch >= 0 && point.offset >= follower->leader_end_at_fetch) {
    // The follower has everything that the leader had at its previous fetch.
    follower->last_caught_up_ms = std::max(follower->last_caught_up_ms, follower->last_fetch_ms);
  }
  if (point.lacks_space && !is_member(point.follower)) follower->last_caught_up_ms = kNever;
  follower->log_end = point.offset;
  follower->log_start = point.log_start;
  follower->last_fetch_ms = now_ms;
  follower->leader_end_at_fetch = std::max(follower->leader_end_at_fetch, point.leader_end);
  follower->broker_epoch = point.broker_epoch;
  return ErrorCode::kNone;
}

// Ignores a fetch by an earlier process of the follower, and by a follower that is no longer in sync.
void InSyncReplicas::on_still_there(NodeId id, int64_t broker_epoch, int64_t fetched_ms) {
  RemoteReplica* follower = find(id);
  if (follower == nullptr || follower->broker_epoch != broker_epoch || !is_member(id)) return;
  follower->last_caught_up_ms = std::max(follower->last_caught_up_ms, fetched_ms);
  follower->last_fetch_ms = std::max(follower->last_fetch_ms, fetched_ms);
}

// A follower that has caught up and may join the ISR also holds back the high watermark. Otherwise it could
// be slightly behind at every check and never join.
Offset InSyncReplicas::high_watermark(Offset before, Offset own_end, int min_isr, int64_t now_ms,
                                      int64_t max_lag_ms) const {
  if (is_under_min(min_isr)) return before;
  Offset lowest = own_end;
  for (const RemoteReplica& follower : followers_) {
    const bool counts = in_maximal(follower.id) ||
                        (follower.is_caught_up(own_end, now_ms, max_lag_ms) && is_eligible(follower));
    if (counts) lowest = std::min(lowest, follower.log_end);
  }
  return std::max(before, lowest);
}

std::optional<IsrProposal> InSyncReplicas::propose_expand(NodeId id, Offset high_watermark,
                                                          Offset own_start) {
  if (pending_ || is_member(id)) return std::nullopt;
  const RemoteReplica* follower = find(id);
  if (follower == nullptr || !is_eligible(*follower)) return std::nullopt;
  if (follower->log_end < high_watermark || follower->log_end < epoch_start_) return std::nullopt;
  if (follower->log_start < own_start) return std::nullopt;
  std::vector<NodeId> isr = state_.isr;
  isr.push_back(id);
  return pending_ = propose(isr);
}

std::optional<IsrProposal> InSyncReplicas::propose_shrink(Offset own_end, int64_t now_ms,
                                                          int64_t max_lag_ms) {
  if (pending_) return std::nullopt;
  std::vector<NodeId> isr;
  for (const NodeId id : state_.isr) {
    const RemoteReplica* follower = find(id);
    if (id == self_ || (follower != nullptr && follower->is_caught_up(own_end, now_ms, max_lag_ms)))
      isr.push_back(id);
  }
  if (isr.size() == state_.isr.size()) return std::nullopt;
  return pending_ = propose(isr);
}

std::optional<IsrProposal> InSyncReplicas::propose_without(const std::vector<NodeId>& stuck, int min_isr,
                                                           bool may_hand_over) {
  for (RemoteReplica& follower : followers_) {
    if (contains(stuck, follower.id) && !is_member(follower.id)) follower.last_caught_up_ms = kNever;
  }
  std::vector<NodeId> isr = state_.isr;
  if (pending_ || std::erase_if(isr, [&](NodeId id) { return contains(stuck, id); }) == 0)
    return std::nullopt;
  const size_t needed = effective_min(min_isr);
  pending_ = propose(isr);
  pending_->hands_over = may_hand_over && isr.size() < needed && state_.isr.size() > needed;
  return pending_;
}

std::optional<IsrProposal> InSyncReplicas::propose_new_epoch() {
  if (pending_) return std::nullopt;
  pending_ = propose(state_.isr);
  pending_->wants_new_epoch = true;
  return pending_;
}

IsrProposal InSyncReplicas::propose(const std::vector<NodeId>& isr) const {
  TRIBUTARY_ASSERT(!pending_, "the replicas of the earlier proposal would no longer count");
  IsrProposal made{state_.leader_epoch, state_.partition_epoch, {}};
  for (const NodeId id : isr) {
    const RemoteReplica* follower = find(id);
    const auto epoch = follower != nullptr ? follower->broker_epoch : active_epoch_(id);
    made.isr.push_back({id, epoch.value_or(-1)});
  }
  return made;
}

bool InSyncReplicas::on_answer(const IsrProposal& asked, ErrorCode error,
                               const PartitionRegistration& now_valid, int64_t now_ms) {
  if (pending_ != asked) return false;
  TRIBUTARY_ASSERT(asked.leader_epoch == state_.leader_epoch &&
                   asked.partition_epoch == state_.partition_epoch);
  switch (error) {
    case ErrorCode::kNone:
      break;
    case ErrorCode::kOperationNotAttempted:
    case ErrorCode::kIneligibleReplica:
      // These errors mean that the controller has not changed the ISR, so the proposal is over.
      pending_.reset();
      return false;
    case ErrorCode::kUnknownTopicOrPartition:
    case ErrorCode::kUnknownTopicId:
    case ErrorCode::kFencedLeaderEpoch:
    case ErrorCode::kInvalidUpdateVersion:
    case ErrorCode::kInvalidRequest:
    case ErrorCode::kNewLeaderElected:
    case ErrorCode::kNotLeaderOrFollower:
      // The metadata log will show whether the controller applied the proposal. Until then both ISRs count.
      return false;
    default:
      return true;
  }
  if (now_valid.leader_epoch != state_.leader_epoch || now_valid.partition_epoch < state_.partition_epoch)
    return false;
  pending_.reset();
  const std::vector<NodeId> isr_before = std::exchange(state_.isr, now_valid.isr);
  state_.partition_epoch = now_valid.partition_epoch;
  place_followers(now_ms);
  forget_removed(isr_before);
  return false;
}

const InSyncReplicas::RemoteReplica* InSyncReplicas::find(NodeId id) const {
  const auto at = std::ranges::find(followers_, id, &RemoteReplica::id);
  return at == followers_.end() ? nullptr : &*at;
}

InSyncReplicas::RemoteReplica* InSyncReplicas::find(NodeId id) {
  const auto at = std::ranges::find(followers_, id, &RemoteReplica::id);
  return at == followers_.end() ? nullptr : &*at;
}

bool InSyncReplicas::is_member(NodeId id) const { return contains(state_.isr, id); }

bool InSyncReplicas::in_maximal(NodeId id) const {
  return is_member(id) ||
         (pending_ && std::ranges::find(pending_->isr, id, &IsrMember::id) != pending_->isr.end());
}

size_t InSyncReplicas::maximal_size() const {
  return static_cast<size_t>(
      std::ranges::count_if(state_.replicas, [&](NodeId id) { return in_maximal(id); }));
}

bool InSyncReplicas::is_eligible(const RemoteReplica& follower) const {
  const auto active = active_epoch_(follower.id);
  return active && follower.broker_epoch &&
         (*follower.broker_epoch == -1 || *follower.broker_epoch == *active);
}

size_t InSyncReplicas::effective_min(int min_isr) const {
  return std::min(static_cast<size_t>(std::max(min_isr, 1)), state_.replicas.size());
}

ErrorCode InSyncReplicas::check_before_append(int min_isr) const {
  return is_under_min(min_isr) ? ErrorCode::kNotEnoughReplicas : ErrorCode::kNone;
}

ErrorCode InSyncReplicas::check_committed(int min_isr) const {
  return maximal_size() < effective_min(min_isr) ? ErrorCode::kNotEnoughReplicasAfterAppend
                                                 : ErrorCode::kNone;
}

// Below the minimum, the controller may also elect replicas that have left the ISR (KIP-966).
Offset InSyncReplicas::low_watermark(Offset own_start, int min_isr) const {
  Offset lowest = own_start;
  for (const RemoteReplica& follower : followers_) {
    if (active_epoch_(follower.id) || in_maximal(follower.id) || is_under_min(min_isr))
      lowest = std::min(lowest, follower.log_start);
  }
  return lowest;
}

NodeId InSyncReplicas::most_caught_up(Offset offset, const std::function<bool(NodeId)>& wanted) const {
  const RemoteReplica* best = nullptr;
  for (const RemoteReplica& one : followers_) {
    const bool has_it = one.log_start >= 0 && one.log_start <= offset && offset <= one.log_end;
    if (!has_it || !is_member(one.id) || !wanted(one.id)) continue;
    if (best == nullptr || one.log_end > best->log_end) best = &one;
  }
  return best == nullptr ? kNoNode : best->id;
}

std::optional<Offset> InSyncReplicas::log_end_of(NodeId id) const {
  const RemoteReplica* follower = find(id);
  return follower == nullptr || follower->log_end < 0 ? std::nullopt : std::optional(follower->log_end);
}

}  // namespace tributary::replica
