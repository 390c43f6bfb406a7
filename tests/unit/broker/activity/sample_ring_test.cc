#include "activity/sample_ring.h"

#include <gtest/gtest.h>

namespace tributary::broker {
namespace {

constexpr TimestampMs kRingStart = 1'700'000'000'000;

std::vector<TimestampMs> times_in(const SampleRing& ring) {
  std::vector<TimestampMs> times;
  for (const TrafficSample& sample : ring.after(0)) times.push_back(sample.time - kRingStart);
  return times;
}

TEST(SampleRing, Wait_EndsAtAMultiple_AlsoIfTheTimerWasEarly) {
  EXPECT_EQ(SampleRing::wait_ms(kRingStart + 3), 1997);
  EXPECT_EQ(SampleRing::wait_ms(kRingStart - 1), 2001);
}

TEST(SampleRing, Sample_HasRatesByTheElapsedTime) {
  SampleRing ring;
  ring.add({250, 2500, 5000, 25, 300, 900}, kRingStart + 7, 2500);
  const TrafficSample sample = ring.after(0).at(0);
  EXPECT_EQ(sample.time, kRingStart);
  EXPECT_EQ(std::tuple(sample.records_in, sample.bytes_in, sample.bytes_out, sample.requests),
            std::tuple(100, 1000, 2000, 10));
  EXPECT_EQ(sample.produce_p99_us, 900);
  EXPECT_TRUE(ring.after(kRingStart).empty());
}

TEST(SampleRing, Ring_KeepsHalfAnHour) {
  SampleRing ring;
  for (int64_t i = 1; i <= 1000; ++i) ring.add({}, kRingStart + i * 2000, 2000);
  EXPECT_EQ(times_in(ring).size(), 900U);
  EXPECT_EQ(times_in(ring).front(), 202'000);
}

TEST(SampleRing, LateSample_FillsItsIntervalsWithTheAverage) {
  SampleRing ring;
  ring.add({}, kRingStart, 2000);
  ring.add({.records_in = 550}, kRingStart + 5500, 5500);
  EXPECT_EQ(times_in(ring), (std::vector<TimestampMs>{0, 2000, 4000, 6000}));
  for (const TrafficSample& sample : ring.after(kRingStart)) EXPECT_EQ(sample.records_in, 100);
}

TEST(SampleRing, ClockThatJumps_InventsNoHistory_AndKeepsTheOrder) {
  SampleRing ring;
  ring.add({}, kRingStart, 2000);
  ring.add({}, kRingStart + 600'000, 1999);
  EXPECT_EQ(times_in(ring), (std::vector<TimestampMs>{0, 600'000}));
  ring.add({}, kRingStart + 2000, 2000);
  EXPECT_EQ(times_in(ring), (std::vector<TimestampMs>{0, 2000}));
}

}  // namespace
}  // namespace tributary::broker
