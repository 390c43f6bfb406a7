// Fits the size and the number of a broker's uploads to the line, so that each takes only some seconds.
// Otherwise ten large ones would share a slow line, and none would be in the archive for minutes. It does no
// IO.
#pragma once
#include <algorithm>

#include "tributary/archive/upload.h"

namespace tributary::archive {

class UploadPace {
 public:
  static constexpr int64_t kUploadMs = 8'000;  // above the latency of any store that works

  size_t object_bytes() const { return std::min(window_ / 2, kObjectBytes); }
  static bool is_small(size_t bytes) {
    return bytes < (32 << 10);
  }  // it neither needs room nor measures the line
  bool has_room_for(size_t bytes) const { return running_ == 0 || running_ + bytes <= window_; }

  // Returns the load, for end().
  size_t begin(size_t bytes) { return running_ += is_small(bytes) ? 0 : bytes; }
  void end(size_t bytes, size_t load, int64_t took_ms) {
    if (is_small(bytes)) return;
    load = std::max(load, running_);
    running_ -= bytes;
    const size_t fits = load * kUploadMs / static_cast<size_t>(took_ms + 1);
    window_ =
        took_ms > kUploadMs ? std::max(fits, kLeastWindow) : std::max(window_, std::min(fits, 4 * window_));
  }
  void fail(size_t bytes) { running_ -= is_small(bytes) ? 0 : bytes; }

 private:
  static constexpr size_t kLeastWindow = 256 << 10;

  size_t window_ = 2 << 20;  // the most bytes of all running uploads
  size_t running_ = 0;
};

}  // namespace tributary::archive
