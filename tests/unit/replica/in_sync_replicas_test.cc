#include "tributary/replica/in_sync_replicas.h"

#include <gtest/gtest.h>

#include <map>

#include "tributary/base/random.h"
#include "unit/replica/partition_support.h"

namespace tributary::replica {
namespace {

using test::kSecond;
using test::kSelf;
using test::kThird;
using wire::ErrorCode;

constexpr int64_t kLag = 30'000;

PartitionRegistration state_of(std::vector<NodeId> isr, int32_t partition_epoch = 5) {
  return {{kSelf, kSecond, kThird}, std::move(isr), LeaderEpoch{4}, partition_epoch};
}

class InSyncReplicasTest : public ::testing::Test {
 protected:
  InSyncReplicas make(std::vector<NodeId> isr, Offset epoch_start = 100) {
    return InSyncReplicas(kSelf, state_of(std::move(isr)), epoch_start, now_, [this](NodeId id) {
      const auto at = active_.find(id);
      return at == active_.end() ? std::nullopt : std::optional(at->second);
    });
  }
  ErrorCode fetch(InSyncReplicas& replicas, NodeId follower, Offset offset, Offset leader_end,
                  int64_t epoch = -1) {
    return replicas.on_fetch({follower, epoch, offset, 0, leader_end}, now_);
  }

  static IsrProposal pending_of(const InSyncReplicas& replicas) {
    return replicas.is_asking() ? replicas.pending() : IsrProposal{};
  }

