// An Input reads standard input as a stream. While it waits for data, `idle` runs whenever something else
// woke the Wakeup. A signal ends the input, and so does an error of `idle`. Only one thread may use it.
#pragma once
#include <functional>
#include <streambuf>
#include <vector>

#include "records/wakeup.h"

namespace tributary::cli {

class Input : public std::streambuf {
 public:
  Input(int descriptor, Wakeup& wakeup, std::function<Status()> idle)
      : descriptor_(descriptor), wakeup_(wakeup), idle_(std::move(idle)), buffer_(64 * 1024) {}

  // Returns an error if the input could not be read to its end.
  const Status& status() const { return status_; }

 protected:
  int_type underflow() override;

 private:
  int descriptor_;
  Wakeup& wakeup_;
  std::function<Status()> idle_;
  std::vector<char> buffer_;
  Status status_;
};

}  // namespace tributary::cli
