// Keeps track of what a leader has stored of a partition without hourly files. The backlog decides when the
// partition's next turn is due (archive/hourly_partition.h), and says how far the files are. It never asks
// the store. One object serves one term as leader.
#pragma once
#include <deque>

#include "tributary/archive/hourly_partition.h"

namespace tributary::archive {

// The archive had all records that were appended before a time, and with another object it has those before a
// later time.
struct UploadProgress {
  TimestampMs before = 0, with_object = 0;
};

class HourlyBacklog {
 public:
  // The target must outlive this object.
  explicit HourlyBacklog(const HourlyTarget& target) : target_(target) {}

  // Earlier leaders may have left records without files. The log starts at `log_start`. Their objects
  // end at `stored_end`, so that a later listing that ends before shows a gap.
  void begin(Offset log_start, TimestampMs now, const LogEnd& stored_end = {});
  // The leader has stored an object. It may fill a gap.
  void note(const SegmentObject& object, const UploadProgress& progress, TimestampMs now);

  TimestampMs due() const;  // of the next turn
  // Turns do not overlap: each start_turn() is followed by end_turn().
  HourlyTurn start_turn();
  void end_turn(const HourlyOutcome& outcome, TimestampMs now);

  bool is_done() const { return is_done_; }  // all that is stored has files
  bool has_failed() const { return retry_at_.has_value(); }
  // Returns a time: the files have all records that were appended before. The archive has those before
  // `archived`. 0: that is not known yet.
  TimestampMs complete_until(TimestampMs archived) const;
  // The earliest timestamp of the stored records without files. 0: that is not known.
  TimestampMs oldest_waiting() const { return std::min(oldest_listed_, oldest_new_); }

  void check_invariants() const;

 private:
  // When the files have reached `until`, they have all records that were appended before `complete`.
  struct Upload {
    uint64_t number = 0;
    LogEnd until;
    uint64_t bytes = 0;
    TimestampMs complete = 0;
  };
  void drop_first_upload();

  const HourlyTarget& target_;
  HourlyTurn next_turn_;
  bool is_due_now_ = true;  // the first turn comes at once, so that faults show before the hour ends
  // Then each upload gets a turn at once. Until that turn, an audit cannot tell that the records have files.
  bool is_inheriting_ = false;
  std::optional<TimestampMs> retry_at_;
  std::optional<uint64_t> turn_uploads_;  // the number of uploads before the running turn; null: none runs
  TimestampMs turn_deadline_ = kNeverDue;

  std::deque<Upload> waiting_;
  uint64_t waiting_bytes_ = 0, uploads_ = 0;
  Offset listed_end_ = 0;
  bool is_done_ = true;
  TimestampMs complete_ = 0;
  TimestampMs begun_ = 0;                  // the time of begin()
  TimestampMs oldest_listed_ = INT64_MAX;  // of the waiting records that a turn has seen or is about to see
  TimestampMs oldest_new_ = INT64_MAX;     // of those that were stored later
};

}  // namespace tributary::archive
