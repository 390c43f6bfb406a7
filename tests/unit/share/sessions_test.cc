#include "tributary/share/sessions.h"

#include <gmock/gmock.h>

namespace tributary::share {
namespace {

class SessionsTest : public testing::Test {
 protected:
  wire::ErrorCode step(std::string_view member, int32_t epoch, Sessions::Connection connection) {
    const auto stepped = sessions_.step({"g", member, epoch, connection});
    return stepped ? wire::ErrorCode::kNone : stepped.error().code;
  }

  Sessions sessions_{2};
  const int old_ = 0, new_ = 0;  // stand for connections
};

TEST_F(SessionsTest, Epochs_CountUp) {
  EXPECT_EQ(step("a", 1, &old_), wire::ErrorCode::kShareSessionNotFound);
  EXPECT_EQ(step("a", 0, &old_), wire::ErrorCode::kNone);
  EXPECT_EQ(step("a", 2, &old_), wire::ErrorCode::kInvalidShareSessionEpoch);
  EXPECT_EQ(step("a", 1, &old_), wire::ErrorCode::kNone);
  EXPECT_EQ(step("a", kClosingEpoch, &old_), wire::ErrorCode::kNone);
  EXPECT_EQ(step("a", kClosingEpoch, &old_), wire::ErrorCode::kShareSessionNotFound);
}

TEST_F(SessionsTest, Limit_KeepsOutOnlyNewMembers) {
  step("a", 0, &old_);
  step("b", 0, &old_);
  EXPECT_EQ(step("c", 0, &old_), wire::ErrorCode::kShareSessionLimitReached);
  EXPECT_EQ(step("b", 0, &old_), wire::ErrorCode::kNone);
}

TEST_F(SessionsTest, LateClose_LeavesTheNewSession) {
  const auto first = sessions_.step({"g", "a", 0, &old_, {{{}, 1}, {{}, 2}}});
  const auto second = sessions_.step({"g", "a", 0, &new_, {{{}, 2}, {{}, 3}}});
  EXPECT_TRUE(first->now.session->has_ended);
  EXPECT_EQ(second->replaced->partitions, first->now.partitions);
  EXPECT_NE(second->now.session->holder, first->now.session->holder);
  EXPECT_THAT(sessions_.close_all_of(&old_), testing::IsEmpty());
  EXPECT_EQ(sessions_.step({"g", "a", 1, &new_, {{{}, 4}}, {{{}, 2}}})->now.partitions,
            (PartitionIds{{{}, 3}, {{}, 4}}));
  EXPECT_THAT(sessions_.close_all_of(&new_), testing::SizeIs(1));
}

}  // namespace
}  // namespace tributary::share
