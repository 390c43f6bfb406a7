// Decides which hours of a topic are complete, and puts an empty file _SUCCESS into their folders, as
// Hadoop's tools expect. Each hour that ends gets its turn, with or without files. Earlier hours get _SUCCESS
// if a note says that they have files (archive/hour_notes.h).
//
// Calls wait for the store. One thread at a time.
#pragma once
#include <map>
#include <optional>

#include "tributary/archive/hour_notes.h"

namespace tributary::archive {

// How far the files of a topic are, by what the leaders of its partitions say.
struct HourlyProgress {
  TimestampMs complete = INT64_MAX;        // the files have all records that were appended before
  TimestampMs archived = INT64_MAX;        // the archive has all records that were appended before
  TimestampMs oldest_waiting = INT64_MAX;  // the earliest timestamp of the archived records without files
  uint64_t notes_version = 0;              // changes when hours may have got notes
  // At the time `told`, the topic had all records that the sources of its links had at the time `copied`.
  TimestampMs copied = INT64_MAX;  // INT64_MAX: it has no sources
  TimestampMs told = 0;
  std::string waits_for = {};  // the source that is furthest behind

  // Returns a time: the hours that end by then are complete, also with the late records that were appended
  // before `since`. Records are expected to arrive within `allowance_ms` of their timestamps.
  TimestampMs complete_hours(TimestampMs since, TimestampMs allowance_ms) const;
};

// Records that a link copies can come any time after their hour. So an hour is complete only if the topic has
// had all that its sources had at the hour's end, and if the files have got all that the topic had then.
class CopiedHours {
 public:
  void note(const HourlyProgress& progress);
  // Like HourlyProgress::complete_hours(), for the progress that was noted last.
  TimestampMs complete_hours(const HourlyProgress& progress, TimestampMs since,
                             TimestampMs allowance_ms) const;

 private:
  struct Report {
    TimestampMs copied = 0, told = 0;
  };
  Report archived_;                // the last one whose records are in the archive
  std::optional<Report> waiting_;  // a later one
  TimestampMs last_told_ = 0;      // while the topic had sources
};

// Returns how long after its timestamp a record may arrive without being late.
TimestampMs allowance_of(const HourlyTarget& target);

// The marks of a topic that exists. The leader of its first partition keeps this object.
class HourMarks {
 public:
  // The target must outlive this object.
  HourMarks(const HourlyTarget& target, HourlyTopic topic, TimestampMs now);

  // The topic is being restored, so any hour can still get records.
  void note_restoring(TimestampMs now);
  // Marks complete hours. `progress` was asked for at `now` or later. Returns false if it has stopped early,
  // so that other topics need not wait.
  Result<bool> advance(const HourlyProgress& progress, TimestampMs now);
  // Returns whether an hour is over and may lack _SUCCESS.
  bool is_waiting(TimestampMs now) const;

  void check_invariants() const;

 private:
  TimestampMs last_ended(TimestampMs now) const;
  Status read_notes(const HourlyProgress& progress, TimestampMs now);
  Result<bool> mark_in_turn(TimestampMs until);
  Result<bool> mark_noted(const HourlyProgress& progress, TimestampMs now);

  const HourlyTarget& target_;
  const HourlyTopic topic_;
  TimestampMs since_;             // no hour is marked before the records until then have files
  const TimestampMs first_turn_;  // the hour that begins then is the first, if none has had its turn
  std::optional<TimestampMs> marked_until_;  // null: the store has not been asked yet
  std::map<Hour, TimestampMs> noted_;        // the hours that wait, and when their notes were first seen
  CopiedHours copied_;
  std::optional<uint64_t> notes_version_;  // of `noted_`; null: the notes must be read
};

// Completes the files and marks of a deleted topic. Several brokers may do that at the same time.
class DeletedHourlyTopic {
 public:
  // The target must outlive this object.
  DeletedHourlyTopic(const HourlyTarget& target, HourlyTopic topic, TimestampMs now)
      : target_(target), topic_(std::move(topic)), since_(now) {}

  // Returns whether all is done. `successor` is the progress of the topic that has the name now, and so
  // writes into the same folders.
  Result<bool> advance(const HourlyProgress& successor, TimestampMs now);

 private:
  Status finish_partitions(TimestampMs now);
  Status find_unmarked(TimestampMs now);

  const HourlyTarget& target_;
  const HourlyTopic topic_;
  const TimestampMs since_;
  std::optional<TimestampMs> written_at_;   // when the files were last completed
  std::optional<std::set<Hour>> unmarked_;  // null: not known yet
  CopiedHours copied_;                      // into the successor
};

}  // namespace tributary::archive
