#include "tributary/archive/partition_upload.h"

#include <algorithm>

#include "tributary/archive/gaps.h"
#include "tributary/archive/succession.h"
#include "tributary/base/assert.h"

namespace tributary::archive {
namespace {

// An upload replaces the earlier objects for its offsets, but the cleaner has removed the tombstones that
// these have. So a compacted log keeps all that it shares with earlier leaders, even a part of an object.
Offset shared_end(const SegmentListing& stored, const Timeline& timeline, const storage::Log& log) {
  if (!log.config().compact_policy || timeline.empty()) return 0;
  const LeaderEpoch epoch = timeline.pieces().back().object.epoch;
  const bool has_lineage = raw(epoch) == 0 || stored.epochs.contains(epoch);
  return has_lineage && epoch < log.latest_epoch() && timeline.end() <= log.end_offset() ? timeline.end() : 0;
}

// Returns whether the cleaner may have removed tombstones from this offset on, for values before it.
bool may_lack_tombstones(const storage::Log& log, Offset from) {
  const Offset cleaned = log.first_dirty_offset() > log.start_offset() ? log.first_dirty_offset() : 0;
  return from > 0 && from < std::min(log.removed_tombstones().below, cleaned);
}

}  // namespace

void PartitionUpload::begin() {
  const storage::Log& log = host_.log();
  removals_.on_config(log, host_.now().wall_ms);
  first_expected_ = log.start_offset();
  first_log_end_ = options_.is_failing_back ? INT64_MAX : log.end_offset();
  committed_ = host_.high_watermark();
  record_log_end();
  began_ns_ = waiting_since_ns_ = log_end_.at.monotonic_ns;
  // The high watermark of a new leader can lag. The records above it have waited for the old leader.
  due_ = log_end_;
  // A new partition needs no listing. After its first epoch, a rollback of disks may have emptied it.
  is_listing_owed_ = log.end_offset() == 0 && raw(host_.leader_epoch()) > 0;
  if (log.end_offset() == 0) return set_next(0);
  waiting_bytes_ = log.size_bytes();
  is_submitted_ = true;
  host_.submit();
  start_interval();
}

// ---- what happens to the partition

void PartitionUpload::on_committed(uint64_t new_bytes) {
  const bool was_waiting = has_waiting_records();
  const Offset before = std::exchange(committed_, host_.high_watermark());
  // A mirror or a restore may begin at a later offset. The log never had the records between.
  if (!was_waiting && *next_ < host_.log().start_offset()) pass_over(host_.log().start_offset());
  if (committed_ > before && has_waiting_records()) {
    if (!was_waiting) {
      record_log_end();
      waiting_since_ns_ = log_end_.at.monotonic_ns;
      complete_ = log_end_.at.wall_ms;
    }
    committed_bytes_ += new_bytes;
    waiting_bytes_ += new_bytes;
    start_interval();
  }
  submit_if_due();
}

void PartitionUpload::start_interval() {
  if (!std::exchange(is_in_interval_, true)) host_.start_interval();
}

void PartitionUpload::on_interval() {
  is_in_interval_ = false;
  is_stalled_ = !std::exchange(has_progressed_, false) && (is_submitted_ || next_ < due_.offset);
  flush();
  if (is_stalled_) return host_.on_archived();
  if (is_submitted_ || has_waiting_records()) start_interval();  // the next one shows whether it has stalled
}

void PartitionUpload::flush() {
  due_ = {std::max(due_.offset, host_.high_watermark()), host_.now()};
  submit_if_due();
}

void PartitionUpload::skip_until(Offset offset) {
  skipped_until_ = std::max(skipped_until_, offset);
  repairs_ = without(repairs_, {{0, offset}});
  if (next_.value_or(first_expected_) < offset) pass_over(offset);
  host_.on_archived();
  submit_if_due();
}

void PartitionUpload::pass_over(Offset offset) {
  const Offset from = next_.value_or(first_expected_);
  if (absent_.empty() || absent_.back().until != from) absent_.push_back({from, offset});
  absent_.back().until = offset;
  next_ ? set_next(offset) : void(first_expected_ = offset);
}

void PartitionUpload::on_trimmed(Offset offset) {
  if (offset <= removals_.trimmed()) return;
  removals_.trim(offset);
  submit_if_due();
}

void PartitionUpload::on_config() {
  removals_.on_config(host_.log(), host_.now().wall_ms);
  if (removals_.has_pending()) submit_if_due();
}

void PartitionUpload::on_oldest_timestamp(std::optional<Offset> next, TimestampMs timestamp) {
  const Moment now = host_.now();
  if (next != next_ || timestamp <= 0 || timestamp >= now.wall_ms) return;
  waiting_since_ns_ = std::min(waiting_since_ns_, now.monotonic_ns - (now.wall_ms - timestamp) * 1'000'000);
}

std::vector<OffsetRange> PartitionUpload::repair(const std::vector<OffsetRange>& gaps) {
  const OffsetRange deleted{0, host_.log().start_offset()};
  const OffsetRange waiting{next_.value_or(0), INT64_MAX};
  const auto more = without(without(gaps, {deleted, waiting}), {repairs_.begin(), repairs_.end()});
  repairs_.insert(repairs_.end(), more.begin(), more.end());
  std::ranges::sort(repairs_);
  if (!more.empty()) {
    marked_epoch_ = running_.epoch = kNoLeaderEpoch;  // the marks may be lost too
    host_.on_archived();
  }
  submit_if_due();
  return without(gaps, {{deleted.until, INT64_MAX}});
}

void PartitionUpload::submit_if_due() {
  check_invariants();
  if (is_submitted_) return;
  const bool is_due = next_ < due_.offset || waiting_bytes_ >= options_.object_bytes;
  is_submitted_ = has_work_below_next() || (is_due && has_stable_records());
  if (is_submitted_) host_.submit();
}

// ---- tasks

Result<PartitionUpload::Task> PartitionUpload::next_task() {
  TRIBUTARY_ASSERT(is_submitted_, "a task is taken from a partition that was not submitted");
  if (std::exchange(is_listing_owed_, false)) first_expected_ = *std::exchange(next_, std::nullopt);
  if (!next_) return take_over_task();
  note_deleted_by_retention();
  if (has_stable_records() || has_work_below_next()) return plan_upload();
  is_submitted_ = false;
  return Task{};
}

LastTerm PartitionUpload::last_term() const {
  return {host_.leader_epoch(), first_expected_, deletable_end(true), host_.log().end_offset(), true,
          options_.is_tiered,   absent_};
}

TakeOverTask PartitionUpload::take_over_task() const {
  const storage::Log& log = host_.log();
  return {term_marks(),
          {log.end_offset(), log.epoch_for_offset(log.end_offset() - 1)},
          first_log_end_,
          std::min(log.unarchived_removals_below(), log.end_offset()),
          host_.high_watermark()};
}

TermMarks PartitionUpload::term_marks() const {
  const storage::Log& log = host_.log();
  return {epochs_of(log),     host_.leader_epoch(), first_expected_,
          log.start_offset(), options_.is_tiered,   options_.was_untiered};
}

void PartitionUpload::note_deleted_by_retention() {
  const Offset start = host_.log().start_offset();
  for (const OffsetRange& lost : without(repairs_, {{start, INT64_MAX}})) host_.on_lost(lost);
  repairs_ = without(repairs_, {{0, start}});
  if (start <= *next_) return;
  has_unmarked_loss_ = !has_start_mark_;
  host_.on_lost({*next_, start});
  set_next(start);
}

UploadTask PartitionUpload::task_for(const OffsetRange& offsets) const {
  UploadTask task;
  task.offsets = offsets;
  task.leader_epoch = host_.leader_epoch();
  task.most_bytes = options_.object_bytes;
  task.joins_segments = uploads_in_a_row_ == options_.uploads_before_joining;
  if (marked_epoch_ != task.leader_epoch) task.marks = term_marks();
  task.absent = absent_;
  task.removals = removals_.pending();
  task.complete = complete_;
  task.checkpoint = log_end_.offset;
  task.checkpoint_time = log_end_.at.wall_ms;
  return task;
}

Result<UploadTask> PartitionUpload::plan_upload() {
  const storage::Log& log = host_.log();
  const Offset stable_end = last_stable_offset();
  UploadTask task =
      task_for(repairs_.empty() ? OffsetRange{*next_, std::max(*next_, stable_end)} : repairs_.front());
  task.may_lack_tombstones = !repairs_.empty() && task.offsets.from != repaired_until_ &&
                             may_lack_tombstones(log, task.offsets.from);
  if (task.offsets.from < task.offsets.until) {
    // A new leader may not know yet that the records of a repair are committed.
    const Offset committed = std::max(host_.high_watermark(), task.offsets.until);
    TRIBUTARY_ASSIGN(
        task.first_read,
        log.plan_read({task.offsets.from, task.most_bytes, storage::Isolation::kCommitted, true}, committed));
    if (options_.is_tiered) task.producers = log.producer_snapshot();
  }
  running_ = {{host_.high_watermark(), host_.now()},
              stable_end,
              committed_bytes_,
              task.offsets,
              !repairs_.empty(),
              host_.leader_epoch(),
              absent_,
              task.removals};
  return task;
}

void PartitionUpload::on_listed(const SegmentListing& stored) {
  const storage::Log& log = host_.log();
  const Timeline timeline = Timeline::of_log(stored, epochs_of(log));
  Offset next = std::max(first_unarchived(stored.objects, log), shared_end(stored, timeline, log));
  // Retention may have deleted records since the term began, before the store has answered.
  if (next == log.start_offset() && next > first_expected_) {
    Offset stored_end = first_expected_;
    for (const SegmentObject& object : stored.objects) stored_end = std::max(stored_end, object.next);
    next = std::min(next, stored_end);
  }
  // The listing lacks the objects that begin below the log start, so only holes between its objects count.
  const Offset known_from = timeline.empty() ? INT64_MAX : std::max(timeline.start(), log.start_offset());
  repairs_ = without(find_gaps(stored, timeline), {{0, known_from}, {next, INT64_MAX}});
  has_start_mark_ = stored.has_marked_start();
  continue_from(next);
}

void PartitionUpload::on_recorded(const Progress::Partition& recorded) {
  has_start_mark_ = recorded.has_start_mark;
  continue_from(recorded.end.offset);
}

void PartitionUpload::continue_from(Offset next) {
  TRIBUTARY_ASSERT(is_submitted_ && !next_, "a partition is taken over twice");
  const storage::Log& log = host_.log();
  options_.was_untiered = false;
  has_progressed_ = true;
  is_stalled_ = false;
  has_tiering_mark_ = options_.is_tiered;
  next = std::max(next, skipped_until_);
  repairs_ = without(repairs_, {{0, skipped_until_}});
  waiting_bytes_ = next < log.end_offset() ? log.size_from(next) : 0;
  waiting_since_ns_ = began_ns_;  // the age of the log's first record does not count any more
  set_next(next);
  check_invariants();
}

void PartitionUpload::on_uploaded(Offset next, uint64_t bytes) {
  TRIBUTARY_ASSERT(is_submitted_ && next_, "an upload ends that has not begun");
  is_submitted_ = false;
  std::erase_if(absent_,
                [&](const OffsetRange& range) { return std::ranges::count(running_.absent, range) > 0; });
  removals_.on_stored(running_.removals);
  marked_epoch_ = running_.epoch;
  has_start_mark_ = true;
  has_unmarked_loss_ = false;
  has_tiering_mark_ = options_.is_tiered;
  if (running_.is_repair) {
    repairs_ = without(repairs_, {{running_.offsets.from, next}});
    repaired_until_ = next < running_.offsets.until ? next : -1;
  } else {
    count_uploaded(next, bytes);
  }
  has_progressed_ = true;
  is_stalled_ = false;
  set_next(running_.is_repair ? *next_ : std::max(next, *next_));
  submit_if_due();
  uploads_in_a_row_ = is_submitted_ ? std::min(uploads_in_a_row_ + 1, options_.uploads_before_joining) : 0;
}

// The bytes behind an open transaction are estimated by their share of the offsets. They do not make the next
// upload due, because they would do so whenever a transaction ends.
void PartitionUpload::count_uploaded(Offset next, uint64_t bytes) {
  const uint64_t all = waiting_bytes(), later = committed_bytes_ - running_.committed_bytes;
  const bool is_at_stable_end = next >= running_.stable_end;
  waiting_bytes_ = is_at_stable_end ? later : all - std::min(all, bytes);
  held_bytes_ = 0;
  const Offset held = running_.committed.offset - next;
  if (!is_at_stable_end || held <= 0) return;
  const auto offsets = static_cast<uint64_t>(running_.committed.offset - running_.offsets.from);
  held_bytes_ = ((all - std::min(all, later)) / offsets + 1) * static_cast<uint64_t>(held);
}

// ---- the state

void PartitionUpload::set_next(Offset next) {
  next_ = next;
  for (const Checkpoint& passed : {log_end_, due_, running_.committed}) {
    if (next >= passed.offset && passed.at.wall_ms > 0)
      waiting_since_ns_ = std::max(waiting_since_ns_, passed.at.monotonic_ns);
  }
  if (next >= log_end_.offset) {
    complete_ = log_end_.at.wall_ms;
    record_log_end();
  }
  if (next >= host_.log().end_offset()) waiting_bytes_ = held_bytes_ = 0;
  host_.on_archived();
}

void PartitionUpload::record_log_end() { log_end_ = {host_.log().end_offset(), host_.now()}; }

Offset PartitionUpload::deletable_end(bool is_trusted) const {
  const Offset archived = repairs_.empty() ? next_.value_or(0) : repairs_.front().from;
  return std::max(skipped_until_, is_trusted ? archived : 0);
}

OffsetRange PartitionUpload::expected() const {
  const Offset until = absent_.empty() ? next_.value_or(0) : absent_.front().from;
  // If the start mark is gone, the objects of its time are probably gone too.
  return {has_start_mark_ ? 0 : std::max(first_expected_, skipped_until_), next_ ? until : 0};
}

int64_t PartitionUpload::waiting_ns() const {
  return has_waiting_records() ? host_.now().monotonic_ns - waiting_since_ns_ : 0;
}

void PartitionUpload::check_invariants() const {
  TRIBUTARY_ASSERT(next_ || is_submitted_, "nobody asks the store how far the partition is archived");
  TRIBUTARY_ASSERT(repairs_.empty() || repairs_.back().until <= next_,
                   "a repair reaches beyond what is archived");
  TRIBUTARY_ASSERT(!next_ || *next_ >= skipped_until_, "deleted records wait for their upload");
}

}  // namespace tributary::archive
