#include "tributary/http/pauses.h"

#include <gtest/gtest.h>

namespace tributary::http {
namespace {

TEST(Pauses, AttemptThatTheDeadlineCutsShort_LeavesTheEarlierCause) {
  Pauses pauses(Deadline::min(), nullptr);
  EXPECT_FALSE(pauses.wait_after({Errc::kIo, "503 SlowDown"}));
  EXPECT_FALSE(pauses.wait_after({Errc::kIo, "no answer in time"}));
  EXPECT_EQ(pauses.cause().message, "503 SlowDown");
}

TEST(Pauses, AttemptThatFailsInTime_IsTheCause) {
  const std::atomic<bool> cancelled = true;  // so it does not sleep
  Pauses pauses(Deadline::max(), &cancelled);
  EXPECT_TRUE(pauses.wait_after({Errc::kIo, "503 SlowDown"}));
  EXPECT_TRUE(pauses.wait_after({Errc::kIo, "connection refused"}));
  EXPECT_EQ(pauses.cause().message, "connection refused");
}

}  // namespace
}  // namespace tributary::http
