// Six brokers in three racks: a has nodes 1 and 4, b has 2 and 5, c has 3 and 6. The voters are 1, 2 and 3.
#include "controller/join_plan.h"

#include <gtest/gtest.h>

namespace tributary::broker {
namespace {

using Change = JoinPlan::Change;
using Changes = std::vector<Change>;

constexpr int64_t kDelayMs = 600'000;
constexpr int64_t kAliveMs = 10'000;
constexpr int64_t kGoneMs = 3000;
constexpr int64_t kLeaderClock = 1'700'000'000'000;  // when the clock of this node is 0

const JoinPlan::Racks kRacks{{1, "a"}, {2, "b"}, {3, "c"}, {4, "a"}, {5, "b"}, {6, "c"}};

class JoinPlanTest : public testing::Test {
 protected:
  static Uuid directory(int32_t id, uint8_t disk = 0) {
    Uuid made;
    made.bytes.fill(static_cast<uint8_t>(10 * id + disk));
    return made;
  }
  static JoinOptions options(int32_t id, const std::string& rack, int64_t delay_ms = kDelayMs) {
    JoinOptions made;
    made.self.id = NodeId{id};
    made.self.directory_id = directory(id);
    made.rack = rack;
    made.replace_after_ms = delay_ms;
    return made;
  }
  // Node 1 leads. The others have just fetched, unless `fetched_` has another time; -1: never from this
  // leader.
  JoinPlan::Quorum quorum(const std::vector<int32_t>& voters) const {
    JoinPlan::Quorum made;
    made.leader_id = 1;
    made.leader_epoch = epoch_;
    for (const int32_t id : voters) {
      const auto at = fetched_.find(id);
      const int64_t fetched = at == fetched_.end() ? now_ms_ : at->second;
      auto& voter = made.current_voters.emplace_back();
      voter.replica_id = id;
      voter.replica_directory_id = directory(id, id == wiped_ ? 1 : 0);
      voter.last_fetch_timestamp = fetched < 0 ? -1 : kLeaderClock + fetched;
    }
    return made;
  }
  JoinPlan::Step decide(JoinPlan& plan, const std::vector<int32_t>& voters = {1, 2, 3}) const {
    return plan.decide(quorum(voters), kRacks, now_ms_);
  }

