#include "tributary/ops/wait_notes.h"

#include "tributary/base/text.h"

namespace tributary::ops {

void WaitNotes::say(const std::string& text) {
  if (!is_due()) return;
  looked_ = std::chrono::steady_clock::now();
  if (text == last_ && looked_ < said_ + kLongestPause) return;
  said_ = looked_;
  last_ = text;
  report_.note(printable(text));
}

}  // namespace tributary::ops
