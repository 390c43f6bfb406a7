#include "tributary/archive/span_reader.h"

#include <algorithm>

#include "tributary/archive/batch_times.h"
#include "tributary/archive/gaps.h"
#include "tributary/archive/heritage.h"
#include "tributary/archive/object_checks.h"
#include "tributary/wire/record_batch.h"

namespace tributary::archive {
namespace {

bool has_no_times(const wire::BatchView& batch) {
  return batch.max_timestamp() < 0 && batch.record_count() > 0 && !batch.is_control();
}

}  // namespace

Result<std::vector<uint8_t>> SpanReader::read(Offset offset) {
  if (!is_located_) TRIBUTARY_TRY(locate());
  return read_range(std::max(offset, begin_), end_);
}

Result<std::vector<uint8_t>> SpanReader::read_range(Offset from, Offset until) {
  for (const Piece* piece = timeline_.find(from); piece != nullptr && std::max(piece->from, from) < until;
       piece = timeline_.find(piece->until)) {
    auto batches = get(*piece, from, std::min(piece->until, until));
    if (!batches) {
      if (batches.error().code == Errc::kNotFound) is_located_ = false;  // somebody deleted the object
      return batches;
    }
    if (!batches->empty()) return batches;
  }
  return std::vector<uint8_t>{};
}

Status SpanReader::locate(const RecordedEnds& recorded) {
  TRIBUTARY_ASSIGN(const auto stored, list_segments(store_, address_, 0));
  timeline_ = Timeline::of(stored);
  const Offset stored_end = timeline_.end();
  const auto known = recorded.find({address_.topic_id, address_.partition});
  gaps_ = find_gaps(stored, timeline_,
                    expected_by(stored, known == recorded.end() ? Progress::Partition{} : known->second));
  if (!retained_ && timeline_.start() > 0) {
    TRIBUTARY_ASSIGN(const Heritage heritage, read_heritage(store_, address_));
    heritage.add_to(timeline_, gaps_);
  }
  end_ = stored_end;
  if (!span_.includes_deleted) leave_out_deleted(stored);
  begin_ = timeline_.empty() ? end_ : timeline_.start();
  if (span_.from > 0) TRIBUTARY_TRY(find_begin());
  if (span_.until < INT64_MAX) TRIBUTARY_TRY(find_end());
  if (retained_) TRIBUTARY_TRY(keep_retained());
  begin_ = std::min(begin_, end_);
  std::erase_if(gaps_, [this](const OffsetRange& gap) { return !may_be_in_span(gap); });
  has_open_end_ = lacks_end_mark(stored) && may_be_in_span({stored_end, INT64_MAX});
  // An operator who accepts missed tombstones has written them again, at the end of the log.
  const auto compacted =
      std::find_if(stored.compacted.upper_bound(begin_), stored.compacted.end(),
                   [this](const auto& one) { return !one.second || span_.until < INT64_MAX; });
  compacted_from_.reset();
  if (compacted != stored.compacted.end() && compacted->first < end_) compacted_from_ = compacted->first;
  diverged_from_ = stored.diverged < end_ ? stored.diverged : std::nullopt;
  is_located_ = true;
  return {};
}

// A recovery may need a batch from before the start of the log.
void SpanReader::leave_out_deleted(const SegmentListing& stored) {
  log_start_ = timeline_.trimmed_until();
  end_ = std::max(end_, log_start_);
  trimmed_ = 0;
  for (const Piece& piece : timeline_.pieces()) {
    if (piece.from < log_start_ && piece.object.latest >= span_.from && piece.object.earliest < span_.until)
      trimmed_ += std::min(piece.until, log_start_) - piece.from;
  }
  timeline_.drop_before(retained_ ? timeline_.deleted_until() : log_start_);
  const Offset tiered_from = stored.tiering ? stored.tiering->start.value_or(0) : 0;
  if (retained_) log_start_ = std::max({log_start_, retained_->log_start, tiered_from});
}

// The missing records are taken to be newer than the object before them, and older than the one behind them.
// If those two are not in order, the missing records may be of any time that they cover together.
bool SpanReader::may_be_in_span(const OffsetRange& gap) const {
  if (gap.from >= begin_ && gap.until <= end_) return true;
  if (gap.until <= log_start_) return false;
  const Piece *before = timeline_.find_before(gap.from), *behind = timeline_.find(gap.until);
  if (before != nullptr && behind != nullptr && before->object.latest > behind->object.earliest)
    return std::min(before->object.earliest, behind->object.earliest) < span_.until &&
           std::max(before->object.latest, behind->object.latest) >= span_.from;
  return (before == nullptr || before->object.latest < span_.until) &&
         (behind == nullptr || behind->object.earliest >= span_.from);
}

Status SpanReader::check_sizes() const {
  for (const Piece& piece : timeline_.pieces()) {
    if (piece.object.size == 0 && piece.until > begin_ && piece.from < end_)
      return check_length(piece.object.key(address_.prefix()), piece.object, {});
  }
  return {};
}

// A recovery leaves out only what has expired. A control batch can have any timestamp, and a link would take
// its offset for that of a lost record.
Status SpanReader::find_begin() {
  begin_ = end_;
  bool has_expired = false;
  for (const Piece& piece : timeline_.pieces()) {
    const bool is_old = piece.object.latest < span_.from || piece.until <= log_start_;
    has_expired |= is_old;
    if (is_old) continue;
    TRIBUTARY_ASSIGN(const auto batches, get(piece, piece.from, piece.until));
    for (ByteView rest = batches; !rest.empty();) {
      const auto batch = wire::BatchView::parse(rest);
      const Offset first = std::max(batch->base_offset(), piece.from);
      if (batch->max_timestamp() >= span_.from || has_no_times(*batch)) {
        begin_ = retained_ && !has_expired ? timeline_.start() : first;
        return {};
      }
      has_expired |= !batch->is_control();
      rest = rest.subspan(batch->size());
    }
  }
  return {};
}

// A log that needs such batches has one in each 64 MiB.
Status SpanReader::keep_retained() {
  constexpr uint64_t kMostSearchedBytes = 192 << 20;
  begin_ = std::max(begin_, log_start_);
  if (!retained_->is_needed || begin_ <= timeline_.start()) return {};
  uint64_t searched = 0;
  for (const Piece* piece = timeline_.find_before(end_); piece != nullptr && searched < kMostSearchedBytes;
       piece = timeline_.find_before(piece->from)) {
    TRIBUTARY_ASSIGN(const auto batches, get(*piece, piece->from, piece->until));
    searched += batches.size();
    Offset last = -1;
    for (ByteView rest = batches; const auto batch = wire::BatchView::parse(rest);
         rest = rest.subspan(batch->size()))
      if (retained_->is_needed(*batch)) last = batch->base_offset();
    if (last < 0) continue;
    begin_ = std::min(begin_, last);
    break;
  }
  return {};
}

Status SpanReader::find_end() {
  const auto pieces = timeline_.pieces();
  end_ = begin_;
  for (auto piece = pieces.rbegin(); piece != pieces.rend() && piece->until > begin_; ++piece) {
    const auto before = std::next(piece);
    const bool may_have_untimed = before == pieces.rend() || before->object.latest < span_.until;
    if (piece->object.earliest >= span_.until && !may_have_untimed) continue;
    TRIBUTARY_ASSIGN(const auto batches, get(*piece, std::max(piece->from, begin_), piece->until));
    for (ByteView rest = batches; !rest.empty();) {
      const auto batch = wire::BatchView::parse(rest);
      const bool is_gap = batch->record_count() == 0 && batch->max_timestamp() < 0;
      if (!is_gap && min_timestamp(*batch) < span_.until) end_ = batch->next_offset();
      rest = rest.subspan(batch->size());
    }
    if (end_ > begin_) return {};
  }
  return {};
}

Result<std::vector<uint8_t>> SpanReader::get(const Piece& piece, Offset from, Offset until) {
  return read_batches(store_, address_, piece.object, from, until);
}

}  // namespace tributary::archive