  int64_t now_ = 1000;
  std::map<NodeId, int64_t> active_{{kSelf, 10}, {kSecond, 20}, {kThird, 30}};
};

TEST_F(InSyncReplicasTest, HighWatermark_IsTheLowestEndOfTheIsr) {
  auto replicas = make({kSelf, kSecond, kThird});
  EXPECT_EQ(replicas.high_watermark(90, 110, 1, now_, kLag), 90) << "nobody has fetched yet";
  fetch(replicas, kSecond, 105, 110);
  EXPECT_EQ(replicas.high_watermark(90, 110, 1, now_, kLag), 90);
  fetch(replicas, kThird, 108, 110);
  EXPECT_EQ(replicas.high_watermark(90, 110, 1, now_, kLag), 105);
  EXPECT_EQ(replicas.high_watermark(107, 110, 1, now_, kLag), 107) << "it never goes back";
  EXPECT_EQ(replicas.high_watermark(90, 104, 1, now_, kLag), 104) << "nor beyond what the leader has synced";
}

TEST_F(InSyncReplicasTest, HighWatermark_UnderMinIsr_StaysWhereItIs) {
  auto replicas = make({kSelf});
  EXPECT_EQ(replicas.high_watermark(90, 110, 2, now_, kLag), 90);
  EXPECT_EQ(replicas.high_watermark(90, 110, 1, now_, kLag), 110);
}

TEST_F(InSyncReplicasTest, MinIsr_AboveTheReplicationFactor_MeansAllReplicas) {
  auto replicas = make({kSelf, kSecond, kThird});
  EXPECT_EQ(replicas.check_before_append(9), ErrorCode::kNone);
  EXPECT_EQ(make({kSelf, kSecond}).check_before_append(9), ErrorCode::kNotEnoughReplicas);
  EXPECT_EQ(make({kSelf, kSecond}).check_committed(3), ErrorCode::kNotEnoughReplicasAfterAppend);
}

TEST_F(InSyncReplicasTest, CaughtUpFollowerThatMayJoin_HoldsTheHighWatermarkBack) {
  auto replicas = make({kSelf});
  fetch(replicas, kSecond, 100, 100, 20);
  EXPECT_EQ(replicas.high_watermark(90, 120, 1, now_, kLag), 100);
  active_.erase(kSecond);
  EXPECT_EQ(replicas.high_watermark(90, 120, 1, now_, kLag), 120) << "fenced, it cannot join";
  active_[kSecond] = 20;
  now_ += kLag + 1;
  EXPECT_EQ(replicas.high_watermark(90, 120, 1, now_, kLag), 120) << "too long behind";
}

// One of its disks may have died: the others go on, and the controllers take it for active.
TEST_F(InSyncReplicasTest, FollowerTakenOutOfTheIsr_HoldsNothingUp) {
  auto replicas = make({kSelf, kSecond, kThird});
  fetch(replicas, kSecond, 100, 100, 20);
  fetch(replicas, kThird, 100, 100, 30);
  replicas.update(state_of({kSelf, kSecond}, 6), now_);
  replicas.on_still_there(kThird, 30, now_);
  fetch(replicas, kSecond, 120, 120, 20);
  EXPECT_EQ(replicas.high_watermark(100, 120, 1, now_, kLag), 120);
  fetch(replicas, kThird, 120, 120, 30);
  EXPECT_EQ(replicas.high_watermark(100, 130, 1, now_, kLag), 120) << "it may join again";
}

TEST_F(InSyncReplicasTest, FollowerStartedAnew_HoldsNothingUpUntilItHasCaughtUp) {
  auto replicas = make({kSelf});
  fetch(replicas, kSecond, 100, 100, 20);
  active_[kSecond] = 21;
  fetch(replicas, kSecond, 40, 120, 21);
  EXPECT_EQ(replicas.high_watermark(100, 120, 1, now_, kLag), 120);
}

TEST_F(InSyncReplicasTest, Expand_OnlyOnceItHasWhatIsCommittedAndTheStartOfTheEpoch) {
  auto replicas = make({kSelf}, 100);
  fetch(replicas, kSecond, 95, 120, 20);
  EXPECT_FALSE(replicas.propose_expand(kSecond, 90, 0)) << "of the epochs before it may have too much";
  fetch(replicas, kSecond, 110, 120, 20);
  EXPECT_FALSE(replicas.propose_expand(kSecond, 111, 0));
  const auto asked = replicas.propose_expand(kSecond, 110, 0);
  ASSERT_TRUE(asked);
  EXPECT_EQ(asked->isr, (std::vector<IsrMember>{{kSelf, 10}, {kSecond, 20}}));
  EXPECT_EQ(asked->leader_epoch, LeaderEpoch{4});
  EXPECT_EQ(asked->partition_epoch, 5);
  EXPECT_FALSE(replicas.propose_expand(kThird, 0, 0)) << "one at a time";
}

TEST_F(InSyncReplicasTest, Expand_OnlyOnceItHasHeardWhatIsDeleted) {
  auto replicas = make({kSelf});
  fetch(replicas, kSecond, 120, 120, 20);  // its log begins at 0
  EXPECT_FALSE(replicas.propose_expand(kSecond, 110, 50)) << "deleted records would be back if it led";
  replicas.on_fetch({kSecond, 20, 120, 50, 120}, now_);
  EXPECT_TRUE(replicas.propose_expand(kSecond, 110, 50));
}

TEST_F(InSyncReplicasTest, Expand_OfOneThatIsFencedOrOfAnotherEpoch_IsNotAskedFor) {
  auto replicas = make({kSelf});
  fetch(replicas, kSecond, 120, 120, 21);
  EXPECT_FALSE(replicas.propose_expand(kSecond, 110, 0)) << "the metadata knows an older process";
  active_[kSecond] = 21;
  active_.erase(kThird);
  fetch(replicas, kThird, 120, 120, 30);
  EXPECT_FALSE(replicas.propose_expand(kThird, 110, 0));
  EXPECT_TRUE(replicas.propose_expand(kSecond, 110, 0));
}

TEST_F(InSyncReplicasTest, ProposalUnderWay_BothIsrsHoldTheHighWatermark) {
  auto replicas = make({kSelf, kSecond});
  fetch(replicas, kSecond, 120, 120, 20);
  fetch(replicas, kThird, 115, 120, 30);
  ASSERT_TRUE(replicas.propose_expand(kThird, 110, 0));
  now_ += kLag + 1;
  EXPECT_EQ(replicas.high_watermark(110, 120, 1, now_, kLag), 115)
      << "the controller may have taken it already";
  EXPECT_EQ(replicas.maximal_size(), 3u);
  EXPECT_FALSE(replicas.on_answer(pending_of(replicas), ErrorCode::kNone,
                                  state_of({kSelf, kSecond, kThird}, 6), now_));
  EXPECT_FALSE(replicas.is_asking());
  EXPECT_EQ(replicas.isr().size(), 3u);
}

TEST_F(InSyncReplicasTest, Shrink_DropsWhoIsBehindForTooLong) {
  auto replicas = make({kSelf, kSecond, kThird});
  now_ += kLag;
  fetch(replicas, kSecond, 110, 120);
  fetch(replicas, kThird, 120, 120);
  EXPECT_FALSE(replicas.propose_shrink(120, now_, kLag)) << "in sync when this leader began";
  now_ += 1;
  const auto asked = replicas.propose_shrink(120, now_, kLag);
  ASSERT_TRUE(asked);
  EXPECT_EQ(asked->isr, (std::vector<IsrMember>{{kSelf, 10}, {kThird, -1}}));
  EXPECT_EQ(replicas.high_watermark(90, 120, 1, now_, kLag), 110)
      << "a member until the controller says otherwise";
  EXPECT_EQ(replicas.check_committed(3), ErrorCode::kNone);
  replicas.on_answer(pending_of(replicas), ErrorCode::kNone, state_of({kSelf, kThird}, 6), now_);
  EXPECT_EQ(replicas.high_watermark(90, 120, 1, now_, kLag), 120);
}

TEST_F(InSyncReplicasTest, FollowerAlwaysAStepBehind_CountsAsCaughtUp) {
  auto replicas = make({kSelf, kSecond});
  Offset end = 200;
  for (int i = 0; i < 20; ++i) {
    now_ += kLag / 4;
    fetch(replicas, kSecond, end, end + 50);  // all that was there when it asked before
    end += 50;
    EXPECT_FALSE(replicas.propose_shrink(end, now_, kLag)) << i;
  }
}

TEST_F(InSyncReplicasTest, Answers_ThatLeaveOpenWhatBecameOfIt_KeepBothIsrs) {
  for (const ErrorCode error : {ErrorCode::kInvalidUpdateVersion, ErrorCode::kFencedLeaderEpoch,
                                ErrorCode::kUnknownTopicId, ErrorCode::kNewLeaderElected}) {
    auto replicas = make({kSelf});
    fetch(replicas, kSecond, 120, 120, 20);
    ASSERT_TRUE(replicas.propose_expand(kSecond, 110, 0));
    EXPECT_FALSE(replicas.on_answer(pending_of(replicas), error, {}, now_));
    EXPECT_TRUE(replicas.is_asking());
    replicas.update(state_of({kSelf, kSecond}, 6), now_);
    EXPECT_FALSE(replicas.is_asking()) << "the metadata log has told";
  }
}

TEST_F(InSyncReplicasTest, Answers_ThatAreNoDecision_AreSentAgain) {
  auto replicas = make({kSelf});
  fetch(replicas, kSecond, 120, 120, 20);
  ASSERT_TRUE(replicas.propose_expand(kSecond, 110, 0));
  EXPECT_TRUE(replicas.on_answer(pending_of(replicas), ErrorCode::kRequestTimedOut, {}, now_));
  EXPECT_TRUE(replicas.on_answer(pending_of(replicas), ErrorCode::kNotController, {}, now_));
  EXPECT_TRUE(replicas.is_asking());
  EXPECT_FALSE(replicas.on_answer(pending_of(replicas), ErrorCode::kIneligibleReplica, {}, now_));
  EXPECT_FALSE(replicas.is_asking());
  EXPECT_EQ(replicas.isr(), std::vector<NodeId>{kSelf});
}

TEST_F(InSyncReplicasTest, AnswerAndMetadataLog_RaceAndTheNewerHolds) {
  auto replicas = make({kSelf});
  fetch(replicas, kSecond, 120, 120, 20);
  ASSERT_TRUE(replicas.propose_expand(kSecond, 110, 0));
  replicas.update(state_of({kSelf, kSecond, kThird}, 8), now_);
  replicas.on_answer(pending_of(replicas), ErrorCode::kNone, state_of({kSelf, kSecond}, 6), now_);
  EXPECT_EQ(replicas.isr().size(), 3u);
  replicas.update(state_of({kSelf}, 7), now_);
  EXPECT_EQ(replicas.isr().size(), 3u);
}

TEST_F(InSyncReplicasTest, FetchOfOneThatIsNoReplicaOrOfADeadProcess_IsRefused) {
  auto replicas = make({kSelf});
  EXPECT_EQ(fetch(replicas, NodeId{9}, 120, 120), ErrorCode::kUnknownLeaderEpoch);
  EXPECT_EQ(fetch(replicas, kSecond, 120, 120, 19), ErrorCode::kNotLeaderOrFollower);
  EXPECT_FALSE(replicas.log_end_of(kSecond));
  EXPECT_EQ(fetch(replicas, kSecond, 110, 120, 21), ErrorCode::kNone);
  EXPECT_EQ(fetch(replicas, kSecond, 120, 120, 20), ErrorCode::kNotLeaderOrFollower)
      << "a newer one has fetched";
  EXPECT_EQ(replicas.log_end_of(kSecond), 110);
}

TEST_F(InSyncReplicasTest, ReplicasChange_KnownFollowersKeepTheirPlace) {
  auto replicas = make({kSelf, kSecond, kThird});
  fetch(replicas, kSecond, 120, 120);
  fetch(replicas, kThird, 120, 120);
  PartitionRegistration moved = state_of({kSelf, kThird}, 6);
  moved.replicas = {kSelf, kThird, NodeId{4}};
  replicas.update(moved, now_);
  EXPECT_EQ(replicas.log_end_of(kThird), 120);
  EXPECT_FALSE(replicas.log_end_of(NodeId{4}));
  EXPECT_EQ(fetch(replicas, kSecond, 120, 120), ErrorCode::kUnknownLeaderEpoch);
}

TEST_F(InSyncReplicasTest, LowWatermark_IsTheLowestStartOfThoseThatRunOrCouldLead) {
  auto replicas = make({kSelf, kSecond});
  replicas.on_fetch({kSecond, 20, 120, 40, 120}, now_);
  replicas.on_fetch({kThird, 30, 120, 30, 120}, now_);
  EXPECT_EQ(replicas.low_watermark(50, 2), 30);
  active_.erase(kThird);
  active_.erase(kSecond);
  EXPECT_EQ(replicas.low_watermark(50, 2), 40);
  EXPECT_EQ(replicas.low_watermark(50, 3), 30);
}

// Whatever comes in whatever order: what the high watermark passes is on every member that the controller can
// have, before or after what is asked.
TEST_F(InSyncReplicasTest, RandomEvents_HighWatermarkNeverPassesAMemberOfEitherIsr) {
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    Random random(seed);
    auto replicas = make({kSelf, kSecond, kThird}, 0);
    std::vector<NodeId> controller_isr = replicas.isr();
    int32_t controller_epoch = 5;
    std::map<NodeId, Offset> ends{{kSecond, 0}, {kThird, 0}};
    Offset leader_end = 0, high_watermark = 0;
    for (int step = 0; step < 300; ++step) {
      now_ += static_cast<int64_t>(random.below(kLag / 2));
      const NodeId follower = random.one_in(2) ? kSecond : kThird;
      switch (random.below(6)) {
        case 0:
          leader_end += static_cast<Offset>(random.below(10));
          break;
        case 1:
          ends[follower] = std::min(leader_end, ends[follower] + static_cast<Offset>(random.below(12)));
          fetch(replicas, follower, ends[follower], leader_end, follower == kSecond ? 20 : 30);
          replicas.propose_expand(follower, high_watermark, 0);
          break;
        case 2:
          replicas.propose_shrink(leader_end, now_, kLag);
          break;
        case 3:  // the controller takes it, and the answer comes or is lost
          if (!replicas.is_asking() || replicas.pending().partition_epoch != controller_epoch) break;
          controller_isr.clear();
          for (const IsrMember& member : replicas.pending().isr) controller_isr.push_back(member.id);
          ++controller_epoch;
          if (random.one_in(2))
            replicas.on_answer(pending_of(replicas), ErrorCode::kNone,
                               state_of(controller_isr, controller_epoch), now_);
          break;
        case 4:
          replicas.update(state_of(controller_isr, controller_epoch), now_);
          break;
        default:
          high_watermark = replicas.high_watermark(high_watermark, leader_end, 1, now_, kLag);
          break;
      }
      for (const NodeId member : controller_isr) {
        if (member != kSelf) ASSERT_GE(ends[member], high_watermark) << "seed " << seed << ", step " << step;
      }
    }
  }
}

}  // namespace
}  // namespace tributary::replica
