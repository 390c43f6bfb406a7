// Followers that are cut off or have a full disk, and leaders that are cut off.
#include "tributary/replica/standing.h"
#include "unit/replica/partition_support.h"

namespace tributary::replica {
namespace {

using test::Answer;
using test::kSecond;
using test::kSelf;
using test::kThird;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;
using wire::ErrorCode;

class StuckFollowers : public test::PartitionFixture {
 protected:
  void lead(std::vector<NodeId> isr = {kSelf, kSecond, kThird}, int32_t min_isr = 2) {
    storage::LogConfig config;
    config.min_insync_replicas = min_isr;
    open_without_role(config);
    ASSERT_TRUE(partition_->lead({{kSelf, kSecond, kThird}, std::move(isr), LeaderEpoch{4}, 10}));
  }
  void write(uint32_t slot, Acks acks) {
    ASSERT_EQ(append(slot, acks), ErrorCode::kNone);
    ASSERT_TRUE(partition_->flush());
  }
  void fetch(NodeId follower, Offset offset, bool lacks_space = false) {
    partition_->on_follower_fetch({follower, raw(follower) * 10, offset, 0, 0, lacks_space});
  }
  std::vector<NodeId> proposed() const {
    std::vector<NodeId> isr;
    for (const IsrMember& member : environment_.proposals.back().isr) isr.push_back(member.id);
    return isr;
  }
  void agree() {
    partition_->on_isr_answer(environment_.proposals.back(), ErrorCode::kNone,
                              {{}, proposed(), LeaderEpoch{4}, 11});
  }
  bool could(const std::vector<NodeId>& unknown) const {
    return could_take_over(unknown, *partition_->in_sync(), partition_->log().config().min_insync_replicas);
  }
};

TEST_F(StuckFollowers, UnreachableFollower_HoldsWritesUntilTheControllerAgrees) {
  lead();
  fetch(kThird, 0);
  write(0, Acks::kAll);
  fetch(kSecond, 1);
  partition_->drop_unreachable({kThird});
  ASSERT_THAT(environment_.proposals, SizeIs(1));
  EXPECT_THAT(proposed(), ElementsAre(kSelf, kSecond));
  EXPECT_FALSE(environment_.proposals[0].hands_over);
  EXPECT_THAT(answers(), IsEmpty());
  agree();
  EXPECT_THAT(answers(), ElementsAre(Answer{0, ErrorCode::kNone, 0}));
}

TEST_F(StuckFollowers, LeaderThatReachesNoFollower_HandsOverAndAcknowledgesNothingAlone) {
  lead();
  partition_->drop_unreachable({kSecond, kThird});
  ASSERT_THAT(environment_.proposals, SizeIs(1));
  EXPECT_TRUE(environment_.proposals[0].hands_over);
  write(0, Acks::kLeader);
  EXPECT_THAT(answers(), IsEmpty());
}

TEST_F(StuckFollowers, LeaderWithAcknowledgedRecordsOfItsOwn_DoesNotHandOver) {
  lead();
  write(0, Acks::kLeader);
  partition_->drop_unreachable({kSecond, kThird});
  ASSERT_THAT(environment_.proposals, SizeIs(1));
  EXPECT_FALSE(environment_.proposals[0].hands_over);
}

TEST_F(StuckFollowers, LeaderWhoseFollowersAreTooFew_DoesNotHandOver) {
  lead({kSelf, kSecond});
  partition_->drop_unreachable({kSecond});
  ASSERT_THAT(environment_.proposals, SizeIs(1));
  EXPECT_FALSE(environment_.proposals[0].hands_over);
}

TEST_F(StuckFollowers, FollowerWithoutSpace_LeavesAtOnceUnlessItIsNeeded) {
  lead();
  write(0, Acks::kAll);
  fetch(kThird, 0, true);
  ASSERT_THAT(environment_.proposals, SizeIs(1));
  EXPECT_THAT(proposed(), ElementsAre(kSelf, kSecond));
  agree();
  fetch(kThird, 0, true);
  fetch(kSecond, 0, true);
  EXPECT_THAT(environment_.proposals, SizeIs(1)) << "neither does the one return, nor the other leave";
  fetch(kSecond, 1);
  EXPECT_THAT(answers(), ElementsAre(Answer{0, ErrorCode::kNone, 0}));
}

TEST_F(StuckFollowers, FollowerWithoutSpace_SaysSoAndStillDeletes) {
  open_without_role();
  ASSERT_TRUE(partition_->follow(kSecond, {{kSelf, kSecond}, {kSelf, kSecond}, LeaderEpoch{5}, 1}));
  const auto take = [&](Offset base, Offset log_start) {
    const auto batch = storage::test::make_batch({}, base, LeaderEpoch{5});
    wire::FetchResponse::PartitionData answer;
    answer.records = ByteView(batch);
    answer.high_watermark = base;
    answer.log_start_offset = log_start;
    return partition_->follower()->on_answer(answer).kind;
  };
  ASSERT_EQ(take(0, 0), FetchAction::Kind::kFetch);
  fs_.limit_space(fs_.used_space());
  EXPECT_EQ(take(1, 1), FetchAction::Kind::kBackOff);
  EXPECT_TRUE(partition_->follower()->position().lacks_space);
  EXPECT_EQ(partition_->log().start_offset(), 1);
  fs_.limit_space(UINT64_MAX);
  EXPECT_EQ(take(1, 1), FetchAction::Kind::kFetch);
  EXPECT_FALSE(partition_->follower()->position().lacks_space);
}

TEST_F(StuckFollowers, TakingOver_NeedsEnoughReplicasToCommit) {
  lead();
  EXPECT_FALSE(could({kSecond, NodeId{7}}));
  EXPECT_TRUE(could({kSecond, kThird}));
}

TEST_F(StuckFollowers, TakingOver_NeedsAReplicaThatMayLead) {
  lead({kSelf, kSecond}, 1);
  EXPECT_FALSE(could({kThird}));
  EXPECT_TRUE(could({kSecond}));
}

TEST_F(StuckFollowers, TakingOver_BelowMinIsr_IsOpenToEligibleReplicas) {
  lead({kSelf});
  EXPECT_TRUE(could({kSecond, kThird}));
}

}  // namespace
}  // namespace tributary::replica
