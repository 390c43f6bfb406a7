// How slow the disk of the metadata log is. A voter syncs before it answers, so on slow disks the timeouts of
// the quorum must grow, or no election would ever end. On a healthy disk they stay as they are configured.
#pragma once
#include <algorithm>

#include "tributary/base/clock.h"
#include "tributary/base/result.h"

namespace tributary::quorum {

class DiskPace {
 public:
  explicit DiskPace(const Clock* stopwatch) : stopwatch_(stopwatch) {}

  // Runs `work`, which syncs `syncs` times, and notes how long that takes.
  template <typename Work>
  Status measure(int syncs, const Work& work) {
    const int64_t begin_ms = now_ms();
    Status done = work();
    const int64_t former_ms = sync_ms();
    measured_ms_ = now_ms();
    sync_ms_ = std::max((measured_ms_ - begin_ms) / syncs, former_ms / 2);
    return done;
  }

  // What a sync takes at present; 0 unless the disk is slow.
  int64_t sync_ms() const { return sync_ms_ >= kSlowMs && now_ms() - measured_ms_ < kValidMs ? sync_ms_ : 0; }
  // The time to add to a timeout that has to cover so many syncs.
  int64_t allowance(int syncs) const { return syncs * std::min(sync_ms(), kSlowestMs); }

 private:
  static constexpr int64_t kSlowMs = 200;
  static constexpr int64_t kSlowestMs = 4000;  // a disk that has hung once must not delay failovers for long
  static constexpr int64_t kValidMs = 60'000;

  int64_t now_ms() const { return stopwatch_ == nullptr ? 0 : stopwatch_->monotonic_ns() / 1'000'000; }

  const Clock* stopwatch_;
  int64_t sync_ms_ = 0;
  int64_t measured_ms_ = 0;
};

}  // namespace tributary::quorum
