#include "core/quorum/control_records.h"
#include "raft_fixture.h"

namespace tributary::quorum {
namespace {

class RaftVoters : public RaftFixture {
 protected:
  OffsetAndEpoch end() const { return {node_->end_offset(), node_->leader().epoch}; }
  void lead() {
    ASSERT_TRUE(open());
    elect();
    fetch(2, end());
  }

  static wire::AddRaftVoterRequest add_request(int32_t id) {
    wire::AddRaftVoterRequest request;
    request.cluster_id = "cluster";
    request.timeout_ms = 1000;
    request.voter_id = id;
    request.voter_directory_id = voter(id).directory_id;
    request.listeners.push_back({"CONTROLLER", "somewhere", 9093, {}});
    return request;
  }
  static wire::RemoveRaftVoterRequest remove_request(int32_t id) {
    wire::RemoveRaftVoterRequest request;
    request.cluster_id = "cluster";
    request.voter_id = id;
    request.voter_directory_id = voter(id).directory_id;
    return request;
  }
  std::optional<ErrorCode> add(int32_t id) {
    const auto response = ask<wire::AddRaftVoterResponse>(add_request(id));
    return response ? std::optional(response->error_code) : std::nullopt;
  }
  std::optional<ErrorCode> remove(int32_t id) {
    const auto response = ask<wire::RemoveRaftVoterResponse>(remove_request(id));
    return response ? std::optional(response->error_code) : std::nullopt;
  }
  // The node asks the newcomer, which answers like this.
  void answer_newcomer(ErrorCode error) {
    const auto asked = sent();
    ASSERT_EQ(asked.size(), 1u);
    EXPECT_EQ(asked[0].to.host, "somewhere");
    const auto& request = std::get<wire::BeginQuorumEpochRequest>(asked[0].request);
    EXPECT_EQ(request.voter_id, 4);
    EXPECT_EQ(request.topics[0].partitions[0].voter_directory_id, voter(4).directory_id);
    wire::BeginQuorumEpochResponse response;
    auto& begun = response.topics.emplace_back().partitions.emplace_back();
    begun.error_code = error;
    begun.leader_id = 1;
    begun.leader_epoch = raw(node_->leader().epoch);
    ASSERT_TRUE(node_->on_response(asked[0].id, response, now()));
  }
  // Asks the node to add voter 4, which has caught up. The outcome is in `added_`.
  void begin_to_add(bool ack_when_committed = true) {
    sent();  // what it has to tell the voters
    fetch(4, end());
    auto request = add_request(4);
    request.ack_when_committed = ack_when_committed;
    ASSERT_TRUE(node_->on_request(
        request,
        [&](const RaftNode::Response& response) {
          const auto& added = std::get<wire::AddRaftVoterResponse>(response);
          added_ = added.error_code;
          why_ = added.error_message.value_or("");
        },
        now()));
    EXPECT_EQ(added_, std::nullopt);
    EXPECT_EQ(voters(), 3u) << "it may be no controller";
  }
  size_t voters() const { return node_->describe(0).nodes.size(); }

