#include "tributary/link/partition_lag.h"

#include <algorithm>
#include <utility>

#include "tributary/base/assert.h"
#include "tributary/link/aborted_records.h"

namespace tributary::link {

void EndHistory::add(Offset end, TimestampMs now) {
  while (!samples_.empty() && samples_.back().end > end) samples_.pop_back();  // after an unclean election
  if (samples_.empty() || samples_.back().end < end) samples_.push_back({end, now, now});
  samples_.back().last_seen = now;
  if (samples_.size() <= kMostSamples) return;
  // Drops the sample that leaves the smallest gap in relation to its age.
  const auto gap_without = [now](auto sample) {
    return static_cast<double>(sample[1].first_seen - sample[-1].last_seen) /
           static_cast<double>(std::max<int64_t>(1, now - sample[1].first_seen));
  };
  auto dropped = samples_.begin() + 1;
  for (auto one = dropped; one + 1 != samples_.end(); ++one) {
    if (gap_without(one) < gap_without(dropped)) dropped = one;
  }
  samples_.erase(dropped);
}

void EndHistory::forget_before(Offset offset) {
  const auto after = std::ranges::upper_bound(samples_, offset, {}, &Sample::end);
  if (after != samples_.begin()) samples_.erase(samples_.begin(), after - 1);
}

std::optional<TimestampMs> EndHistory::arrival_of(Offset offset) const {
  const auto after = std::ranges::upper_bound(samples_, offset, {}, &Sample::end);
  TRIBUTARY_ASSERT(after != samples_.end());
  if (after == samples_.begin()) return std::nullopt;
  const Sample& before = after[-1];
  const double share =
      static_cast<double>(offset + 1 - before.end) / static_cast<double>(after->end + 1 - before.end);
  return before.last_seen +
         static_cast<int64_t>(share * static_cast<double>(after->first_seen - before.last_seen));
}

void PartitionLag::Position::move_to(Offset offset) {
  next = offset;
  is_found = false;
  arrival.reset();
}

void PartitionLag::begin_round() {
  bounds_.reset();
  for (auto& [committed, position] : positions_) {
    position.is_new = position.is_used = position.waits = false;
    position.reads = 0;
    position.age = position.is_found ? position.age + 1 : 0;
  }
}

void PartitionLag::add_committed(Offset offset) {
  positions_.try_emplace(offset, Position{.next = offset}).first->second.is_used = true;
}

bool PartitionLag::drop_unused() {
  std::erase_if(positions_, [](const auto& one) { return !one.second.is_used; });
  return positions_.empty();
}

void PartitionLag::set_bounds(Bounds bounds, TimestampMs now) {
  TRIBUTARY_ASSERT(!positions_.empty());
  // They come from several answers.
  bounds.local_start = std::min(bounds.local_start, bounds.end);
  bounds.start = std::min(bounds.start, bounds.local_start);
  bounds_ = bounds;
  history_.add(bounds.end, now);
  history_.forget_before(least_committed());
  const bool has_more_again = bounds.start < std::exchange(last_start_, bounds.start);
  for (auto& [committed, position] : positions_) {
    if (position.next > bounds.end || has_more_again) {
      position.move_to(committed);
      position.deleted = 0;
    }
    if (position.next < bounds.start) {
      if (committed != kNoCommit) position.deleted += bounds.start - position.next;
      position.may_be_marker = position.is_new && position.deleted == 1;
      position.move_to(bounds.start);
    }
    position.waits =
        position.next < bounds.local_start;  // a fetch would load a whole object from the archive
  }
}

std::optional<PartitionLag::Read> PartitionLag::next_read() const {
  constexpr Offset kFewOffsets = 16;  // they may all be markers
  constexpr int kRoundsOfFind = 3;
  constexpr int32_t kBytes[] = {4 << 10, 64 << 10, 1 << 20};
  std::optional<Read> read;
  if (!bounds_) return read;
  for (const auto& [committed, position] : positions_) {
    if (position.waits || position.next >= bounds_->end) continue;
    if (position.is_found && position.age >= kRoundsOfFind && !read)
      read = Read{committed, position.next, kBytes[0], false};
    if (position.is_found) continue;
    if (position.is_new && bounds_->end - position.next > kFewOffsets && history_.arrival_of(position.next))
      continue;
    read = Read{committed, position.next, kBytes[std::min(position.reads, 2)], !position.is_new};
    if (read->is_urgent) break;
  }
  return read;
}

void PartitionLag::take(const Read& read, const wire::FetchResponse::PartitionData& answer) {
  Position& position = positions_.at(read.committed);
  ++position.reads;
  position.is_found = false;
  position.age = 0;
  AbortedRecords aborted(answer);
  for (ByteView rest = answer.records.value_or(ByteView{}); !position.is_found;) {
    const auto batch = wire::BatchView::parse(rest);
    if (!batch) break;  // the last one may be cut off
    rest = rest.subspan(batch->size());
    const bool is_skipped = aborted.drop(*batch) || batch->is_control() || batch->record_count() == 0;
    const Offset next = std::min(is_skipped ? batch->next_offset() : batch->base_offset(), bounds_->end);
    if (next > position.next) position.move_to(next);
    if (position.next == bounds_->end) break;
    position.is_found = !is_skipped;
    if (position.is_found && !history_.arrival_of(position.next) && batch->max_timestamp() >= 0)
      position.arrival = std::min(batch->max_timestamp(), history_.beginning());
  }
  position.waits = answer.error_code != wire::ErrorCode::kNone || position.next >= answer.last_stable_offset;
}

std::optional<PartitionLag::Lag> PartitionLag::lag_of(Offset committed, TimestampMs now, int64_t finished) {
  if (!bounds_ || committed > bounds_->end) return std::nullopt;
  Position& position = positions_.at(committed);
  // It is not known which records are finished. They may be the deleted ones, or the markers.
  const int64_t records = bounds_->end - std::max(position.next, committed + finished);
  const int64_t deleted = std::max<int64_t>(position.deleted - finished, 0);
  const bool may_be_marker = position.may_be_marker && deleted == 1;
  if (records <= 0) return Lag{0, 0, deleted, may_be_marker};
  if (!position.arrival)
    position.arrival = history_.arrival_of(position.next);  // before the history gets thin
  const int64_t ms = now - position.arrival.value_or(history_.beginning());
  return Lag{records, ms > 0 ? std::optional(ms) : std::nullopt, deleted, may_be_marker, position.next};
}

void LagSum::add(const std::optional<PartitionLag::Lag>& lag) {
  add(lag ? LagSum{lag->records, lag->ms.value_or(0), lag->deleted, lag->may_be_marker ? 1 : 0}
          : LagSum{.unknown = 1});
}

void LagSum::add(const LagSum& other) {
  records += other.records;
  ms = std::max(ms, other.ms);
  deleted += other.deleted;
  doubtful += other.doubtful;
  unknown += other.unknown;
}

}  // namespace tributary::link
