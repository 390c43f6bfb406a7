#include "loss_check.h"

#include <algorithm>

#include "segment_name.h"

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
      was_changing_(found.was_changing),
      orphans_(found.orphans) {}

void LossCheck::note_epochs(const LeaderEpochCache& epochs) {
  if (epochs.entries().empty()) return;
  first_epoch_start_ = epochs.entries().front().start_offset;
  last_epoch_start_ = epochs.entries().back().start_offset;
}

LogLoss LossCheck::loss_of(LogLoss::Kind kind, Offset from, Offset to) const {
  return {kind, from, to, options_.high_watermark.value_or(0)};
}

Status LossCheck::finish(Log::Impl& log) const {
  if (had_loss_file_) {
    TRIBUTARY_ASSIGN(const std::string text, read_file(log.fs, join_path(*log.directory, kLossFile)));
    log.loss = decode_loss(text).value_or(LogLoss{});
    log.forget_gap_from(log.end_offset);
  }
  if (!options_.high_watermark) return {};
  TRIBUTARY_ASSIGN(auto found, find(log));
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

Result<std::optional<LogLoss>> LossCheck::find(const Log::Impl& log) const {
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
  if (was_changing_) return std::nullopt;
  if (first_epoch_start_) return std::max(options_.log_start_offset, *first_epoch_start_);
  const bool has_begun_anew = log.start_offset == log.end_offset;
  return has_begun_anew ? std::nullopt : std::optional(options_.log_start_offset);
}

// Each segment begins where the one before it ends, unless Apache Kafka has compacted it. So in the compacted
// part of a log only indexes without their segment show a gap.
Result<std::optional<LogLoss>> LossCheck::find_gap_between_segments(const Log::Impl& log) const {
  const Offset first_dirty = options_.first_dirty_offset.value_or(0);
  const SegmentList& sealed = *log.sealed;
  for (size_t i = 0; i < sealed.size(); ++i) {
    const Offset next = i + 1 < sealed.size() ? sealed[i + 1]->base : log.active->base;
    TRIBUTARY_ASSIGN(Offset end, end_of_sealed(*sealed[i]));
    if (end < first_dirty) {
      const auto orphan = std::ranges::upper_bound(orphans_, sealed[i]->base);
      end = orphan != orphans_.end() && !was_changing_ ? *orphan : next;
    }
    end = std::max(end, log.start_offset);
    if (end < next) return loss_of(LogLoss::Kind::kGap, end, next);
  }
  return std::nullopt;
}

}  // namespace tributary::storage