  std::optional<ErrorCode> added_;
  std::string why_;
};

TEST_F(RaftVoters, CaughtUpObserver_IsAddedOnceTheNewMajorityHasTheRecord) {
  lead();
  EXPECT_EQ(add(4), ErrorCode::kRequestTimedOut) << "it never fetched";
  begin_to_add();
  answer_newcomer(ErrorCode::kNone);
  EXPECT_EQ(voters(), 4u) << "it counts as soon as it is appended";
  fetch(2, end());
  EXPECT_EQ(added_, std::nullopt) << "two of four are no majority";
  fetch(4, end());
  EXPECT_EQ(added_, ErrorCode::kNone);
  EXPECT_EQ(add(4), ErrorCode::kDuplicateVoter);
}

TEST_F(RaftVoters, RequestThatDoesNotWait_IsAnsweredWhenTheRecordIsWritten) {
  lead();
  begin_to_add(false);
  answer_newcomer(ErrorCode::kNone);
  EXPECT_EQ(added_, ErrorCode::kNone);
  EXPECT_EQ(voters(), 4u);
}

// A broker without the controller's role fetches the log like an observer that may vote.
TEST_F(RaftVoters, NodeThatIsNoController_IsNotAdded) {
  lead();
  begin_to_add();
  const auto asked = sent();
  ASSERT_EQ(asked.size(), 1u);
  ASSERT_TRUE(node_->on_failure(asked[0].id, RaftNode::Failure::kRefused, now()));
  EXPECT_EQ(added_, ErrorCode::kInvalidRequest);
  EXPECT_EQ(why_,
            "node 4 does not answer as a controller at somewhere:9093; correct the address, or start node 4 "
            "with process.roles=broker,controller");
  EXPECT_EQ(voters(), 3u);
  for (const auto& later : wake()) EXPECT_NE(later.to.host, "somewhere");
}

TEST_F(RaftVoters, AddressOfAnotherController_IsRefused) {
  lead();
  begin_to_add();
  answer_newcomer(ErrorCode::kInvalidVoterKey);
  EXPECT_EQ(added_, ErrorCode::kInvalidRequest);
  EXPECT_EQ(voters(), 3u);
}

TEST_F(RaftVoters, OtherChange_WaitsForTheNewcomer) {
  lead();
  begin_to_add();
  EXPECT_EQ(remove(3), ErrorCode::kRequestTimedOut);
  answer_newcomer(ErrorCode::kNone);
  EXPECT_EQ(voters(), 4u);
}

TEST_F(RaftVoters, NewcomerOfALeaderThatResigns_IsNotAdded) {
  lead();
  begin_to_add();
  ASSERT_TRUE(node_->resign(now()));
  EXPECT_EQ(added_, ErrorCode::kNotLeaderOrFollower);
  EXPECT_EQ(voters(), 3u);
}

TEST_F(RaftVoters, CopyOfALogOfOtherControllers_IsRefused) {
  lead();
  self_ = voter(4);
  knows_quorum_ = false;
  const Status opened = open();
  ASSERT_FALSE(opened);
  EXPECT_EQ(opened.error().code, Errc::kUnsupported);
  EXPECT_NE(opened.error().message.find("1@node-1:9093, 2@node-2:9093, 3@node-3:9093"), std::string::npos);
  seed_ = {"", "node-3", 9093};
  EXPECT_TRUE(open());
}

TEST_F(RaftVoters, LogOfStaticVoters_NamesTheCommandThatRaisesIt) {
  ASSERT_TRUE(fs_.create_directories("/d/__cluster_metadata-0"));
  const wire::BatchOptions at{.base_offset = 0, .leader_epoch = LeaderEpoch{1}, .control = true};
  const auto batch = leader_change_batch(at, 1000, NodeId{2}, {voter(1), voter(2)}, {NodeId{2}}, nullptr);
  ASSERT_TRUE(storage::write_file_atomically(fs_, "/d/__cluster_metadata-0/00000000000000000000.log",
                                             as_text(batch)));
  founders_.clear();
  knows_quorum_ = false;
  const Status opened = open();
  ASSERT_FALSE(opened);
  EXPECT_EQ(opened.error().code, Errc::kUnsupported);
  EXPECT_NE(opened.error().message.find("upgrade --feature kraft.version=1"), std::string::npos);
}

// The bug of the single-server change: two leaders change the voters from the same set, and their majorities
// do not meet. A leader must commit a record of its own epoch first.
TEST_F(RaftVoters, NewLeader_ChangesNothingBeforeItsFirstCommit) {
  ASSERT_TRUE(open());
  elect();
  EXPECT_EQ(remove(3), ErrorCode::kRequestTimedOut);
  EXPECT_EQ(voters(), 3u);
  fetch(2, end());
  EXPECT_EQ(remove(3), std::nullopt);
  EXPECT_EQ(voters(), 2u);
}

TEST_F(RaftVoters, SecondChange_WaitsForTheFirst) {
  lead();
  EXPECT_EQ(remove(3), std::nullopt);
  EXPECT_EQ(remove(2), ErrorCode::kRequestTimedOut);
  fetch(2, end());
  EXPECT_EQ(remove(2), ErrorCode::kNone) << "the only voter that is left commits alone";
}

TEST_F(RaftVoters, UnknownVoterOrDirectory_IsNotRemoved) {
  lead();
  EXPECT_EQ(remove(4), ErrorCode::kVoterNotFound);
  auto request = remove_request(3);
  request.voter_directory_id = voter(4).directory_id;
  EXPECT_EQ(ask<wire::RemoveRaftVoterResponse>(request)->error_code, ErrorCode::kVoterNotFound);
}

TEST_F(RaftVoters, VoterThatTheOthersNeed_IsNotRemoved) {
  lead();
  EXPECT_EQ(remove(2), ErrorCode::kInvalidRequest) << "3 has never fetched";
  EXPECT_EQ(remove(1), ErrorCode::kInvalidRequest) << "2 alone is no majority of 2 and 3";
  fetch(3, end());
  now_ms_ += RaftTimes{}.fetch_timeout_ms + 1;
  fetch(2, end());
  EXPECT_EQ(remove(2), ErrorCode::kInvalidRequest) << "3 has stopped";
  EXPECT_EQ(voters(), 3u);
  EXPECT_EQ(remove(3), std::nullopt) << "the lost one may go";
}

TEST_F(RaftVoters, TimeOfTheLastFetch_IsKeptForVoters) {
  lead();
  fetch(3, end());
  const TimestampMs last = now().wall_ms;
  now_ms_ += 3'600'000;
  fetch(4, end());
  EXPECT_EQ(node_->describe(now().wall_ms).voters.at(2).last_fetch, last);
}

// Without a majority there is no leader that could tell who is missing.
TEST_F(RaftVoters, NodeWithoutALeader_KnowsWhoAnswers) {
  ASSERT_TRUE(open());
  const auto votes = wake_for<wire::VoteRequest>();
  ASSERT_EQ(votes.size(), 2u);
  wire::VoteResponse refusal;
  refusal.topics.emplace_back().partitions.emplace_back().leader_id = -1;
  ASSERT_TRUE(node_->on_response(votes[0].id, refusal, now()));
  const QuorumFacts facts = node_->describe(now().wall_ms);
  EXPECT_EQ(facts.leader.leader, kNoNode);
  ASSERT_EQ(facts.voters.size(), 3u);
  EXPECT_EQ(facts.voters[0].log_end_offset, node_->end_offset());
  EXPECT_EQ(facts.voters[1].last_fetch, now().wall_ms);
  EXPECT_EQ(facts.voters[2].last_fetch, kNoTimestamp);
}

TEST_F(RaftVoters, LeaderThatIsRemoved_ResignsAfterTheCommit) {
  lead();
  fetch(3, end());
  EXPECT_EQ(remove(1), std::nullopt);
  sent();
  EXPECT_EQ(node_->leader().leader, NodeId{1}) << "nobody else may have the record yet";
  fetch(2, end());
  sent();
  EXPECT_EQ(node_->leader().leader, NodeId{1}) << "one of two is no majority";
  fetch(3, end());
  sent();
  EXPECT_EQ(node_->leader().leader, kNoNode);
  EXPECT_FALSE(node_->is_voter());
}

// Only this node's log has the record of its removal, so the others cannot win an election against it.
TEST_F(RaftVoters, NodeWhoseRemovalIsNotCommitted_StillStands) {
  lead();
  fetch(3, end());
  EXPECT_EQ(remove(1), std::nullopt);
  restart_after_power_cut();
  ASSERT_FALSE(node_->is_voter());
  EXPECT_EQ(wake_for<wire::VoteRequest>().size(), 2u);
}

TEST_F(RaftVoters, ChangeOfALeaderThatResigns_IsAnswered) {
  lead();
  ErrorCode answered = ErrorCode::kNone;
  ASSERT_TRUE(node_->on_request(
      remove_request(3),
      [&](const RaftNode::Response& response) {
        answered = std::get<wire::RemoveRaftVoterResponse>(response).error_code;
      },
      now()));
  ASSERT_TRUE(node_->resign(now()));
  EXPECT_EQ(answered, ErrorCode::kNotLeaderOrFollower);
}

TEST_F(RaftVoters, LastOneLeft_StartsAlone) {
  lead();
  EXPECT_EQ(remove(3), std::nullopt);
  fetch(2, end());
  EXPECT_EQ(remove(2), ErrorCode::kNone);
  seed_ = voter(1).endpoints[0];
  const Status opened = open();
  ASSERT_TRUE(opened) << opened.error().message;
  EXPECT_EQ(node_->leader().leader, NodeId{1});
}

TEST_F(RaftVoters, FollowerWithAnotherAddress_TellsTheLeader) {
  ASSERT_TRUE(open());
  begin_epoch(2, 1);
  wire::BatchOptions at;
  at.leader_epoch = LeaderEpoch{1};
  Voter moved = voter(1);
  moved.endpoints[0].port = 1;
  answer_fetch(2, 1, 0, voters_batch(at, 1000, {moved, voter(2), voter(3)}));
  const auto updates = wake_for<wire::UpdateRaftVoterRequest>();
  ASSERT_EQ(updates.size(), 1u);
  EXPECT_EQ(updates[0].to.host, "node-2");
  EXPECT_EQ(std::get<wire::UpdateRaftVoterRequest>(updates[0].request).listeners.at(0).port, 9093);
}

TEST_F(RaftVoters, Leader_TakesTheAddressOfAVoter) {
  lead();
  wire::UpdateRaftVoterRequest request;
  request.cluster_id = "cluster";
  request.current_leader_epoch = 1;
  request.voter_id = 2;
  request.voter_directory_id = voter(2).directory_id;
  request.listeners.push_back({"CONTROLLER", "elsewhere", 1, {}});
  request.kraft_version_feature.max_supported_version = 1;
  EXPECT_EQ(ask<wire::UpdateRaftVoterResponse>(request), std::nullopt);
  fetch(2, end());
  EXPECT_EQ(node_->describe(0).nodes.at(1).endpoints.at(0).host, "elsewhere");
  EXPECT_EQ(ask<wire::UpdateRaftVoterResponse>(request)->error_code, ErrorCode::kNone) << "nothing to change";
}

}  // namespace
}  // namespace tributary::quorum
