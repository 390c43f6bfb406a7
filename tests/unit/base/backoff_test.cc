#include "tributary/base/backoff.h"

#include <gtest/gtest.h>

#include <chrono>

namespace tributary {
namespace {

using namespace std::chrono_literals;

TEST(Backoff, CountedFailures_DoubleThePauseOnlySoOften) {
  EXPECT_EQ(doubled(50, 0, 4), 50);
  EXPECT_EQ(doubled(50, 3, 4), 400);
  EXPECT_EQ(doubled(50ms, 1000, 4), 800ms);
}

TEST(Backoff, KeptPause_GrowsFromTheFirstToTheLongest) {
  auto pause = 0ms;
  for (const auto expected : {300ms, 600ms, 1000ms, 1000ms})
    EXPECT_EQ(pause = next_pause(pause, 300ms, 1s), expected);
  EXPECT_EQ(next_pause(0, 1000, 200), 200);
}

}  // namespace
}  // namespace tributary
