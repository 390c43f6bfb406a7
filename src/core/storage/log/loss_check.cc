#include "log/loss_check.h"

#include <algorithm>

#include "fs/segment_name.h"

namespace tributary::storage {

namespace {

bool is_segment_file(const std::string& name) {
  const auto segment = parse_segment_name(name);
  return segment && segment->suffix == kLogSuffix;
}

}  // namespace

LossCheck::LossCheck(const LogOptions& options, const Leftovers& found)
    : options_(options),
      had_loss_file_(std::ranges::find(found.remaining, kLossFile) != found.remaining.end()),
      had_segments_(std::ranges::any_of(found.remaining, is_segment_file)),
      had_compacted_file_(std::ranges::count(found.remaining, kCompactedSegmentsFile) > 0),
      was_changing_(found.was_changing),
      orphans_(found.orphans),
      deleted_(found.deleted),
      deleted_bases_(found.deleted_bases) {}

void LossCheck::note_epochs(const LeaderEpochCache& epochs) {
  if (epochs.entries().empty()) return;
  first_epoch_start_ = epochs.entries().front().start_offset;
  last_epoch_start_ = epochs.entries().back().start_offset;
}

LogLoss LossCheck::loss_of(LogLoss::Kind kind, Offset from, Offset to) const {
  return {kind, from, to, options_.high_watermark.value_or(0)};
}

Status LossCheck::finish(Log::Impl& log) {
  if (had_loss_file_) {
    TRIBUTARY_ASSIGN(const std::string text, read_file(log.fs, join_path(*log.directory, kLossFile)));
    log.loss = decode_loss(text).value_or(LogLoss{});
    log.forget_gap_from(log.end_offset);
  }
  if (!options_.high_watermark) return {};
  if (had_compacted_file_) {
    TRIBUTARY_ASSIGN(recorded_, read_compacted_segments(log.fs, *log.directory));
  }
  TRIBUTARY_ASSIGN(auto found, find(log));
  // This adds what other cleaners have written. If the disk is full, the next start does it.
  if (!found && compacted_ != recorded_) (void)write_compacted_segments(log.fs, *log.directory, compacted_);
  if (!found) return {};
  if (log.loss) {
    // Of two gaps, the replica has to copy from the first one on.
    const bool is_first_gap = found->is_gap() && (!log.loss->is_gap() || found->from < log.loss->from);
    if (!is_first_gap) return {};
    found->committed = std::max(found->committed, log.loss->committed);
  }
  log.set_loss(found);
  return {};
}

Result<std::optional<LogLoss>> LossCheck::find(const Log::Impl& log) {
  if (const auto start = expected_start(log); start && *start < log.start_offset)
    return loss_of(LogLoss::Kind::kGap, *start, log.start_offset);
  TRIBUTARY_ASSIGN(const auto gap, find_gap_between_segments(log));
  if (gap) return gap;
  const Offset end = std::max({options_.recovery_point, *options_.high_watermark, last_epoch_start_});
  if (log.end_offset < end) return loss_of(LogLoss::Kind::kEnd, log.end_offset, end);
  return std::nullopt;
}

// Returns null if it is not known. After a crash the checkpoint may be older than the last deletion, and
// Apache Kafka leaves a log out of it if the log begins with its first segment.
std::optional<Offset> LossCheck::expected_start(const Log::Impl& log) const {
  if (!had_segments_) return options_.log_start_offset;
  // A clean stop leaves the log start in two files. A leader would pass a wrong one on to all replicas.
  if (options_.clean_shutdown && first_epoch_start_ && *first_epoch_start_ < options_.log_start_offset)
    return first_epoch_start_;
  if (may_be_retention(log.sealed->empty() ? log.active->base : log.sealed->front()->base))
    return std::nullopt;
  if (first_epoch_start_) return std::max(options_.log_start_offset, *first_epoch_start_);
  const bool has_begun_anew = log.start_offset == log.end_offset;
  return has_begun_anew ? std::nullopt : std::optional(options_.log_start_offset);
}

// The cleaner leaves *.deleted files, too. But they are not the files that it has recorded.
bool LossCheck::may_be_retention(Offset first_base) const {
  bool is_recorded = false;
  for (const CompactedSegment& before : recorded_) {
    const bool is_missing = before.next < first_base && before.next > options_.log_start_offset;
    if (before.next != first_base && !is_missing) continue;
    if (std::ranges::count(deleted_, before.file_id) > 0) return true;
    is_recorded = true;
  }
  // Retention renames a segment before its indexes, so these have lost theirs in another way.
  const auto orphan = std::ranges::lower_bound(orphans_, first_base);
  const auto renamed = std::ranges::lower_bound(deleted_bases_, first_base);
  if (orphan != orphans_.begin() && renamed != deleted_bases_.begin() && orphan[-1] > renamed[-1])
    return false;
  return was_changing_ && !is_recorded;
}

Result<std::optional<LogLoss>> LossCheck::find_gap_between_segments(const Log::Impl& log) {
  const SegmentList& sealed = *log.sealed;
  for (size_t i = 0; i < sealed.size(); ++i) {
    const Offset next = i + 1 < sealed.size() ? sealed[i + 1]->base : log.active->base;
    TRIBUTARY_ASSIGN(const Offset missing, first_missing_after(log, *sealed[i], next));
    const Offset from = std::max(missing, log.start_offset);
    if (from < next) return loss_of(LogLoss::Kind::kGap, from, next);
  }
  return std::nullopt;
}

// Returns at least `next` if nothing is missing. Each segment ends where the next begins, unless it was
// compacted. After a compacted one that is not recorded, only indexes without their segment show a gap.
Result<Offset> LossCheck::first_missing_after(const Log::Impl& log, const Segment& segment, Offset next) {
  TRIBUTARY_ASSIGN(const Offset end, end_of_sealed(segment));
  // A log that was never compacted is dirty from its start on.
  const Offset first_dirty =
      options_.first_dirty_offset > log.start_offset ? *options_.first_dirty_offset : 0;
  if (recorded_.empty() && segment.base >= first_dirty) return end;
  TRIBUTARY_ASSIGN(const uint64_t file_id, log.fs.file_id(segment.path(SegmentPart::kLog)));
  const auto known = std::ranges::find_if(recorded_, [&](const CompactedSegment& one) {
    return one.base == segment.base && one.file_id == file_id;
  });
  const bool is_synced = next <= options_.recovery_point;
  if (known != recorded_.end() || (segment.base < first_dirty && is_synced))
    compacted_.push_back({segment.base, std::min(end, next), next, file_id});
  if (known != recorded_.end()) return end < known->end ? end : std::max(end, known->next);
  if (end >= first_dirty) return end;
  const auto orphan = std::ranges::upper_bound(orphans_, segment.base);
  return orphan != orphans_.end() && !was_changing_ ? *orphan : next;
}

}  // namespace tributary::storage
