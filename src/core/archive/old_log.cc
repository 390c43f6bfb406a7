#include "tributary/archive/old_log.h"

#include <algorithm>

#include "tributary/archive/gaps.h"

namespace tributary::archive {
namespace {

// retention.bytes counts for all that can be read: what the log has, and the newest objects before it.
Offset first_within_bytes(const Timeline& timeline, const OldLog::LocalLog& log) {
  if (log.retention_bytes < 0) return 0;
  const auto limit = static_cast<uint64_t>(log.retention_bytes);
  const auto pieces = timeline.pieces();
  uint64_t newer = log.bytes;
  Offset first = log.start;
  for (auto piece = pieces.rbegin(); piece != pieces.rend() && newer < limit; ++piece) {
    if (piece->from >= log.start) continue;
    newer += piece->object.size;
    first = piece->from;
  }
  return newer < limit ? 0 : first;
}

}  // namespace

OldLog::OldLog(const SegmentListing& stored, const LocalLog& log, const Heritage& heritage)
    : timeline_(Timeline::of_log(stored, log.epochs)),
      end_(log.start),
      tiered_from_(stored.tiering ? stored.tiering->start.value_or(INT64_MAX) : 0),
      gaps_(without(find_gaps(stored, timeline_, {INT64_MAX, end_}), {{end_, INT64_MAX}})),
      accepted_(stored.accepted) {
  heritage.add_to(timeline_, gaps_, end_);
  within_bytes_ = first_within_bytes(timeline_, log);
  timeline_.drop_before(timeline_.deleted_until());
  trimmed_until_ = timeline_.trimmed_until();
  for (const RaisedRetention& raise : log.raises) {
    const Offset first = first_kept(raise, raise.before);
    tiered_from_ = std::max(tiered_from_, first);
    if (raise.before_lowering && first > first_kept(raise, *raise.before_lowering))
      trimmed_until_ = std::max(trimmed_until_, first);
  }
}

Offset OldLog::first_kept(const RaisedRetention& moment, const Retention& retention) const {
  const Offset by_time = first_since(retention.ms < 0 ? 0 : moment.time - retention.ms);
  const Offset by_size = first_within_bytes(timeline_, {moment.log_start, moment.log_bytes, retention.bytes});
  return std::min(std::max(by_time, by_size), moment.log_start);
}

// The records of a gap are older than those behind it. If those have begun to expire, the gap has expired.
Offset OldLog::first_since(TimestampMs since) const {
  const Piece* first = timeline_.find_time(since);
  const Offset from = std::min(first == nullptr ? end_ : first->from, end_);
  if (first != nullptr && first->object.earliest < since) return from;
  const Piece* expired = timeline_.find_before(first == nullptr ? INT64_MAX : first->from);
  const OffsetRange* gap = find_gap(expired == nullptr ? 0 : expired->until);
  return gap == nullptr ? from : std::min(gap->from, from);
}

Offset OldLog::first_retained(TimestampMs since, bool is_copied) const {
  if (!is_copied && timeline_.find_time(since) == nullptr) return end_;
  return std::min(std::max({first_since(since), tiered_from_, trimmed_until_, within_bytes_}), end_);
}

// Returns the gap that has `offset`, or the next one, or null.
const OffsetRange* OldLog::find_gap(Offset offset) const {
  const auto at = std::ranges::upper_bound(gaps_, offset, {}, &OffsetRange::until);
  return at == gaps_.end() ? nullptr : &*at;
}

std::optional<OldLog::Hole> OldLog::hole_at(Offset offset) const {
  const Piece* piece = timeline_.find(offset);
  if (piece != nullptr && piece->from <= offset) return std::nullopt;
  const OffsetRange* gap = find_gap(offset);
  if (gap != nullptr && gap->from <= offset)
    return Hole{{offset, gap->until}, true, without({*gap}, accepted_).empty()};
  return Hole{
      {offset, std::min({end_, piece == nullptr ? end_ : piece->from, gap == nullptr ? end_ : gap->from})}};
}

}  // namespace tributary::archive
