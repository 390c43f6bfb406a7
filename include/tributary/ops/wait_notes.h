// Notes what a command waits for: when that changes, and now and then if it does not.
#pragma once
#include <chrono>
#include <string>

#include "tributary/ops/report.h"

namespace tributary::ops {

class WaitNotes {
 public:
  explicit WaitNotes(Report& report) : report_(report) {}

  // False for a moment after the start and after each note, so that a short wait says nothing.
  bool is_due() const { return std::chrono::steady_clock::now() >= looked_ + kShortestPause; }
  // Does nothing unless a note is due.
  void say(const std::string& text);

 private:
  static constexpr std::chrono::seconds kShortestPause{2}, kLongestPause{30};

  Report& report_;
  std::chrono::steady_clock::time_point looked_ = std::chrono::steady_clock::now(), said_ = looked_;
  std::string last_;
};

}  // namespace tributary::ops
