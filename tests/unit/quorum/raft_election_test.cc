#include "raft_fixture.h"

namespace tributary::quorum {
namespace {

class RaftElection : public RaftFixture {
 protected:
  int64_t before_ms_ = 0;
};

const OffsetAndEpoch kEmpty{0, LeaderEpoch{0}};

TEST_F(RaftElection, PreVoteThenVote_MakeALeader) {
  ASSERT_TRUE(open());
  const auto pre_votes = wake_for<wire::VoteRequest>();
  ASSERT_EQ(pre_votes.size(), 2u);
  EXPECT_EQ(pre_votes[0].to.host, "node-2");
  const auto& asked = std::get<wire::VoteRequest>(pre_votes[0].request).topics[0].partitions[0];
  EXPECT_TRUE(asked.pre_vote);
  EXPECT_EQ(asked.replica_epoch, 0);
  grant(pre_votes[0]);
  const auto votes = sent();
  ASSERT_EQ(votes.size(), 2u);
  EXPECT_FALSE(std::get<wire::VoteRequest>(votes[1].request).topics[0].partitions[0].pre_vote);
  grant(votes[1]);
  EXPECT_EQ(node_->leader().leader, NodeId{1});
  EXPECT_EQ(node_->leader().epoch, LeaderEpoch{1});
  EXPECT_EQ(leader_.leader, kNoNode) << "announced before its first record is committed";
  const auto begun = sent();
  ASSERT_EQ(begun.size(), 2u);
  EXPECT_TRUE(std::holds_alternative<wire::BeginQuorumEpochRequest>(begun[0].request));
  fetch(2, {node_->end_offset(), LeaderEpoch{1}});
  EXPECT_EQ(leader_.leader, NodeId{1});
}

TEST_F(RaftElection, VoteBeforeAPowerCut_IsRemembered) {
  ASSERT_TRUE(open());
  EXPECT_TRUE(gets_vote(2, 5, kEmpty));
  restart_after_power_cut();
  EXPECT_FALSE(gets_vote(3, 5, kEmpty));
  EXPECT_TRUE(gets_vote(2, 5, kEmpty)) << "the answer may have been lost";
  EXPECT_TRUE(gets_vote(3, 6, kEmpty));
}

TEST_F(RaftElection, VoteThatCannotBeStored_IsNotGiven) {
  ASSERT_TRUE(open());
  fs_.fail_operations(fs_.operations(), 1, Errc::kNoSpace);
  wire::VoteRequest request;
  auto& asked = request.topics.emplace_back().partitions.emplace_back();
  asked.replica_epoch = 5;
  asked.replica_id = 2;
  EXPECT_EQ(ask<wire::VoteResponse>(request), std::nullopt);
  EXPECT_FALSE(node_->take_fault().empty());
  EXPECT_TRUE(gets_vote(3, 5, kEmpty));
}

TEST_F(RaftElection, ShorterLog_GetsNoVote) {
  ASSERT_TRUE(open());
  begin_epoch(2, 1);
  answer_fetch(2, 1, 0, batch(0, 1, {"a", "b"}));
  EXPECT_FALSE(gets_vote(3, 2, {1, LeaderEpoch{1}}));
  EXPECT_FALSE(gets_vote(3, 3, {9, LeaderEpoch{0}}));
  EXPECT_TRUE(gets_vote(3, 4, {2, LeaderEpoch{1}}));
}

TEST_F(RaftElection, NodeThatComesBack_DoesNotDisturbTheLeader) {
  ASSERT_TRUE(open());
  begin_epoch(2, 1);
  answer_fetch(2, 1, 0, {});
  EXPECT_FALSE(gets_pre_vote(3, 1, {100, LeaderEpoch{1}}));
  EXPECT_EQ(node_->leader().leader, NodeId{2});
  // Without a word from the leader for a while, it has a chance.
  wake_for<wire::VoteRequest>();
  EXPECT_TRUE(gets_pre_vote(3, 1, {100, LeaderEpoch{1}}));
}

// A leader that the others cannot reach any more lets brokers serve as long as a majority has fetched lately.
TEST_F(RaftElection, RestartedFollower_DoesNotGiveItsLeaderUpAtOnce) {
  ASSERT_TRUE(open());
  begin_epoch(2, 1);
  answer_fetch(2, 1, 0, {});
  EXPECT_FALSE(gets_pre_vote(3, 1, kEmpty));
  ASSERT_TRUE(open());
  EXPECT_FALSE(gets_pre_vote(3, 1, kEmpty));
  const auto fetches = wake_for<wire::FetchRequest>();
  ASSERT_TRUE(node_->on_failure(fetches.front().id, RaftNode::Failure::kRefused, now()));
  EXPECT_TRUE(gets_pre_vote(3, 1, kEmpty)) << "nothing listens at the leader's address";
}

TEST_F(RaftElection, LeaderThatMoved_IsFollowedWhereVotersSayItIs) {
  ASSERT_TRUE(open());
  begin_epoch(2, 1);
  for (const auto& vote : wake_for<wire::VoteRequest>()) {
    wire::VoteResponse refusal;
    refusal.topics.emplace_back().partitions.push_back({0, ErrorCode::kNone, 2, 1, false, {}});
    refusal.node_endpoints.push_back({2, "moved", 9093, {}});
    ASSERT_TRUE(node_->on_response(vote.id, refusal, now()));
  }
  const auto fetches = sent();
  ASSERT_EQ(fetches.size(), 1u);
  EXPECT_EQ(fetches[0].to.host, "moved");
}

TEST_F(RaftElection, Leader_RefusesPreVotes) {
  ASSERT_TRUE(open());
  elect();
  EXPECT_FALSE(gets_pre_vote(3, 1, {100, LeaderEpoch{1}}));
  EXPECT_EQ(node_->leader().leader, NodeId{1});
}

TEST_F(RaftElection, LeaderWithoutAMajority_Resigns) {
  ASSERT_TRUE(open());
  elect();
  const auto ended = wake_for<wire::EndQuorumEpochRequest>();
  ASSERT_EQ(ended.size(), 2u);
  EXPECT_GE(now_ms_, 3000);
  EXPECT_EQ(append("late").error().code, Errc::kBusy);
}

TEST_F(RaftElection, LeaderThatAVoterFetchesFrom_Stays) {
  ASSERT_TRUE(open());
  elect();
  for (int turn = 0; turn < 10; ++turn) {
    now_ms_ += 2000;
    fetch(3, {node_->end_offset(), LeaderEpoch{1}});
    sent();
  }
  EXPECT_EQ(node_->leader().leader, NodeId{1});
}

TEST_F(RaftElection, RestartedLeader_EndsItsEpochAndDoesNotGoOn) {
  ASSERT_TRUE(open());
  elect();
  restart_after_power_cut();
  EXPECT_EQ(node_->leader().leader, kNoNode);
  EXPECT_EQ(sent().size(), 2u);
  EXPECT_FALSE(gets_vote(2, 1, {100, LeaderEpoch{0}})) << "the epoch had a leader";
  elect();
  EXPECT_EQ(node_->leader().epoch, LeaderEpoch{2});
}

TEST_F(RaftElection, FirstSuccessor_StandsAtOnce) {
  ASSERT_TRUE(open());
  begin_epoch(2, 1);
  answer_fetch(2, 1, 0, {});
  wire::EndQuorumEpochRequest request;
  auto& ended = request.topics.emplace_back().partitions.emplace_back();
  ended.leader_id = 2;
  ended.leader_epoch = 1;
  ended.preferred_candidates.push_back({1, voter(1).directory_id, {}});
  const int64_t before = now_ms_;
  ask<wire::EndQuorumEpochResponse>(request);
  EXPECT_EQ(wake_for<wire::VoteRequest>().size(), 2u);
  EXPECT_EQ(now_ms_, before);
}

// Two voters that see their leader end stand at the same moment, and each has its own vote.
TEST_F(RaftElection, SplitVote_IsRepeatedSoon) {
  ASSERT_TRUE(open());
  grant(wake_for<wire::VoteRequest>().front());
  const int64_t before = now_ms_;
  const auto votes = sent();
  ASSERT_EQ(votes.size(), 2u);
  wire::VoteResponse refusal;
  refusal.topics.emplace_back().partitions.push_back({0, ErrorCode::kNone, -1, 1, false, {}});
  ASSERT_TRUE(node_->on_response(votes[0].id, refusal, now()));
  ASSERT_TRUE(node_->on_failure(votes[1].id, RaftNode::Failure::kRefused, now()));
  EXPECT_EQ(wake_for<wire::VoteRequest>().size(), 2u);
  EXPECT_LT(now_ms_ - before, 100);
}

// The third voter is the old leader, which hangs or is cut off.
TEST_F(RaftElection, RefusalAndSilence_AreNotWaitedOut) {
  ASSERT_TRUE(open());
  const auto votes = wake_for<wire::VoteRequest>();
  const int64_t before = now_ms_;
  wire::VoteResponse refusal;
  refusal.topics.emplace_back().partitions.push_back({0, ErrorCode::kNone, -1, 0, false, {}});
  ASSERT_TRUE(node_->on_response(votes[0].id, refusal, now()));
  EXPECT_EQ(wake_for<wire::VoteRequest>().size(), 2u);
  EXPECT_LT(now_ms_ - before, 200);
}

// Without a majority, it must not keep the others busy.
TEST_F(RaftElection, LostElections_AreRepeatedLessOften) {
  ASSERT_TRUE(open());
  int64_t last = 0;
  for (int turn = 0; turn < 12; ++turn) {
    const auto votes = wake_for<wire::VoteRequest>();
    last = now_ms_ - std::exchange(before_ms_, now_ms_);
    for (const auto& vote : votes)
      ASSERT_TRUE(node_->on_failure(vote.id, RaftNode::Failure::kRefused, now()));
  }
  EXPECT_GE(last, 500);
}

TEST_F(RaftElection, VoterThatMoved_IsFoundThroughTheSeeds) {
  ASSERT_TRUE(open());
  std::vector<std::string> asked;
  for (int turn = 0; turn < 3; ++turn) {
    const auto votes = wake_for<wire::VoteRequest>();
    ASSERT_FALSE(votes.empty());
    for (const auto& vote : votes) {
      asked.push_back(vote.to.host);
      ASSERT_TRUE(node_->on_failure(vote.id, RaftNode::Failure::kSilent, now()));
    }
  }
  EXPECT_NE(std::ranges::find(asked, "seed"), asked.end());
}

// The seed may be the leader that has just fallen silent. Then the election would take a timeout longer.
TEST_F(RaftElection, VoterThatWasSilentUnderAnEarlierLeader_IsAskedAtItsOwnAddress) {
  ASSERT_TRUE(open());
  for (const auto& vote : wake_for<wire::VoteRequest>())
    ASSERT_TRUE(node_->on_failure(vote.id, RaftNode::Failure::kSilent, now()));
  begin_epoch(2, 1);
  answer_fetch(2, 1, 0, {});
  const auto votes = wake_for<wire::VoteRequest>();
  ASSERT_EQ(votes.size(), 2u);
  for (const auto& vote : votes) EXPECT_NE(vote.to.host, "seed");
}

TEST_F(RaftElection, VoterWhoseAddressAnotherClusterHas_IsFoundThroughTheSeeds) {
  ASSERT_TRUE(open());
  wire::VoteResponse refusal;
  refusal.error_code = ErrorCode::kInconsistentClusterId;
  std::vector<std::string> asked;
  for (int turn = 0; turn < 3; ++turn) {
    for (const auto& vote : wake_for<wire::VoteRequest>()) {
      asked.push_back(vote.to.host);
      ASSERT_TRUE(node_->on_response(vote.id, refusal, now()));
    }
  }
  EXPECT_NE(std::ranges::find(asked, "seed"), asked.end());
}

TEST_F(RaftElection, VoteOfAnotherClusterOrForAnotherVoter_IsRefused) {
  ASSERT_TRUE(open());
  wire::VoteRequest request;
  request.cluster_id = "other";
  EXPECT_EQ(ask<wire::VoteResponse>(request)->error_code, ErrorCode::kInconsistentClusterId);
  request.cluster_id = "cluster";
  EXPECT_EQ(ask<wire::VoteResponse>(request)->topics.at(0).partitions.at(0).error_code,
            ErrorCode::kInvalidRequest);
  auto& asked = request.topics.emplace_back().partitions.emplace_back();
  asked.replica_epoch = 1;
  asked.replica_id = 2;
  request.voter_id = 1;  // but with another directory
  EXPECT_EQ(ask<wire::VoteResponse>(request)->topics.at(0).partitions.at(0).error_code,
            ErrorCode::kInvalidVoterKey);
}

}  // namespace
}  // namespace tributary::quorum
