// A consumer hears of a gap, and its reset takes it right behind the gap. Nobody else is misled.
#include "tributary/archive/gap_notices.h"

#include <gtest/gtest.h>

namespace tributary::archive {
namespace {

class GapNoticesTest : public testing::Test {
 protected:
  static constexpr int64_t kSecond = 1'000'000'000;
  const OldLog::Hole gap_{{10, 20}, true}, accepted_{{30, 40}, true, true};
  const GapNotices::Partition first_{{}, 0}, second_{{}, 1};
  std::shared_ptr<const void> one_ = std::make_shared<int>(), other_ = std::make_shared<int>();
  GapNotices notices_;
  static constexpr size_t kClient = 1, kStranger = 2;

  bool refuse(const GapNotices::Connection& connection, const OldLog::Hole& gap) {
    notices_.note_fetch(connection, first_, gap.offsets.from);
    return notices_.refuse({connection, kClient}, first_, gap.offsets.from, gap, 0);
  }
};

TEST_F(GapNoticesTest, Reset_EndsBehindTheGap_ForThatConnectionAndPartition) {
  EXPECT_TRUE(refuse(one_, gap_));
  EXPECT_EQ(notices_.take_reset(other_, first_, 0), std::nullopt);
  EXPECT_EQ(notices_.take_reset(one_, second_, 0), std::nullopt);
  EXPECT_EQ(notices_.take_reset(one_, first_, 0), 20);
  notices_.note_fetch(one_, first_, 20);
  EXPECT_EQ(notices_.take_reset(one_, first_, 0), std::nullopt);
}

TEST_F(GapNoticesTest, Reset_MayComeLate_ButIsSoonOver) {
  EXPECT_TRUE(refuse(one_, gap_));
  EXPECT_TRUE(refuse(other_, gap_));
  EXPECT_EQ(notices_.take_reset(one_, first_, 300 * kSecond), 20);
  EXPECT_EQ(notices_.take_reset(one_, first_, 301 * kSecond), 20);
  EXPECT_EQ(notices_.take_reset(one_, first_, 310 * kSecond), std::nullopt);
  EXPECT_EQ(notices_.take_reset(other_, first_, 3600 * kSecond), std::nullopt);
}

TEST_F(GapNoticesTest, OnlyAnAcceptedGap_IsSkipped_AndOnlyByThoseWhoHaveHeardOfIt) {
  for (const bool is_first_time : {true, false}) {
    EXPECT_TRUE(refuse(one_, gap_));
    EXPECT_EQ(refuse(one_, accepted_), is_first_time);
    notices_.note_fetch(one_, first_, 20);
  }
  EXPECT_TRUE(refuse(other_, accepted_));
}

TEST_F(GapNoticesTest, ConsumerThatResetsBackwards_PassesThatGapFromThenOn) {
  EXPECT_TRUE(refuse(one_, gap_));
  EXPECT_TRUE(refuse(other_, gap_));
  EXPECT_EQ(notices_.answer_lookup(kClient, first_, 3, 0), 3);
  EXPECT_TRUE(refuse(one_, gap_)) << "it has not gone back yet";
  notices_.note_fetch(one_, first_, 3);
  EXPECT_FALSE(refuse(one_, gap_));
  EXPECT_TRUE(refuse(one_, {{50, 60}, true}));
  EXPECT_FALSE(refuse(one_, gap_));
  EXPECT_TRUE(refuse(other_, gap_)) << "it has stayed at the gap";
}

TEST_F(GapNoticesTest, ConsumerThatOnlySeeksBack_HearsOfTheGapAgain) {
  EXPECT_TRUE(refuse(one_, gap_));
  notices_.answer_lookup(kStranger, first_, 3, 0);
  notices_.answer_lookup(kClient, second_, 3, 0);
  notices_.answer_lookup(kClient, first_, 4, 0);
  notices_.note_fetch(one_, first_, 3);
  EXPECT_TRUE(refuse(one_, gap_));
  notices_.note_fetch(one_, first_, 4);
  EXPECT_TRUE(refuse(one_, gap_)) << "that answer was for the reset before";
}

TEST_F(GapNoticesTest, GapAtTheStart_EndsTheResetOfThatClient_OverAnyConnection) {
  EXPECT_EQ(notices_.answer_lookup(kClient, first_, 10, 0), 10);
  EXPECT_TRUE(refuse(one_, gap_));
  EXPECT_EQ(notices_.answer_lookup(kStranger, first_, 10, 0), 10);
  EXPECT_EQ(notices_.answer_lookup(kClient, first_, 10, 0), 20);
  EXPECT_EQ(notices_.answer_lookup(kClient, first_, 10, 3600 * kSecond), 10);
  EXPECT_TRUE(refuse(one_, gap_));
  notices_.note_fetch(one_, first_, 20);
  EXPECT_EQ(notices_.answer_lookup(kClient, first_, 10, 0), 10);
}

TEST_F(GapNoticesTest, ClosedConnections_AreForgotten) {
  const GapNotices::Connection closed = one_;
  EXPECT_TRUE(refuse(closed, gap_));
  one_.reset();
  EXPECT_TRUE(refuse(other_, gap_));
  EXPECT_EQ(notices_.take_reset(closed, first_, 0), std::nullopt);
}

}  // namespace
}  // namespace tributary::archive
