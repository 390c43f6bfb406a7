#include "tributary/link/position_scan.h"

#include <algorithm>

namespace tributary::link {
namespace {

constexpr uint64_t kFirstStepBytes = 1 << 20;
constexpr Offset kLeastStep = 16;
constexpr Offset kNear = 4096;

}  // namespace

bool PositionScan::has_reached(Offset upto) const {
  return next() >= upto && (!awaiting_ || next() >= log_->end_offset());
}

Status PositionScan::read(ByteView batches, const Visit& visit) {
  if (batches.empty()) next_ = log_->end_offset();
  while (!batches.empty()) {
    TRIBUTARY_ASSIGN(const auto batch, wire::BatchView::parse(batches));
    batches = batches.subspan(batch.size());
    next_ = batch.next_offset();
    if (const auto before = std::exchange(awaiting_, std::nullopt); before && counts(*before, batch))
      visit(before->position, before->here);
    if (!batch.is_control()) continue;
    TRIBUTARY_ASSIGN(auto position, decode_position(batch));
    if (!position) continue;
    if (position->is_complete()) {
      visit(*position, next_);
    } else {
      awaiting_ = Awaiting{std::move(*position), next_, batch.leader_epoch()};
    }
  }
  return {};
}

bool PositionScan::counts(const Awaiting& one, const wire::BatchView& follower) const {
  if (one.position.speaks_of(follower)) return true;
  // If compaction or an erasure has changed or removed the records' batch, the position counts if the log has
  // the same epoch there: both were written together, and a log that was cut between them has another epoch.
  const Offset last = one.here + one.position.data_records - 1;
  const bool altered = follower.base_offset() > one.here || follower.last_offset() == last;
  return altered && last < log_->end_offset() && log_->epoch_for_offset(one.here) == one.epoch;
}

PositionRecovery::PositionRecovery(const storage::Log& log, PositionTable& table)
    : log_(log), table_(table), end_(log.end_offset()), begin_(end_), scan_(log, end_) {
  const auto offsets = static_cast<uint64_t>(std::max<Offset>(end_ - log.start_offset(), 1));
  const uint64_t each = std::max<uint64_t>(log.size_bytes() / offsets, 1);
  step_ = std::max(static_cast<Offset>(kFirstStepBytes / each), kLeastStep);
  look_before(end_);
  forwards_ = window_begin_ == end_;  // an empty log has no positions
}

void PositionRecovery::look_before(Offset end) {
  window_end_ = end;
  window_begin_ = std::max(end - step_, log_.start_offset());
  step_ *= 2;
  scan_ = PositionScan(log_, window_begin_);
}

std::optional<Offset> PositionRecovery::next_read() const {
  return forwards_ && scan_.has_reached(end_) ? std::nullopt : std::optional(scan_.next());
}

Status PositionRecovery::on_read(ByteView batches) {
  if (forwards_) {
    return scan_.read(batches,
                      [&](const PositionBatch& position, Offset here) { table_.apply(position, here); });
  }
  TRIBUTARY_TRY(scan_.read(batches, [&](const PositionBatch& position, Offset here) {
    const Offset at = here - 1;
    if (at >= window_end_) return;  // seen before
    if (position.is_complete() || begin_ >= window_end_) begin_ = at;
    complete_ |= position.is_complete();
  }));
  if (!scan_.has_reached(window_end_)) return {};
  if (!complete_ && window_begin_ > log_.start_offset()) {
    look_before(window_begin_);
  } else {
    forwards_ = true;
    scan_ = PositionScan(log_, begin_);
  }
  return {};
}

OffsetSearch::OffsetSearch(const storage::Log& log, SourceKey source, Offset wanted, Offset end,
                           bool has_successor)
    : log_(log),
      source_(std::move(source)),
      wanted_(wanted),
      end_(end),
      has_successor_(has_successor),
      result_(end),
      scan_(log, end) {
  look_between(log.start_offset(), end);
}

void OffsetSearch::look_between(Offset low, Offset high) {
  low_ = low;
  high_ = high;
  near_ = high - low <= kNear;
  middle_ = near_ ? low : low + (high - low) / 2;
  scan_ = PositionScan(log_, middle_);
}

std::optional<Offset> OffsetSearch::next_read() const {
  return found_ || (near_ && scan_.has_reached(end_)) ? std::nullopt : std::optional(scan_.next());
}

Status OffsetSearch::on_read(ByteView batches) {
  if (near_)
    return scan_.read(batches,
                      [&](const PositionBatch& position, Offset here) { go_through(position, here); });
  std::optional<Offset> next;  // according to the first position that names the source
  Offset behind = 0;
  TRIBUTARY_TRY(scan_.read(batches, [&](const PositionBatch& position, Offset here) {
    if (next) return;
    next = next_in(position);
    behind = here + position.data_records;
  }));
  if (next && *next <= wanted_) {
    passed_ = true;
    look_between(std::min(behind, high_), high_);
  } else if (next || scan_.has_reached(high_)) {
    look_between(low_, middle_);
  }
  return {};
}

void OffsetSearch::go_through(const PositionBatch& position, Offset here) {
  const auto next = found_ ? std::nullopt : next_in(position);
  if (!next) return;
  if (*next <= wanted_) {
    low_ = here + position.data_records;
    passed_ = true;
    return;
  }
  // If positions before this one are missing, the record may be before it.
  const bool exact = (passed_ || log_.start_offset() == 0) && !log_.config().compact_policy;
  const auto at = exact ? find_in(position, here) : low_;
  if (at || has_successor_) result_ = at.value_or(low_);
  found_ = at.has_value();
}

std::optional<Offset> OffsetSearch::next_in(const PositionBatch& position) const {
  std::optional<Offset> next;
  for (const SourcePosition& one : position.sources) {
    if (one.source == source_) next = one.next;
  }
  return next;
}

std::optional<Offset> OffsetSearch::find_in(const PositionBatch& position, Offset here) const {
  for (const SourcePosition& one : position.sources) {
    for (const KeptRun& run : one.kept) {
      if (one.source == source_ && run.first + run.count > wanted_)
        return here + std::max<Offset>(wanted_ - run.first, 0);
      here += run.count;
    }
  }
  return std::nullopt;
}

}  // namespace tributary::link
