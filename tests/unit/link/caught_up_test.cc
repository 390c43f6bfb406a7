#include "tributary/link/caught_up.h"

#include <gtest/gtest.h>

namespace tributary::link {
namespace {

TEST(CaughtUp, IdleSource_AdvancesWhileItAnswers) {
  CaughtUp copy;
  EXPECT_EQ(copy.complete_until({5, 100, 5, 5}), std::nullopt);
  copy.note_answer(5, 5, 200);
  EXPECT_EQ(copy.complete_until({5, 900, 5, 5}), 900);
  copy.note_fault();
  EXPECT_EQ(copy.complete_until({5, 2000, 5, 5}), 900) << "the responses no longer cover this partition";
}

TEST(CaughtUp, CopyThatIsAlwaysBehind_IsCompleteUntilTheEndThatItHasReached) {
  CaughtUp copy;
  copy.note_answer(100, 10, 1000);
  copy.note_answer(200, 90, 2000);
  EXPECT_EQ(copy.complete_until({90, 2000, 90, 90}), std::nullopt);
  copy.note_answer(300, 150, 3000);
  EXPECT_EQ(copy.complete_until({150, 3000, 150, 150}), 1000);
}

TEST(CaughtUp, RecordsThatTheNextLeaderMayLack_DoNotCount) {
  CaughtUp copy;
  copy.note_answer(10, 10, 1000);
  EXPECT_EQ(copy.complete_until({10, 1000, -1, 0}), std::nullopt);
  EXPECT_EQ(copy.complete_until({10, 1000, 10, 9}), std::nullopt);
  copy.note_answer(20, 20, 2000);
  EXPECT_EQ(copy.complete_until({20, 2000, 20, 10}), 1000);
  EXPECT_EQ(copy.complete_until({20, 2500, 20, 20}), 2500);
}

}  // namespace
}  // namespace tributary::link
