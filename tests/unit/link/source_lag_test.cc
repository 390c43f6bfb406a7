#include "tributary/link/source_lag.h"

#include <gtest/gtest.h>

namespace tributary::link {
namespace {

TEST(SourceLag, NothingMissing_IsNone) {
  SourceLag lag;
  lag.note(100, 100, 5'000);
  EXPECT_EQ(lag.milliseconds(9'000), 0);
}

TEST(SourceLag, Refused_CountsUntilTheSourceAnswers) {
  SourceLag lag;
  lag.note(100, 100, 1'000);
  lag.note_refusal(2'000);
  lag.note_refusal(3'000);
  EXPECT_EQ(lag.milliseconds(9'000), 7'000);
  lag.note(100, 100, 9'000);
  EXPECT_EQ(lag.milliseconds(9'500), 0);
}

TEST(SourceLag, FailedWrites_CountUntilOneSucceeds) {
  SourceLag lag;
  for (const int64_t now : {1'000, 2'000, 3'000}) {
    lag.note(100, 100, now);
    lag.note_position(90);
  }
  EXPECT_EQ(lag.milliseconds(4'000), 3'000);
  lag.note(100, 100, 4'000);
  EXPECT_EQ(lag.milliseconds(4'000), 0);
}

TEST(SourceLag, Behind_CountsFromTheFirstEndNotReached) {
  SourceLag lag;
  lag.note(100, 50, 1'000);
  lag.note(200, 60, 2'000);
  EXPECT_EQ(lag.milliseconds(2'500), 1'500);
  lag.note(300, 100, 3'000);  // the first end is reached, the second is not
  EXPECT_EQ(lag.milliseconds(3'500), 1'500);
  lag.note(300, 300, 4'000);
  EXPECT_EQ(lag.milliseconds(4'000), 0);
}

TEST(SourceLag, FarBehindForLong_StaysBoundedAndNeverTellsTooLittle) {
  SourceLag lag;
  for (int i = 1; i <= 10'000; ++i) lag.note(i, 0, i);
  EXPECT_EQ(lag.milliseconds(10'000), 9'999);
  lag.note(10'000, 9'999, 10'001);  // all but the last record came at once
  EXPECT_LE(lag.milliseconds(10'001), 10'000 - 63);
  EXPECT_GE(lag.milliseconds(10'001), 1);
}

}  // namespace
}  // namespace tributary::link
