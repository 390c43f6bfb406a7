#include "tributary/archive/hour_marks.h"

#include <fmt/format.h>

#include <algorithm>

#include "tributary/archive/gaps.h"
#include "tributary/archive/hourly_partition.h"
#include "tributary/base/assert.h"

namespace tributary::archive {
namespace {

constexpr int kMostHoursAtOnce = 100;
constexpr TimestampMs kLongestWaitMs = 24 * kMsPerHour;  // for an hour of a deleted topic to end

// An existing file is left alone, because each PUT can start a job.
Status put_success(const HourlyTarget& target, const HourlyTopic& topic, Hour hour) {
  const std::string key =
      fmt::format("{}{}/_SUCCESS", target.folder, hour_folder(topic.name, hour, target.options.layout));
  if (!target.is_in_bucket()) return target.files.put(key, {});
  Status stored = target.store.put_new(key, {});
  return !stored && stored.error().code == Errc::kExists ? Status{} : stored;
}

// The hours that end after `after` and not later than `until`.
struct HourSpan {
  TimestampMs after = 0, until = 0;
  bool has(Hour hour, const TimeZone& zone) const {
    const TimestampMs end = end_of(hour, zone);
    return end > after && end <= until;
  }
};

// Returns the hours that have had their turn.
Result<HourSpan> read_marked_span(ObjectStore& store, const HourlyTopic& topic, TimestampMs now) {
  TRIBUTARY_ASSIGN(const auto until, read_marked_until(store, topic, now));
  if (!until) return HourSpan{};
  TRIBUTARY_ASSIGN(const auto first, read_first_marked(store, topic));
  return HourSpan{first.value_or(*until) - kMsPerHour, *until};
}

// Adds the hours of a partition's records below `end`, except the `known` ones. The name of an object tells
// its hours if it has only two.
Status add_hours(const HourlyTarget& target, const PartitionAddress& address, const Timeline& timeline,
                 Offset end, HourSpan known, std::set<Hour>& hours) {
  const TimeZone& zone = target.options.zone;
  for (const Piece& piece : timeline.pieces()) {
    if (piece.from >= end) break;
    const Hour first = hour_of(piece.object.earliest, zone), last = hour_of(piece.object.latest, zone);
    if (known.has(first, zone) && known.has(last, zone)) continue;
    std::set<Hour> found{first, last};
    if (last - first > 1) {
      TRIBUTARY_ASSIGN(const auto content,
                       read_segment(target.store, address, piece.object, piece.from, piece.until));
      TRIBUTARY_ASSIGN(found, hours_in(content.batches, target.options));
    }
    std::erase_if(found, [&](Hour hour) { return known.has(hour, zone); });
    hours.merge(found);
  }
  return {};
}

// Older versions wrote files without notes. This finds their hours before the first turn, once for each
// topic.
Status note_older_files(const HourlyTarget& target, const HourlyTopic& topic, TimestampMs first_turn) {
  TRIBUTARY_ASSIGN(const HourlyTopicFolder folder, read_folder(target.store, topic));
  TRIBUTARY_ASSIGN(const auto first, read_first_marked(target.store, topic));
  const HourSpan in_turn{first ? *first - kMsPerHour : first_turn, INT64_MAX};
  std::set<Hour> hours;
  for (const int32_t partition : folder.partitions) {
    const PartitionAddress address = topic.partition(partition);
    TRIBUTARY_ASSIGN(const auto last, last_decision(target.store, address));
    if (!last) continue;
    TRIBUTARY_ASSIGN(const SegmentListing stored, list_segments(target.store, address, 0));
    TRIBUTARY_TRY(add_hours(target, address, Timeline::of(stored), last->until, in_turn, hours));
  }
  for (const Hour hour : hours) TRIBUTARY_TRY(note_filed(target.store, topic, hour));
  return note_all_filed(target.store, topic);
}

}  // namespace

// Records of the current hour wait for its end, so `complete` can stay below `since` for an hour. Meanwhile
// the timestamps of the waiting records tell which hours they cannot belong to.
TimestampMs HourlyProgress::complete_hours(TimestampMs since, TimestampMs allowance_ms) const {
  const TimestampMs on_time = complete - allowance_ms;
  if (complete >= since) return on_time;
  return archived >= since ? std::min(on_time, oldest_waiting) : 0;
}

// Under load the archive is always behind the newest report, so an older one is kept until it has caught up.
void CopiedHours::note(const HourlyProgress& progress) {
  if (progress.copied == INT64_MAX) return;
  const TimestampMs stored = std::max(progress.archived, progress.complete);
  const Report newest{progress.copied, progress.told};
  last_told_ = progress.told;
  if (waiting_ && waiting_->told <= stored) archived_ = *std::exchange(waiting_, std::nullopt);
  if (newest.told <= stored) {
    archived_ = newest;
  } else if (!waiting_) {
    waiting_ = newest;
  }
}

TimestampMs CopiedHours::complete_hours(const HourlyProgress& progress, TimestampMs since,
                                        TimestampMs allowance_ms) const {
  if (progress.copied == INT64_MAX) return progress.complete_hours(std::max(since, last_told_), allowance_ms);
  const TimestampMs copied = std::min(archived_.copied, progress.copied);
  if (copied < since) return 0;
  return std::min(copied - allowance_ms, progress.complete_hours(archived_.told, allowance_ms));
}

TimestampMs allowance_of(const HourlyTarget& target) {
  return std::max<TimestampMs>(target.grace_ms / 4, 100);
}

// ---- topics that exist

HourMarks::HourMarks(const HourlyTarget& target, HourlyTopic topic, TimestampMs now)
    : target_(target),
      topic_(std::move(topic)),
      since_(now),
      first_turn_(floor_to_hour(last_ended(now) - 1, target.options.zone)) {}

TimestampMs HourMarks::last_ended(TimestampMs now) const {
  return floor_to_hour(now - target_.grace_ms, target_.options.zone);
}

void HourMarks::note_restoring(TimestampMs now) {
  since_ = now;
  notes_version_.reset();
}

bool HourMarks::is_waiting(TimestampMs now) const {
  const TimestampMs ended = last_ended(now);
  return marked_until_.value_or(0) < ended ||
         (!noted_.empty() && end_of(noted_.begin()->first, target_.options.zone) <= ended);
}

Result<bool> HourMarks::advance(const HourlyProgress& progress, TimestampMs now) {
  if (!marked_until_) {
    TRIBUTARY_TRY(check_time_zone(target_, topic_.cluster_id));
    TRIBUTARY_ASSIGN(const auto stored, read_marked_until(target_.store, topic_, now));
    marked_until_ = stored.value_or(first_turn_);
  }
  copied_.note(progress);
  const TimestampMs complete = copied_.complete_hours(progress, since_, allowance_of(target_));
  TRIBUTARY_ASSIGN(const bool has_turned,
                   mark_in_turn(std::min(last_ended(now), floor_to_hour(complete, target_.options.zone))));
  if (notes_version_ != progress.notes_version) TRIBUTARY_TRY(read_notes(progress, now));
  TRIBUTARY_ASSIGN(const bool has_marked_noted, mark_noted(progress, now));
  check_invariants();
  return has_turned && has_marked_noted;
}

void HourMarks::check_invariants() const {
  TRIBUTARY_ASSERT(marked_until_ || noted_.empty(), "notes are read after the last turn");
  TRIBUTARY_ASSERT(marked_until_ || !notes_version_, "notes are read after the last turn");
}

Result<bool> HourMarks::mark_in_turn(TimestampMs until) {
  if (until <= *marked_until_) return true;
  const TimestampMs step = std::min(until, *marked_until_ + kMostHoursAtOnce * kMsPerHour);
  for (const Hour hour : ended_hours(*marked_until_, step, target_.options.zone))
    TRIBUTARY_TRY(put_success(target_, topic_, hour));
  TRIBUTARY_TRY(note_marked_until(target_.store, topic_, step));
  marked_until_ = step;
  notes_version_.reset();  // a leader may have gone before it could tell of its notes
  return step == until;
}

Status HourMarks::read_notes(const HourlyProgress& progress, TimestampMs now) {
  TRIBUTARY_ASSIGN(FiledHours filed, read_filed_hours(target_.store, topic_));
  if (!filed.has_all) {
    TRIBUTARY_TRY(note_older_files(target_, topic_, first_turn_));
    TRIBUTARY_ASSIGN(filed, read_filed_hours(target_.store, topic_));
  }
  for (const Hour hour : filed.unmarked) noted_.try_emplace(hour, now);
  notes_version_ = progress.notes_version;
  return {};
}

Result<bool> HourMarks::mark_noted(const HourlyProgress& progress, TimestampMs now) {
  int count = 0;
  for (auto at = noted_.begin(); at != noted_.end();) {
    const auto [hour, seen] = *at;
    const TimestampMs end = end_of(hour, target_.options.zone);
    if (end > last_ended(now)) break;
    if (end > copied_.complete_hours(progress, std::max(seen, since_), allowance_of(target_))) {
      ++at;
      continue;
    }
    if (++count > kMostHoursAtOnce) return false;
    TRIBUTARY_TRY(put_success(target_, topic_, hour));
    TRIBUTARY_TRY(note_filed_marked(target_.store, topic_, hour));
    at = noted_.erase(at);
  }
  return true;
}

// ---- deleted topics

// The files are written at once. An upload may still be on its way, so they are checked again after the grace
// period, before any hour is marked.
Result<bool> DeletedHourlyTopic::advance(const HourlyProgress& successor, TimestampMs now) {
  const bool is_settled = now >= since_ + target_.grace_ms;
  if (!written_at_ || (is_settled && *written_at_ < since_ + target_.grace_ms)) {
    TRIBUTARY_TRY(finish_partitions(now));
    written_at_ = now;
  }
  if (!is_settled) return false;
  if (!unmarked_) TRIBUTARY_TRY(find_unmarked(now));
  copied_.note(successor);
  const TimestampMs until =
      std::min(now - target_.grace_ms,
               copied_.complete_hours(successor, since_ + target_.grace_ms, allowance_of(target_)));
  for (auto& hours = *unmarked_; !hours.empty(); hours.erase(hours.begin())) {
    const TimestampMs end = end_of(*hours.begin(), target_.options.zone);
    if (end > now + kLongestWaitMs) break;  // such timestamps are mistakes
    if (end > until) return false;
    TRIBUTARY_TRY(put_success(target_, topic_, *hours.begin()));
  }
  TRIBUTARY_TRY(note_closed(target_.store, topic_));
  return true;
}

Status DeletedHourlyTopic::finish_partitions(TimestampMs now) {
  TRIBUTARY_ASSIGN(const HourlyTopicFolder folder, read_folder(target_.store, topic_));
  for (const int32_t partition : folder.partitions)
    TRIBUTARY_TRY(HourlyPartition(target_, topic_.partition(partition)).finish(now));
  return {};
}

// Nobody can tell to which hours the records of a gap belonged, so a gap holds all remaining hours back.
Status DeletedHourlyTopic::find_unmarked(TimestampMs now) {
  TRIBUTARY_ASSIGN(const HourlyTopicFolder folder, read_folder(target_.store, topic_));
  TRIBUTARY_ASSIGN(FiledHours filed, read_filed_hours(target_.store, topic_));
  TRIBUTARY_ASSIGN(HourSpan known, read_marked_span(target_.store, topic_, now));
  if (filed.has_all) known.after = INT64_MIN;
  Status is_whole;
  for (const int32_t partition : folder.partitions) {
    const PartitionAddress address = topic_.partition(partition);
    TRIBUTARY_ASSIGN(const SegmentListing stored, list_segments(target_.store, address, 0));
    const Timeline timeline = Timeline::of(stored);
    const std::vector<OffsetRange> gaps = without(find_gaps(stored, timeline), stored.accepted);
    if (!gaps.empty()) is_whole = wait_at_gap(target_, address, gaps.front());
    TRIBUTARY_TRY(add_hours(target_, address, timeline, INT64_MAX, known, filed.unmarked));
  }
  if (!filed.unmarked.empty()) TRIBUTARY_TRY(is_whole);
  unmarked_ = std::move(filed.unmarked);
  return {};
}

}  // namespace tributary::archive
