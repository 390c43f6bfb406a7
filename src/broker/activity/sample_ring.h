// The traffic of this broker in the last half hour. Samples end at multiples of the interval on the wall
// clock, so that those of several brokers can be added up. It does no IO.
#pragma once
#include <cstdint>
#include <deque>
#include <vector>

#include "tributary/base/ids.h"

namespace tributary::broker {

struct TrafficCounts {
  uint64_t records_in = 0, bytes_in = 0, bytes_out = 0, requests = 0;
  int64_t produce_p50_us = -1, produce_p99_us = -1;  // -1: there was no produce request
};

struct TrafficSample {
  TimestampMs time = 0;
  double records_in = 0, bytes_in = 0, bytes_out = 0, requests = 0;  // per second
  int64_t produce_p50_us = -1, produce_p99_us = -1;
};

class SampleRing {
 public:
  static constexpr int64_t kIntervalMs = 2000;
  static constexpr size_t kMostSamples = 900;

  // Returns how long to wait for the next sample: at least half an interval.
  static int64_t wait_ms(TimestampMs now);

  // `counts` are those of the last `elapsed_ms` by the monotonic clock. If that is several intervals, each
  // gets the average. If the wall clock was set back, the samples from `now` on are dropped.
  void add(const TrafficCounts& counts, TimestampMs now, int64_t elapsed_ms);
  std::vector<TrafficSample> after(TimestampMs time) const;  // the oldest first

 private:
  std::deque<TrafficSample> samples_;
};

}  // namespace tributary::broker
