#include "tributary/net/delays.h"

#include <gtest/gtest.h>

namespace tributary::net {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Delays::Clock::time_point kStart{std::chrono::hours(1)};

TEST(Delays, ShortOnes_DoNotCount) {
  Delays delays;
  delays.note(Delays::kLeast - milliseconds(1), kStart);
  EXPECT_EQ(delays.worst(kStart), milliseconds(0));
}

TEST(Delays, TheWorst_IsHalvedEveryTenSeconds_UntilItIsGone) {
  Delays delays;
  delays.note(milliseconds(400), kStart);
  delays.note(milliseconds(100), kStart + seconds(1));
  EXPECT_EQ(delays.worst(kStart + seconds(9)), milliseconds(400));
  EXPECT_EQ(delays.worst(kStart + seconds(20)), milliseconds(100));
  EXPECT_EQ(delays.worst(kStart + seconds(50)), milliseconds(0));
  EXPECT_EQ(delays.worst(kStart + std::chrono::hours(1000)), milliseconds(0));
  delays.note(milliseconds(150), kStart + seconds(20));
  EXPECT_EQ(delays.worst(kStart + seconds(29)), milliseconds(150));
}

TEST(Delays, OneLongStall_CountsAsASecond) {
  Delays delays;
  delays.note(seconds(600), kStart);
  EXPECT_EQ(delays.worst(kStart), seconds(1));
}

}  // namespace
}  // namespace tributary::net
