// While an OutputCapture lives, it keeps what verbs print on its thread, for callers inside the broker. A
// thread can have only one at a time.
#pragma once
#include <string>

namespace tributary::ops {

class OutputCapture {
 public:
  OutputCapture();
  ~OutputCapture();
  OutputCapture(const OutputCapture&) = delete;
  OutputCapture& operator=(const OutputCapture&) = delete;

  // Returns null if output is printed.
  static OutputCapture* current();

  std::string data;  // the standard output
};

}  // namespace tributary::ops
