// Limits the rate of reads and writes. Whoever has done some learns how long to wait before the next, or asks
// whether there is room for more. Any thread.
#pragma once
#include <algorithm>
#include <cstdint>

#include "tributary/base/mutex.h"

namespace tributary::net {

class IoThrottle {
 public:
  void set_rate(double bytes_per_second) {
    const Lock lock(mutex_);
    if (bytes_per_second > rate_) free_at_ns_ = 0;  // what was used at the old rate would hold up the new one
    rate_ = bytes_per_second;
  }
  int64_t delay_ns(uint64_t bytes, int64_t now_ns) {
    const Lock lock(mutex_);
    if (rate_ <= 0) return kLongestDelayNs;
    const double cost_ns = std::min(static_cast<double>(bytes) * 1e9 / rate_, double{kLongestDelayNs});
    free_at_ns_ = std::max(free_at_ns_, now_ns) + static_cast<int64_t>(cost_ns);
    return std::min(free_at_ns_ - now_ns, kLongestDelayNs);
  }
  // Returns true if the IO so far has used up more than a second in advance, or if the rate is zero. After
  // that, the caller may ask again only a second later, and must not have been idle for most of that time.
  bool is_busy(int64_t now_ns) {
    const Lock lock(mutex_);
    return rate_ <= 0 || free_at_ns_ > now_ns + kAheadNs;
  }

 private:
  static constexpr int64_t kAheadNs = 1'000'000'000;
  // Limits the delay, so that a higher rate takes effect soon.
  static constexpr int64_t kLongestDelayNs = 10'000'000'000;

  Mutex mutex_;
  double rate_ GUARDED_BY(mutex_) = 0;
  int64_t free_at_ns_ GUARDED_BY(mutex_) = 0;
};

}  // namespace tributary::net
