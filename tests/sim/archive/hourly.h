// Hosts the real code for hourly files and _SUCCESS during one term of a simulated leader.
#pragma once
#include "sim/archive/replica.h"
#include "tributary/archive/hour_marks.h"
#include "tributary/archive/hourly_backlog.h"
#include "tributary/base/varint.h"

namespace tributary::archive::test {

// Returns the offsets and timestamps of an uncompressed Avro file with one block. Its records have no key, an
// empty value and no headers.
inline Numbers numbers_in_file(ByteView file) {
  constexpr size_t kMarker = 16;
  const size_t head = as_text(file).find(as_text(file.last(kMarker))) + kMarker;
  ByteView rest = file.subspan(head);
  const auto take = [&rest] {
    uint64_t value = 0;
    rest = rest.subspan(read_varint64(rest, value));
    return unzigzag64(value);
  };
  const auto skip_bytes = [&] {
    const auto size = static_cast<size_t>(take());
    rest = rest.subspan(size);
  };
  Numbers numbers;
  int64_t rows = take();
  for (take(); rows > 0; --rows) {
    skip_bytes();  // the topic
    take();        // the partition
    const Offset offset = take();
    numbers[offset] = take();
    for (int field = 0; field < 2; ++field)
      if (take() != 0) skip_bytes();
    take();  // the headers
  }
  return numbers;
}

class SimulatedHourlyTerm {
 public:
  SimulatedHourlyTerm(const HourlyTarget& target, const PartitionAddress& address, TimestampMs now)
      : backlog_(target),
        files_(target, address),
        marks_(target, HourlyTopic::of(address), now),
        begun_(now) {}

  HourlyBacklog& backlog() { return backlog_; }
  TimestampMs begun() const { return begun_; }

  Status write_files(TimestampMs now) {
    if (backlog_.due() > now) return {};
    const HourlyOutcome outcome = files_.advance(backlog_.start_turn(), now);
    backlog_.end_turn(outcome, now);
    notes_version_ += outcome.has_noted_hours ? 1 : 0;
    return outcome.status;
  }

  // The archive has all records that were appended before `archived`.
  HourlyProgress progress(TimestampMs archived) const {
    return {backlog_.complete_until(archived), archived, backlog_.oldest_waiting(), notes_version_};
  }

  Status mark_hours(const HourlyProgress& progress, TimestampMs now) {
    TRIBUTARY_TRY(marks_.advance(progress, now));
    return {};
  }

 private:
  HourlyBacklog backlog_;
  HourlyPartition files_;
  HourMarks marks_;
  const TimestampMs begun_;
  uint64_t notes_version_ = 0;
};

}  // namespace tributary::archive::test