  int64_t now_ms_ = 1000;
  int32_t epoch_ = 1;
  int32_t wiped_ = -1;  // this voter's directory is not that of the node with its id
  std::map<int32_t, int64_t> fetched_;
};

TEST_F(JoinPlanTest, WhileAllVotersLive_TheLeaderIsAskedOnceInADelay) {
  JoinPlan plan(options(6, "c"), now_ms_);
  for (int i = 0; i < 3; ++i) {
    const JoinPlan::Step step = decide(plan);
    EXPECT_EQ(step.changes, Changes{});
    EXPECT_EQ(step.again_ms, now_ms_ + kDelayMs);
    now_ms_ = step.again_ms;
  }
}

TEST_F(JoinPlanTest, SeatOfALostVoter_GoesToItsRackFirst) {
  JoinPlan same(options(6, "c"), now_ms_), other(options(5, "b"), now_ms_);
  fetched_[3] = now_ms_;
  now_ms_ += 100;
  EXPECT_EQ(decide(same).again_ms, fetched_[3] + kDelayMs);
  now_ms_ = fetched_[3] + kDelayMs - 1;
  EXPECT_EQ(decide(same).changes, Changes{});
  now_ms_ += 1;
  const JoinPlan::Step step = decide(same);
  EXPECT_EQ(step.changes, (Changes{Change::kAdd, Change::kRemove}));
  EXPECT_EQ(step.old->replica_id, 3);
  EXPECT_EQ(decide(other).changes, Changes{});
  now_ms_ = fetched_[3] + 2 * kDelayMs;
  EXPECT_EQ(decide(other).changes, (Changes{Change::kAdd, Change::kRemove})) << "nobody else has come";
}

TEST_F(JoinPlanTest, SecondClaimant_LeavesTheSeatToTheFirst) {
  JoinPlan plan(options(6, "c"), now_ms_);
  fetched_[3] = now_ms_;
  now_ms_ += kDelayMs;
  EXPECT_EQ(decide(plan, {1, 2, 3, 7}).changes, Changes{});
}

TEST_F(JoinPlanTest, VoterTooMany_IsTheLostOne) {
  JoinPlan plan(options(1, "a"), now_ms_);
  fetched_[3] = now_ms_;
  now_ms_ += kDelayMs;
  const JoinPlan::Step step = decide(plan, {1, 2, 3, 6});
  EXPECT_EQ(step.changes, Changes{Change::kRemove});
  EXPECT_EQ(step.old->replica_id, 3);
  fetched_.clear();
  EXPECT_EQ(decide(plan, {1, 2, 3, 6}).changes, Changes{}) << "an operator wants four";
}

TEST_F(JoinPlanTest, DelayOfZero_MeansNever) {
  JoinPlan plan(options(6, "c", 0), now_ms_), voter(options(1, "a", 0), now_ms_);
  fetched_[3] = now_ms_;
  now_ms_ += 100 * kDelayMs;
  const JoinPlan::Step step = decide(plan);
  EXPECT_EQ(step.changes, Changes{});
  EXPECT_EQ(step.again_ms, INT64_MAX);
  EXPECT_EQ(decide(voter, {1, 2, 3, 6}).changes, Changes{});
}

TEST_F(JoinPlanTest, AfterAnElection_VotersThatHaveNotFetchedYet_AreNotLost) {
  JoinPlan plan(options(6, "c", 1), now_ms_);
  decide(plan);
  for (const int32_t epoch : {2, 3}) {
    now_ms_ += 100 * kDelayMs;
    epoch_ = epoch;
    fetched_[2] = fetched_[3] = -1;
    const JoinPlan::Step step = decide(plan);
    EXPECT_EQ(step.changes, Changes{});
    EXPECT_EQ(step.again_ms, now_ms_ + kAliveMs);
  }
  fetched_.erase(2);
  now_ms_ += kAliveMs;
  const JoinPlan::Step step = decide(plan);
  ASSERT_EQ(step.changes, (Changes{Change::kAdd, Change::kRemove}));
  EXPECT_EQ(step.old->replica_id, 3) << "it has not come back since the election";
}

TEST_F(JoinPlanTest, FreeSeat_IsLeftForAMomentToARackWithoutAVoter) {
  JoinPlan same(options(6, "c"), now_ms_), other(options(5, "b"), now_ms_), unknown(options(7, ""), now_ms_);
  EXPECT_EQ(decide(same, {1, 2}).changes, Changes{Change::kAdd});
  EXPECT_EQ(decide(unknown, {1, 2}).changes, Changes{Change::kAdd});
  const JoinPlan::Step step = decide(other, {1, 2});
  EXPECT_EQ(step.changes, Changes{});
  ASSERT_LT(step.again_ms, now_ms_ + kDelayMs);
  now_ms_ = step.again_ms;
  EXPECT_EQ(decide(other, {1, 2}).changes, Changes{Change::kAdd});
}

// The old process has fetched until just before this one started.
TEST_F(JoinPlanTest, WipedDisk_IsReplaced_AndNotTakenForAnotherNode) {
  fetched_[2] = now_ms_;
  wiped_ = 2;
  now_ms_ += 300;
  JoinPlan plan(options(2, "b"), now_ms_);
  now_ms_ += 500;
  JoinPlan::Step step = decide(plan);
  EXPECT_EQ(step.changes, Changes{});
  EXPECT_EQ(step.note, "");
  now_ms_ = fetched_[2] + kGoneMs;
  step = decide(plan);
  EXPECT_EQ(step.changes, (Changes{Change::kRemove, Change::kAdd}));
  EXPECT_EQ(step.old->replica_directory_id, directory(2, 1));
}

TEST_F(JoinPlanTest, WipedDiskOfTheLeader_IsNotTakenForAnotherNode) {
  JoinPlan plan(options(2, "b"), now_ms_);
  fetched_[2] = -1;
  wiped_ = 2;
  now_ms_ += 500;
  const JoinPlan::Step step = decide(plan);
  EXPECT_EQ(step.note, "");
  EXPECT_EQ(step.changes, Changes{});
  now_ms_ += kGoneMs;
  EXPECT_EQ(decide(plan).changes, (Changes{Change::kRemove, Change::kAdd}));
}

TEST_F(JoinPlanTest, NewDiskAtTheAddressOfAVoter_TakesItsSeatAfterASecond_WhateverItsId) {
  fetched_[2] = now_ms_ - 1;
  wiped_ = 2;
  for (const int32_t id : {2, 7}) {
    JoinPlan plan(options(id, "b"), now_ms_);
    EXPECT_EQ(plan.decide(quorum({1, 2, 3}), kRacks, now_ms_, NodeId{2}).changes, Changes{});
    EXPECT_EQ(plan.unheard_voter(quorum({1, 2, 3})), NodeId{2});
    now_ms_ += 1000;
    const JoinPlan::Step step = plan.decide(quorum({1, 2, 3}), kRacks, now_ms_, NodeId{2});
    ASSERT_EQ(step.changes, (Changes{Change::kRemove, Change::kAdd}));
    EXPECT_EQ(step.old->replica_id, 2);
    fetched_[2] = now_ms_ - 1;
  }
}

TEST_F(JoinPlanTest, NewDisk_RemovesNobody_WhileAnotherVoterIsSilentToo) {
  fetched_[2] = fetched_[3] = now_ms_ - 1;
  wiped_ = 2;
  JoinPlan plan(options(2, "b"), now_ms_);
  now_ms_ += kGoneMs;
  EXPECT_EQ(decide(plan).changes, Changes{});
  fetched_.erase(3);
  EXPECT_EQ(decide(plan).changes, (Changes{Change::kRemove, Change::kAdd}));
}

TEST_F(JoinPlanTest, OtherNodeWithTheSameId_KeepsItsSeatWhileItRestarts) {
  JoinPlan plan(options(2, "b"), now_ms_);
  wiped_ = 2;
  now_ms_ += 500;
  decide(plan);
  fetched_[2] = now_ms_;
  now_ms_ += kDelayMs - 1;
  EXPECT_EQ(decide(plan).changes, Changes{});
  now_ms_ += 1;
  EXPECT_EQ(decide(plan).changes, (Changes{Change::kRemove, Change::kAdd}));
}

TEST_F(JoinPlanTest, OtherNodeWithTheSameId_IsReported) {
  JoinPlan plan(options(2, "b"), now_ms_);
  wiped_ = 2;
  for (int i = 0; i < 3; ++i) {
    now_ms_ += kAliveMs;
    const JoinPlan::Step step = decide(plan);
    EXPECT_EQ(step.changes, Changes{});
    EXPECT_EQ(step.note, "another node with node.id 2 is already a voter");
  }
}

}  // namespace
}  // namespace tributary::broker
