// Measures how long a copy has been behind its source. It uses only this node's clock, and counts from the
// moment when this node first heard of an end that the copy has not reached yet. Sans-IO; one thread.
#pragma once
#include <algorithm>
#include <cstdint>
#include <deque>

#include "tributary/base/ids.h"

namespace tributary::link {

class SourceLag {
 public:
  // The source has reported its end. `next` is where the copy continues. `now_ms` is from a monotonic clock.
  void note(Offset source_end, Offset next, int64_t now_ms);
  // The copy has moved on between two answers of the source, or has gone back because it could not write the
  // records of the last one.
  void note_position(Offset next) { next_ = next; }
  // The source has refused a fetch. Until the next note(), any record since then may be missing.
  void note_refusal(int64_t now_ms) { refused_ms_ = std::min(refused_ms_, now_ms); }
  int64_t milliseconds(int64_t now_ms) const;

 private:
  struct Mark {
    Offset end;
    int64_t seen_ms;
  };
  std::deque<Mark> marks_;  // reported ends that were not reached before the last answer, ascending
  Offset next_ = 0;
  int64_t refused_ms_ = INT64_MAX;
};

}  // namespace tributary::link
