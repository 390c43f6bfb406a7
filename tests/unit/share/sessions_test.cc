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

PartitionIds partitions_up_to(int32_t count) {
  PartitionIds all;
  for (int32_t index = 0; index < count; ++index) all.push_back({{}, index});
  return all;
}

TEST_F(SessionsTest, Memory_IsBoundedForAllTogether) {
  Sessions sessions(100, 250 * sizeof(PartitionId));
  for (const char* member : {"a", "b", "b"})
    EXPECT_TRUE(sessions.step({"g", member, 0, &old_, partitions_up_to(100)}));
  EXPECT_EQ(sessions.step({"g", "c", 0, &new_, partitions_up_to(100)}).error().code,
            wire::ErrorCode::kShareSessionLimitReached);
  EXPECT_TRUE(sessions.step({"g", "a", 1, &old_, {}, partitions_up_to(60)}));
  EXPECT_TRUE(sessions.step({"g", "c", 0, &old_, partitions_up_to(100)}));
  sessions.close_all_of(&old_);
  EXPECT_EQ(sessions.bytes(), 0);
}

TEST_F(SessionsTest, UnknownPartitions_CannotUseUpTheMemoryOfOthers) {
  const auto exists = [](const PartitionId& id) { return id.index < 5000; };
  EXPECT_TRUE(sessions_.step({"g", "a", 0, &old_, partitions_up_to(7000), {}, exists}));
  EXPECT_EQ(sessions_.step({"g", "a", 1, &old_, {{{}, 7000}}, {}, exists}).error().code,
            wire::ErrorCode::kShareSessionLimitReached);
}

}  // namespace
}  // namespace tributary::share
