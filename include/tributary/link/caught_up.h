// Tells up to which time a copy is complete: all in-sync replicas here have everything that its source had
// then. It uses only this node's monotonic clock, so the timestamps of records do not matter, and an idle
// source advances as long as it answers. Sans-IO; one thread.
#pragma once
#include <cstdint>
#include <optional>

#include "tributary/base/ids.h"

namespace tributary::link {

class CaughtUp {
 public:
  // The source has reported its end. `next` is where the copy continues.
  void note_answer(Offset source_end, Offset next, int64_t now_ms);
  // The source has refused a fetch or not answered, or records could not be written.
  void note_fault();

  struct State {
    Offset next = -1;
    int64_t heard_ms = 0;      // the last response of the source; it omits partitions that have not changed
    Offset written_end = -1;   // of the log here; -1: some records are still on their way into it
    Offset committed_end = 0;  // its high watermark
  };
  // Returns null if the copy has not been complete yet. Under load, the result is that of the call before.
  std::optional<int64_t> complete_until(const State& now);

 private:
  // At `time_ms`, a log ended at `end`.
  struct Mark {
    Offset end;
    int64_t time_ms;
  };
  void reach_goal(Offset next);

  Offset source_end_ = -1;           // as last reported; -1: not since the last fault
  std::optional<Mark> goal_;         // in the source
  std::optional<int64_t> read_ms_;   // all that the source had then has been read
  std::optional<Mark> uncommitted_;  // in the log here
  std::optional<int64_t> complete_ms_;
};

}  // namespace tributary::link
