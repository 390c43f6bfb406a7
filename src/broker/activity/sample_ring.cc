#include "activity/sample_ring.h"

#include <algorithm>

namespace tributary::broker {
namespace {

int64_t nearest_interval(int64_t ms) { return (ms + SampleRing::kIntervalMs / 2) / SampleRing::kIntervalMs; }

}  // namespace

int64_t SampleRing::wait_ms(TimestampMs now) { return (nearest_interval(now) + 1) * kIntervalMs - now; }

void SampleRing::add(const TrafficCounts& counts, TimestampMs now, int64_t elapsed_ms) {
  const TimestampMs end = nearest_interval(now) * kIntervalMs;
  while (!samples_.empty() && samples_.back().time >= end) samples_.pop_back();
  const double seconds = static_cast<double>(std::max<int64_t>(elapsed_ms, 1)) / 1e3;
  const auto rate = [&](uint64_t count) { return static_cast<double>(count) / seconds; };
  // Both ends of the elapsed time are rounded, so it may reach into one more interval.
  const int64_t reach = std::min<int64_t>(elapsed_ms / kIntervalMs + 1, kMostSamples);
  const int64_t intervals =
      samples_.empty() ? 1 : std::min(reach, (end - samples_.back().time) / kIntervalMs);
  for (int64_t before = intervals - 1; before >= 0; --before) {
    samples_.push_back({end - before * kIntervalMs, rate(counts.records_in), rate(counts.bytes_in),
                        rate(counts.bytes_out), rate(counts.requests), counts.produce_p50_us,
                        counts.produce_p99_us});
  }
  while (samples_.size() > kMostSamples) samples_.pop_front();
}

std::vector<TrafficSample> SampleRing::after(TimestampMs time) const {
  return {std::ranges::upper_bound(samples_, time, {}, &TrafficSample::time), samples_.end()};
}

}  // namespace tributary::broker
