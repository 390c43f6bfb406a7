// Kafka's protocol cannot tell a consumer that it has skipped a gap in the archive, or why old records do not
// come. So `consume` asks the leaders. Topics without old records cost no request.
#pragma once
#include <chrono>
#include <map>
#include <set>

#include "tributary/ops/spans.h"
#include "tributary/ops/wait_notes.h"

namespace tributary::ops {

// Reports a gap as a failure.
void report_gap(Report& report, const PartitionId& id, const wire::ArchiveNotes::Gap& gap);

class ArchiveWatch {
 public:
  static constexpr std::chrono::seconds kAskEvery{2};

  ArchiveWatch(Session& session, Metadata topics, const Spans& spans);

  // The reader wants the offsets from `first` up to `until`, and begins at `next`. Without this call, a
  // partition is watched from its first record on.
  void expect(const PartitionId& id, Offset first, Offset next, Offset until);
  // The reader has got the record at `offset`, or has come to the end of the partition there.
  void note_record(const PartitionId& id, Offset offset) { advance(id, offset, false); }
  void note_end(const PartitionId& id, Offset offset) { advance(id, offset, true); }

  bool is_waiting() const;  // for old records
  // To be called while no records come. Returns false if it has reported that the rest cannot be read.
  bool check();
  // Reports the gaps that the leaders have found only during the reading.
  void finish();

 private:
  using Clock = std::chrono::steady_clock;
  struct Watched {
    wire::ArchiveNotes notes;
    Offset first = -1, next = -1, until = INT64_MAX;  // -1: the reader has not begun
    bool is_at_end = false;
    std::set<Offset> reported = {};  // gaps, by their ends
    Offset checked_next = -1;
    Clock::time_point stuck_since = {};

    bool is_waiting() const { return next >= 0 && next < until && !is_at_end; }
  };

  void advance(const PartitionId& id, Offset offset, bool is_end);
  void ask_leaders();
  void report_passed_gaps(const PartitionId& id, Watched& watched);

  Session& session_;
  Metadata topics_;
  std::map<PartitionId, Watched> partitions_;  // those with old records
  Clock::time_point asked_ = Clock::now();
  WaitNotes wait_notes_;
};

}  // namespace tributary::ops
