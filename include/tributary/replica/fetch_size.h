// Nothing of a response is stored before all of it has arrived. So on a slow line a fetch asks only for what
// the line carries in a few seconds. That is still many round trips, so the line stays busy. It does no IO.
#pragma once
#include <algorithm>
#include <cstdint>

namespace tributary::replica {

class FetchSize {
 public:
  static constexpr int64_t kArrivalMs = 4'000;
  static constexpr int64_t kLeastBytes = 64 << 10;

  FetchSize(int32_t first, int32_t most) : bytes_(std::min(first, most)), most_(most) {}

  int32_t bytes() const { return bytes_; }
  // `arrival_ms` is from the first byte of a response to its last. A small one tells nothing of the line.
  void note_response(int64_t bytes, int64_t arrival_ms) {
    const bool is_measured = bytes >= kLeastBytes / 2;
    const int64_t fits =
        is_measured ? std::max(bytes * kArrivalMs / (arrival_ms + 1), kLeastBytes) : INT64_MAX;
    const int64_t grown = bytes_ + (is_measured ? int64_t{3} * bytes_ : bytes_ / 4);
    bytes_ = static_cast<int32_t>(std::min({fits, grown, int64_t{most_}}));
  }

 private:
  int32_t bytes_;
  const int32_t most_;
};

}  // namespace tributary::replica
