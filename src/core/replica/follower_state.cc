#include "tributary/replica/follower_state.h"

#include <fmt/format.h>

#include <algorithm>

#include "tributary/wire/own_tags.h"

namespace tributary::replica {

using wire::ErrorCode;
using Kind = FetchAction::Kind;

Offset deleted_until(const wire::FetchResponse::PartitionData& answer) {
  const auto bytes = wire::find_own_tag(answer.unknown_tags, wire::kDeletedTag);
  if (!bytes || bytes->size() < sizeof(Offset)) return 0;
  return std::max<Offset>(std::min(load_be<int64_t>(bytes->data()), answer.log_start_offset), 0);
}

Offset deleted_from(const wire::FetchResponse::PartitionData& answer) {
  const auto bytes = wire::find_own_tag(answer.unknown_tags, wire::kDeletedTag);
  if (!bytes || bytes->size() < 2 * sizeof(Offset)) return 0;
  return std::max<Offset>(load_be<int64_t>(bytes->data() + sizeof(Offset)), 0);
}

FollowerState::FollowerState(storage::Log& log, LeaderEpoch leader_epoch, Offset high_watermark)
    : log_(log),
      guard_(log),
      leader_epoch_(leader_epoch),
      high_watermark_(std::clamp(high_watermark, log.start_offset(), log.end_offset())) {}

// Without leader epochs here, the leader cannot find where the logs diverge. So only committed records stay.
FetchAction FollowerState::begin() const {
  if (gap() != nullptr) return {Kind::kAskOffsets, -1, "records are missing here"};
  if (log_.latest_epoch() == kNoLeaderEpoch && log_.end_offset() != high_watermark_)
    return {Kind::kTruncate, high_watermark_,
            "the log has no leader epochs, so only committed records are kept"};
  return sync_action();
}

FetchAction FollowerState::sync_action() const {
  if (log_.config().flush_messages != 1 || log_.recovery_point() >= log_.end_offset()) return {};
  return {Kind::kSync, log_.end_offset(), {}};
}

const storage::LogLoss* FollowerState::gap() const {
  const auto& loss = log_.loss();
  return loss && loss->is_gap() ? &*loss : nullptr;
}

// The leader must not hear of this replica before the gap is closed, or it would count as in sync. A leader
// that lacks the same records has deleted them.
FetchAction FollowerState::close_gap(const storage::LogLoss& gap, Offset leader_start, Offset leader_end) {
  if (leader_start >= gap.to) {
    log_.set_loss(gap.without_gap());
    return {};
  }
  const bool keeps_beginning = log_.start_offset() < gap.from && leader_start < gap.from;
  return {keeps_beginning ? Kind::kTruncate : Kind::kStartAt, keeps_beginning ? gap.from : leader_start,
          storage::describe(gap) + " here, so the leader's records are copied again",
          leader_end >= high_watermark_};
}

FetchPosition FollowerState::position() const {
  return {log_.end_offset(), log_.latest_epoch(), leader_epoch_, log_.start_offset(), lacks_space_};
}

FetchAction FollowerState::on_answer(const wire::FetchResponse::PartitionData& answer) {
  if (answer.error_code != ErrorCode::kNone) return refused(answer.error_code);
  if (answer.diverging_epoch.end_offset >= 0) return diverged(answer.diverging_epoch);
  return take(answer);
}

FetchAction FollowerState::refused(ErrorCode code) const {
  const std::string why = fmt::format("the leader returned {}", wire::error_name(code));
  switch (code) {
    case ErrorCode::kOffsetOutOfRange:
      return {Kind::kAskOffsets, -1, why};
    case ErrorCode::kFencedLeaderEpoch:  // the leader has seen a newer epoch than this node
      return {Kind::kStop, -1, why};
    default:
      return {Kind::kBackOff, -1, why};
  }
}

// If this log does not have the leader's epoch, the logs may diverge even earlier. If so, the next fetch will
// show where.
FetchAction FollowerState::diverged(const wire::FetchResponse::EpochEndOffset& leader) const {
  const storage::EpochEndOffset own = log_.end_offset_for_epoch(LeaderEpoch{leader.epoch});
  Offset end = std::min(leader.end_offset, log_.end_offset());
  if (own.end_offset >= 0) end = std::min(end, own.end_offset);
  // This log may start above `end`, if the leader was elected without the deleted records and wrote new ones.
  const Kind cut = end < log_.start_offset() ? Kind::kStartAt : Kind::kTruncate;
  return {cut, end,
          fmt::format("epoch {} ends at {} on the leader, epoch {} ends at {} here", leader.epoch,
                      leader.end_offset, raw(own.epoch), own.end_offset)};
}

// If this replica leads later, it has to tell its own followers what the present leader has removed.
Status FollowerState::append(const wire::FetchResponse::PartitionData& answer) {
  const bool is_behind = log_.end_offset() < answer.high_watermark;
  const auto note = TombstoneNote::find(answer);
  Status stored;
  if (answer.records && !answer.records->empty()) {
    // Records that this replica already has are not affected by the leader's cleaner.
    if (note && note->unarchived_removals_below > log_.end_offset())
      stored = log_.note_unarchived_removals(note->unarchived_removals_below);
    if (stored) stored = log_.append_as_follower(*answer.records, leader_epoch_);
    if (stored) stored = log_.write_staged();
    if (!stored) truncated();  // an empty log may start at a lower offset now
  }
  for (const storage::CopyPosition& copy : CopyNote::find(answer).copies) log_.note_copy(copy);
  if (note) tombstones_kept_from_ = note->kept_from;
  deleted_until_ = std::max(deleted_until_, replica::deleted_until(answer));
  if (is_behind) log_.note_removed_tombstones(note ? note->removed.below : log_.end_offset());
  guard_.on_appended(answer, log_.end_offset());
  return stored;
}

FetchAction FollowerState::take(const wire::FetchResponse::PartitionData& answer) {
  // Delete the records if the leader has none of them: they may be uncommitted, or a crash here brought them
  // back. The leader's log may also start within a batch, which only an empty log can take.
  compared_ |= log_.start_offset() == log_.end_offset() || answer.log_start_offset < log_.end_offset();
  if (!compared_)
    return {Kind::kStartAt, log_.end_offset(), "the leader has deleted all records that are here"};
  if (auto why = guard_.check(answer, log_.end_offset()))
    return {Kind::kStartAt, answer.log_start_offset, *why + ", so the leader's log is copied again", true};
  const Status stored = append(answer);
  // A replica on a full disk still has to learn which records it may delete.
  lacks_space_ = !stored && stored.error().code == Errc::kNoSpace;
  if (!stored && !lacks_space_) return {Kind::kBackOff, -1, stored.error().message};
  high_watermark_ = std::max(high_watermark_, std::min(answer.high_watermark, log_.end_offset()));
  // The replica may die before it hears that it is in sync again.
  const bool has_all = log_.latest_epoch() == leader_epoch_ && log_.end_offset() >= answer.high_watermark;
  if (log_.loss() && has_all && gap() == nullptr) log_.set_loss(std::nullopt);
  if (answer.log_start_offset > log_.start_offset() && answer.log_start_offset <= high_watermark_) {
    const auto moved = log_.advance_start_offset(answer.log_start_offset, high_watermark_);
    if (!moved) return {Kind::kBackOff, -1, moved.error().message};
  }
  (void)log_.note_deleted_from(deleted_from(answer));
  (void)log_.note_deleted(deleted_until_);  // if the disk is full, the next response tries it again
  return stored ? sync_action() : FetchAction{Kind::kBackOff, -1, stored.error().message};
}

// If the leader's log ends below this one, the leader was elected without all committed records, or its log
// was created anew. The records that it does not have are lost.
FetchAction FollowerState::on_leader_offsets(Offset start, Offset end) {
  if (const storage::LogLoss* missing = gap()) return close_gap(*missing, start, end);
  // The CRC does not cover the epoch of a batch. The leader refuses all fetches after one that it has not
  // had.
  if (log_.latest_epoch() > leader_epoch_) {
    return {
        Kind::kTruncate, log_.end_offset_for_epoch(leader_epoch_).end_offset,
        fmt::format("a batch here has epoch {}, which is later than the leader's", raw(log_.latest_epoch()))};
  }
  if (end < log_.end_offset() && end >= log_.start_offset())
    return {Kind::kTruncate, end, fmt::format("the leader's log ends at {}", end)};
  if (start > log_.end_offset() || end < log_.start_offset())
    return {Kind::kStartAt, start, fmt::format("the leader's log starts at {}", start)};
  return {};
}

void FollowerState::truncated() {
  high_watermark_ = std::clamp(high_watermark_, log_.start_offset(), log_.end_offset());
}

}  // namespace tributary::replica
