#include "tributary/archive/hourly_backlog.h"

#include <algorithm>

#include "tributary/base/assert.h"

namespace tributary::archive {
namespace {

constexpr size_t kMostUploads = 1000;  // without the first ones, the progress of the files only shows later
constexpr TimestampMs kLongestRetryMs = 60'000;

}  // namespace

void HourlyBacklog::begin(Offset log_start, TimestampMs now, const LogEnd& stored_end) {
  if (stored_end.offset > next_turn_.stored_end.offset) next_turn_.stored_end = stored_end;
  next_turn_.first_new = std::min(next_turn_.first_new, log_start);
  next_turn_.log_start = log_start;
  is_due_now_ = true;
  is_done_ = false;
  begun_ = now;
  oldest_new_ = 0;
  check_invariants();
}

void HourlyBacklog::note(const SegmentObject& object, const UploadProgress& progress, TimestampMs now) {
  if (std::exchange(is_done_, false)) complete_ = progress.before;
  LogEnd& end = next_turn_.stored_end;
  if (object.next > end.offset) end = {object.next, object.epoch};
  if (waiting_.size() == kMostUploads) drop_first_upload();
  // If the object fills a gap, the progress also stands for the objects behind the gap.
  waiting_.push_back(
      {++uploads_, {std::max(end.offset, listed_end_), end.epoch}, object.size, progress.with_object});
  waiting_bytes_ += object.size;
  oldest_new_ = std::min(oldest_new_, object.earliest);
  next_turn_.first_new = std::min(next_turn_.first_new, object.first);
  next_turn_.deadline = std::min(next_turn_.deadline, target_.due_of(object, now));
  if (waiting_bytes_ >= kHourlyGroupBytes || is_inheriting_) is_due_now_ = true;
  check_invariants();
}

TimestampMs HourlyBacklog::due() const {
  if (turn_uploads_ || is_done_) return kNeverDue;
  return retry_at_.value_or(is_due_now_ ? 0 : next_turn_.deadline);
}

HourlyTurn HourlyBacklog::start_turn() {
  TRIBUTARY_ASSERT(!turn_uploads_, "turns do not overlap");
  const HourlyTurn turn = next_turn_;
  turn_uploads_ = uploads_;
  turn_deadline_ = std::exchange(next_turn_.deadline, kNeverDue);
  next_turn_.first_new = INT64_MAX;
  is_due_now_ = false;
  oldest_listed_ = oldest_waiting();
  oldest_new_ = INT64_MAX;
  return turn;
}

void HourlyBacklog::end_turn(const HourlyOutcome& outcome, TimestampMs now) {
  TRIBUTARY_ASSERT(turn_uploads_.has_value(), "a turn has started");
  const uint64_t seen = *std::exchange(turn_uploads_, std::nullopt);
  const bool has_written_all = outcome.status && outcome.due == kNeverDue;
  const auto has_files = [&](const Upload& upload) {
    const HourlyPosition& files = outcome.position;
    return upload.number <= seen &&
           (has_written_all || (upload.until.offset <= files.next && upload.until.epoch <= files.epoch));
  };
  for (; !waiting_.empty() && has_files(waiting_.front()); drop_first_upload())
    complete_ = std::max(complete_, waiting_.front().complete);
  listed_end_ = std::max(listed_end_, outcome.listed_end);
  next_turn_.deadline = std::min(next_turn_.deadline, outcome.status ? outcome.due : turn_deadline_);
  oldest_listed_ = outcome.status ? outcome.oldest_waiting : 0;
  retry_at_.reset();
  if (!outcome.status) retry_at_ = now + std::min(target_.grace_ms / 2, kLongestRetryMs);
  is_inheriting_ = outcome.is_inheriting;
  if (is_inheriting_ && uploads_ > seen) is_due_now_ = true;
  is_done_ = has_written_all && waiting_.empty() && !is_due_now_;
  check_invariants();
}

void HourlyBacklog::drop_first_upload() {
  waiting_bytes_ -= waiting_.front().bytes;
  waiting_.pop_front();
}

// Only their timestamps tell when the records of earlier leaders were appended.
TimestampMs HourlyBacklog::complete_until(TimestampMs archived) const {
  return is_done_ ? archived : std::max(complete_, std::min({oldest_waiting(), begun_, archived}));
}

void HourlyBacklog::check_invariants() const {
  TRIBUTARY_ASSERT(!is_done_ || (waiting_.empty() && !retry_at_), "nothing waits when the files are done");
  TRIBUTARY_ASSERT(is_done_ || turn_uploads_ || due() != kNeverDue, "waiting records get a turn");
  TRIBUTARY_ASSERT(waiting_.size() <= kMostUploads && (!waiting_.empty() || waiting_bytes_ == 0));
}

}  // namespace tributary::archive
