// A string of the protocol has at most 32,767 bytes, and a Writer ends the process at a longer one. Code that
// encodes a user's text unchecked creates a watch first. While it lives, the Writers of its thread leave such
// strings out, and the watch tells that their bytes must not be sent.
#pragma once
#include <cstddef>

namespace tributary::wire {

class LongStringWatch {
 public:
  LongStringWatch();
  LongStringWatch(const LongStringWatch&) = delete;
  LongStringWatch& operator=(const LongStringWatch&) = delete;
  ~LongStringWatch();

  // Returns the size of the last string that was too long, or 0.
  size_t too_long() const { return too_long_; }

 private:
  size_t too_long_ = 0;
  size_t* outer_;  // of the watch that was there before
};

}  // namespace tributary::wire
