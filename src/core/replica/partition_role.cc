// How a partition changes its role, handles fetches of its followers, and follows its leader.

#include "tributary/base/assert.h"
#include "tributary/replica/partition.h"

namespace tributary::replica {

using wire::ErrorCode;

bool Partition::is_newer(const PartitionRegistration& state) const {
  return state.leader_epoch > leader_epoch_ ||
         (state.leader_epoch == leader_epoch_ && state.partition_epoch > this->state().partition_epoch);
}

Status Partition::lead(const PartitionRegistration& state) {
  if (!is_newer(state)) return {};
  if (isr_ && state.leader_epoch == leader_epoch_) {
    isr_->update(state, environment_.now_ms());
  } else {
    // If this replica was the leader before, its waiting appends stay, because their records stay in its log.
    // If flush() fails, the staged appends fail as at any other time.
    if (isr_) {
      (void)flush();
    } else {
      leave_role();
      log_->set_complete_at(std::nullopt);  // it says nothing about the source of a mirror
    }
    leader_ = environment_.self();
    leader_epoch_ = state.leader_epoch;
    // Before the first append of this epoch, so that followers can find where the epoch begins.
    TRIBUTARY_TRY(log_->begin_epoch(leader_epoch_));
    log_->set_loss(std::nullopt);  // the leader's log is the valid one
    isr_.emplace(leader_, state, log_->end_offset(), environment_.now_ms(),
                 [this](NodeId id) { return environment_.active_epoch(id); });
  }
  advance_high_watermark();
  notify_progress();  // the leader epoch or the ISR has changed
  check_role();
  return {};
}

Status Partition::follow(NodeId leader, const PartitionRegistration& state) {
  if (!is_newer(state)) return {};
  const bool same_leader = !isr_ && leader == leader_ && state.leader_epoch == leader_epoch_;
  if (!same_leader) {
    leave_role();
    leader_ = leader;
    leader_epoch_ = state.leader_epoch;
    if (leader != kNoNode) follower_.emplace(*log_, leader_epoch_, high_watermark_);
  }
  state_ = state;
  const bool is_in_sync = follower_ && std::ranges::find(state.isr, environment_.self()) != state.isr.end();
  if (is_in_sync && log_->loss() && !log_->loss()->is_gap()) log_->set_loss(std::nullopt);
  if (same_leader) notify_progress();  // the ISR has changed
  check_role();
  return {};
}

// Writes the staged records. Like earlier records, they stay unless the new leader's log diverges before
// them. If the write fails, the log discards them, and the new role can begin all the same.
void Partition::leave_role() {
  (void)flush();
  log_->call_off_cut();
  if (isr_) state_ = isr_->state();
  isr_.reset();
  deleted_until_ = deleted_until();
  follower_.reset();
  leader_ = kNoNode;
  kept_from_ = INT64_MAX;
  archived_end_ = 0;
  asked_start_ = expired_until_ = urgently_expired_until_ = 0;
  acknowledged_alone_ = 0;
  fail_all(uncommitted_, ErrorCode::kNotLeaderOrFollower);
  for (auto waiting = std::exchange(awaiting_sync_, {}); SyncWaiter& one : waiting) {
    if (one.as_leader) {
      one.done(fail(Errc::kNotFound, "this replica is no longer the leader"));
    } else {
      awaiting_sync_.push_back(std::move(one));
    }
  }
  fail_deletions(ErrorCode::kNotLeaderOrFollower);
  notify_progress();
}

std::optional<Offset> Partition::end_after_failback(LeaderEpoch epoch) const {
  const Offset end = is_recopied(epoch) ? recopied.end_offset : log_->end_offset_for_epoch(epoch).end_offset;
  if (epoch != kNoLeaderEpoch && epoch <= reopened.epoch && reopened.end_offset < end)
    return reopened.end_offset;
  return is_recopied(epoch) ? std::optional(end) : std::nullopt;
}

Partition::FetchVerdict Partition::check_fetch(const FetchQuestion& question) {
  if (const auto error = check_epoch(question.current_leader_epoch); error != ErrorCode::kNone)
    return {error, {}};
  if (!isr_ && (question.only_leader || !follower_)) return {ErrorCode::kNotLeaderOrFollower, {}};
  const bool is_consumer = question.follower == kNoNode;
  if (is_consumer && is_mirror && log_->config().compact_policy && high_watermark_ < recopied.end_offset &&
      question.offset >= high_watermark_)
    return {ErrorCode::kNotLeaderOrFollower, {}};
  if (question.last_fetched_epoch >= 0) {
    const LeaderEpoch epoch{question.last_fetched_epoch};
    const auto end = is_consumer && is_recopied(epoch) ? storage::EpochEndOffset{epoch, recopied.end_offset}
                                                       : log_->end_offset_for_epoch(epoch);
    if (end.end_offset < 0) return {ErrorCode::kOffsetOutOfRange, {}};
    // A diverging follower may be ahead of this log. The answer tells it where to truncate.
    const bool diverged = raw(end.epoch) < question.last_fetched_epoch || end.end_offset < question.offset;
    if (diverged && question.offset >= log_->start_offset()) return {ErrorCode::kNone, end};
  }
  const bool may_be_stored = is_consumer && (log_->config().remote_storage || question.whole_archive);
  if ((question.offset < log_->start_offset() && !may_be_stored) || question.offset > log_->end_offset())
    return {ErrorCode::kOffsetOutOfRange, {}};
  if (is_consumer || question.again) return {};
  const ErrorCode known = on_follower_fetch({question.follower, question.follower_epoch, question.offset,
                                             question.follower_log_start, 0, question.follower_lacks_space});
  // A follower that names the current epoch will soon be known here as a replica, so it may try again.
  const bool stranger = known == ErrorCode::kUnknownLeaderEpoch && question.current_leader_epoch < 0;
  return {stranger ? ErrorCode::kNotLeaderOrFollower : known, {}};
}

ErrorCode Partition::on_follower_fetch(InSyncReplicas::FetchPoint point) {
  if (!isr_) return ErrorCode::kNotLeaderOrFollower;
  point.leader_end = log_->end_offset();
  const ErrorCode known = isr_->on_fetch(point, environment_.now_ms());
  if (known != ErrorCode::kNone) return known;
  advance_high_watermark();
  answer_deleted();
  const int min_isr = log_->config().min_insync_replicas;
  std::optional<IsrProposal> proposal;
  if (!point.lacks_space || point.offset >= point.leader_end) {
    proposal = isr_->propose_expand(point.follower, high_watermark_, log_->start_offset());
  } else if (isr_->isr().size() > isr_->effective_min(min_isr)) {
    proposal = isr_->propose_without({point.follower}, min_isr, false);  // writes go on without it
  }
  if (proposal) environment_.propose_isr(*this, *proposal);
  return ErrorCode::kNone;
}

// Keeps the leadership if the followers lack records that were acknowledged with acks=1.
void Partition::drop_unreachable(const std::vector<NodeId>& followers) {
  if (!isr_) return;
  const auto proposal = isr_->propose_without(followers, log_->config().min_insync_replicas,
                                              acknowledged_alone_ <= high_watermark_);
  if (proposal) environment_.propose_isr(*this, *proposal);
  advance_high_watermark();
}

void Partition::on_follower_still_there(NodeId follower, int64_t broker_epoch, int64_t fetched_ms) {
  if (isr_) isr_->on_still_there(follower, broker_epoch, fetched_ms);
}

void Partition::check_isr() {
  if (!isr_) return;
  const auto proposal =
      isr_->propose_shrink(log_->end_offset(), environment_.now_ms(), environment_.max_lag_ms());
  if (proposal) environment_.propose_isr(*this, *proposal);
  advance_high_watermark();
  delete_what_waits();
  answer_deleted();  // a broker that has died no longer holds up deletions
}

void Partition::on_isr_answer(const IsrProposal& asked, ErrorCode error,
                              const PartitionRegistration& now_valid) {
  if (!isr_) return;
  const int32_t epoch = state().partition_epoch;
  if (isr_->on_answer(asked, error, now_valid, environment_.now_ms()))
    environment_.propose_isr(*this, isr_->pending());
  advance_high_watermark();
  if (state().partition_epoch != epoch) notify_progress();  // the ISR has changed
}

void Partition::on_followed(size_t bytes) {
  if (!follower_) return;
  appended_bytes_ += bytes;
  high_watermark_ = std::min(high_watermark_, follower_->high_watermark());
  publish_high_watermark(follower_->high_watermark(), appended_bytes_);
  check_invariants();
}

// Even a failed truncation may have shortened the log, so always lower the high watermark to the log end.
Status Partition::truncate(const FetchAction& action) {
  TRIBUTARY_ASSERT(follower_, "only a follower truncates its log: {}", describe());
  Status done = action.kind == FetchAction::Kind::kStartAt ? log_->truncate_fully_and_start_at(action.offset)
                                                           : log_->truncate_to(action.offset);
  follower_->truncated();
  on_followed(0);
  return done;
}

}  // namespace tributary::replica
