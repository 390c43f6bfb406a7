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
};

TEST_F(GapNoticesTest, Reset_EndsBehindTheGap_ForThatConnectionAndPartition) {
  EXPECT_TRUE(notices_.refuse(one_, first_, gap_, 0));
  EXPECT_EQ(notices_.take_reset(other_, first_, 0), std::nullopt);
  EXPECT_EQ(notices_.take_reset(one_, second_, 0), std::nullopt);
  EXPECT_EQ(notices_.take_reset(one_, first_, 0), 20);
  notices_.note_fetch(one_, first_);
  EXPECT_EQ(notices_.take_reset(one_, first_, 0), std::nullopt);
}

TEST_F(GapNoticesTest, Reset_MayComeLate_ButIsSoonOver) {
  EXPECT_TRUE(notices_.refuse(one_, first_, gap_, 0));
  EXPECT_TRUE(notices_.refuse(other_, first_, gap_, 0));
  EXPECT_EQ(notices_.take_reset(one_, first_, 300 * kSecond), 20);
  EXPECT_EQ(notices_.take_reset(one_, first_, 301 * kSecond), 20);
  EXPECT_EQ(notices_.take_reset(one_, first_, 310 * kSecond), std::nullopt);
  EXPECT_EQ(notices_.take_reset(other_, first_, 3600 * kSecond), std::nullopt);
}

TEST_F(GapNoticesTest, OnlyAnAcceptedGap_IsSkipped_AndOnlyByThoseWhoHaveHeardOfIt) {
  for (const bool is_first_time : {true, false}) {
    EXPECT_TRUE(notices_.refuse(one_, first_, gap_, 0));
    EXPECT_EQ(notices_.refuse(one_, first_, accepted_, 0), is_first_time);
    notices_.note_fetch(one_, first_);
  }
  EXPECT_TRUE(notices_.refuse(other_, first_, accepted_, 0));
}

TEST_F(GapNoticesTest, ClosedConnections_AreForgotten) {
  const GapNotices::Connection closed = one_;
  EXPECT_TRUE(notices_.refuse(closed, first_, gap_, 0));
  one_.reset();
  EXPECT_TRUE(notices_.refuse(other_, first_, gap_, 0));
  EXPECT_EQ(notices_.take_reset(closed, first_, 0), std::nullopt);
}

}  // namespace
}  // namespace tributary::archive
