// Tells on stderr what a command waits for: when that changes, and now and then if it does not.
#pragma once
#include <chrono>
#include <string>

#include "output.h"

namespace tributary::cli {

class WaitNotes {
 public:
  explicit WaitNotes(Output& out) : out_(out) {}

  // False for a moment after the start and after each note, so that a short wait says nothing.
  bool is_due() const { return std::chrono::steady_clock::now() >= looked_ + kShortestPause; }
  // Does nothing unless a note is due.
  void say(const std::string& text);

 private:
  static constexpr std::chrono::seconds kShortestPause{2}, kLongestPause{30};

  Output& out_;
  std::chrono::steady_clock::time_point looked_ = std::chrono::steady_clock::now(), said_ = looked_;
  std::string last_;
};

}  // namespace tributary::cli
