#include "wait_notes.h"

#include "text.h"

namespace tributary::cli {

void WaitNotes::say(const std::string& text) {
  if (!is_due()) return;
  looked_ = std::chrono::steady_clock::now();
  if (text == last_ && looked_ < said_ + kLongestPause) return;
  said_ = looked_;
  last_ = text;
  out_.note(printable(text));
}

}  // namespace tributary::cli
