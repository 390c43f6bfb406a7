#include "core/quorum/control_records.h"
#include "core/quorum/snapshot_writer.h"
#include "raft_fixture.h"

namespace tributary::quorum {
namespace {

class RaftLog : public RaftFixture {
 protected:
  OffsetAndEpoch end(int32_t epoch) const { return {node_->end_offset(), LeaderEpoch{epoch}}; }

  Status write_snapshot(OffsetAndEpoch at) {
    return node_->write_snapshot(at, 1000, 1000, [](const auto& take) { return take(as_bytes("state")); });
  }
  wire::FetchSnapshotResponse::PartitionSnapshot fetch_snapshot(OffsetAndEpoch id, int64_t position) {
    wire::FetchSnapshotRequest request;
    request.replica_id = 2;
    request.max_bytes = 100;
    auto& asked = request.topics.emplace_back().partitions.emplace_back();
    asked.current_leader_epoch = raw(node_->leader().epoch);
    asked.snapshot_id = {id.offset, raw(id.epoch), {}};
    asked.position = position;
    asked.replica_directory_id = voter(2).directory_id;
    return ask<wire::FetchSnapshotResponse>(request)->topics[0].partitions[0];
  }
};

TEST_F(RaftLog, Record_IsCommittedOnceAMajorityHasIt) {
  ASSERT_TRUE(open());
  elect();
  ASSERT_TRUE(append("a"));
  EXPECT_TRUE(applied_.empty());
  fetch(2, end(1));
  EXPECT_EQ(applied_, std::vector<std::string>{"a"});
}

// Raft, figure 8: a majority has the record of epoch 1, but another leader could still replace it.
TEST_F(RaftLog, RecordOfAnOlderEpoch_IsNotCommittedByCounting) {
  ASSERT_TRUE(open());
  begin_epoch(2, 1);
  answer_fetch(2, 1, 0, batch(0, 1, {"old"}));
  elect();
  ASSERT_EQ(node_->leader().epoch, LeaderEpoch{2});
  fetch(3, {1, LeaderEpoch{1}});
  EXPECT_EQ(node_->high_watermark(), 0);
  EXPECT_TRUE(applied_.empty());
  fetch(3, end(2));
  EXPECT_EQ(applied_, std::vector<std::string>{"old"});
}

TEST_F(RaftLog, SeedOfAnotherCluster_IsNamed) {
  ASSERT_TRUE(open());
  const auto fetches = wake_for<wire::FetchRequest>();
  ASSERT_EQ(fetches.size(), 1u);
  wire::FetchResponse response;
  response.error_code = ErrorCode::kInconsistentClusterId;
  ASSERT_TRUE(node_->on_response(fetches[0].id, response, now()));
  const std::string fault = node_->take_fault();
  EXPECT_NE(fault.find("the controller at seed:1 belongs to another cluster"), std::string::npos) << fault;
  EXPECT_NE(fault.find("this node belongs to cluster cluster."), std::string::npos) << fault;
}

// Where a restarted leader has no snapshot, it knows of nothing committed. A follower that took that for the
// truth would believe that the cluster is empty.
TEST_F(RaftLog, LeaderWithoutACommit_TellsNoHighWatermark) {
  ASSERT_TRUE(open());
  elect();
  EXPECT_EQ(fetch(2, {})->high_watermark, -1);
  fetch(2, end(1));
  EXPECT_EQ(fetch(3, {})->high_watermark, node_->end_offset());
}

TEST_F(RaftLog, Leader_IsSureAsLongAsAMajorityHearsFromIt) {
  ASSERT_TRUE(open());
  elect();
  EXPECT_FALSE(node_->is_surely_leader(now()));
  fetch(2, {});
  EXPECT_FALSE(node_->is_surely_leader(now())) << "the response may be lost";
  const Moment answered = now();
  now_ms_ += 400;
  fetch(2, end(1));
  EXPECT_TRUE(node_->is_surely_leader(now()));
  EXPECT_TRUE(node_->is_surely_leader({answered.monotonic_ms + 1999, 0}));
  EXPECT_FALSE(node_->is_surely_leader({answered.monotonic_ms + 2000, 0}));
}

TEST_F(RaftLog, Follower_IsCaughtUpOnceItHasAllThatTheLeaderCommitted) {
  ASSERT_TRUE(open());
  begin_epoch(2, 1);
  EXPECT_FALSE(node_->caught_up());
  answer_fetch(2, 1, -1, batch(0, 1, {"a", "b"}));
  EXPECT_FALSE(node_->caught_up());
  answer_fetch(2, 1, 3, {});
  EXPECT_FALSE(node_->caught_up()) << "one record is missing";
  answer_fetch(2, 1, 3, batch(2, 1, {"c"}));
  EXPECT_TRUE(node_->caught_up());
  begin_epoch(3, 2);
  EXPECT_FALSE(node_->caught_up());
  answer_fetch(3, 2, -1, {}, {3, LeaderEpoch{1}});
  EXPECT_FALSE(node_->caught_up()) << "only the leader before has said how much is committed";
}

wire::FetchRequest observer_fetch(Offset end, Offset committed) {
  wire::FetchRequest request;
  request.replica_state.replica_id = 9;
  request.max_wait_ms = 500;
  auto& topic = request.topics.emplace_back();
  topic.topic_id = kMetadataTopicId;
  auto& partition = topic.partitions.emplace_back();
  partition.current_leader_epoch = 1;
  partition.fetch_offset = end;
  partition.last_fetched_epoch = 1;
  partition.partition_max_bytes = 1000;
  partition.high_watermark = committed;
  return request;
}

TEST_F(RaftLog, WaitingFetch_IsAnsweredByARecordAndByACommit) {
  ASSERT_TRUE(open());
  elect();
  fetch(2, end(1));
  const Offset committed = node_->high_watermark();
  EXPECT_EQ(fetch(3, end(1), committed), std::nullopt);
  bool answered = false;
  wire::FetchRequest request = observer_fetch(node_->end_offset(), committed);
  auto& partition = request.topics[0].partitions[0];
  Offset told = -1;
  const auto note = [&](const RaftNode::Response& response) {
    answered = true;
    told = std::get<wire::FetchResponse>(response).responses[0].partitions[0].high_watermark;
  };
  ASSERT_TRUE(node_->on_request(request, note, now()));
  EXPECT_FALSE(answered);
  ASSERT_TRUE(append("a"));
  EXPECT_TRUE(answered);
  EXPECT_EQ(told, committed);
  answered = false;
  partition.fetch_offset = node_->end_offset();
  ASSERT_TRUE(node_->on_request(request, note, now()));
  EXPECT_FALSE(answered);
  fetch(2, end(1), committed);
  EXPECT_TRUE(answered) << "the high watermark moved";
  EXPECT_EQ(told, node_->end_offset());
}

TEST_F(RaftLog, FetchThatHasNearlyWaitedLongEnough_IsAnsweredIfTheLeaderIsAwake) {
  ASSERT_TRUE(open());
  elect();
  fetch(2, end(1));
  bool answered = false;
  ASSERT_TRUE(node_->on_request(
      observer_fetch(node_->end_offset(), node_->high_watermark()),
      [&](const RaftNode::Response&) { answered = true; }, now()));
  const int64_t asked_ms = now_ms_;
  now_ms_ = asked_ms + 300;
  ASSERT_TRUE(node_->tick(now()));
  EXPECT_FALSE(answered);
  now_ms_ = asked_ms + 400;
  ASSERT_TRUE(node_->tick(now()));
  EXPECT_TRUE(answered);
}

TEST_F(RaftLog, FetchOfAnotherEpoch_IsToldTheLeader) {
  ASSERT_TRUE(open());
  EXPECT_EQ(fetch(2, {0, LeaderEpoch{0}})->error_code, ErrorCode::kNotLeaderOrFollower);
  elect();
  wire::FetchRequest request;
  auto& topic = request.topics.emplace_back();
  topic.topic_id = kMetadataTopicId;
  auto& partition = topic.partitions.emplace_back();
  partition.current_leader_epoch = 0;
  partition.last_fetched_epoch = 0;
  auto response = ask<wire::FetchResponse>(request);
  EXPECT_EQ(response->responses[0].partitions[0].error_code, ErrorCode::kFencedLeaderEpoch);
  EXPECT_EQ(response->responses[0].partitions[0].current_leader.leader_id, 1);
  EXPECT_EQ(response->node_endpoints.at(0).host, "node-1");
  partition.current_leader_epoch = 2;
  response = ask<wire::FetchResponse>(request);
  EXPECT_EQ(response->responses[0].partitions[0].error_code, ErrorCode::kUnknownLeaderEpoch);
}

TEST_F(RaftLog, DivergingFollower_IsToldWhereToCut) {
  ASSERT_TRUE(open());
  begin_epoch(2, 1);
  answer_fetch(2, 1, 0, batch(0, 1, {"a", "b"}));
  elect();
  const auto answer = fetch(3, {7, LeaderEpoch{1}});
  EXPECT_EQ(answer->diverging_epoch.end_offset, 2);
  EXPECT_EQ(answer->diverging_epoch.epoch, 1);
}

TEST_F(RaftLog, Follower_CutsWhatTheLeaderLacks_AndItsVotersWithIt) {
  ASSERT_TRUE(open());
  begin_epoch(2, 1);
  answer_fetch(2, 1, 0, batch(0, 1, {"a", "b"}));
  wire::BatchOptions at;
  at.base_offset = 2;
  at.leader_epoch = LeaderEpoch{1};
  answer_fetch(2, 1, 0, voters_batch(at, 1000, {voter(2), voter(3)}));
  EXPECT_FALSE(node_->is_voter()) << "a voter set holds before it is committed";
  begin_epoch(3, 2);
  answer_fetch(3, 2, 0, {}, {1, LeaderEpoch{1}});
  EXPECT_EQ(node_->end_offset(), 0) << "the batch spans the offset";
  EXPECT_TRUE(node_->is_voter());
}

TEST_F(RaftLog, CutBelowWhatIsCommitted_IsFinal) {
  ASSERT_TRUE(open());
  begin_epoch(2, 1);
  answer_fetch(2, 1, 1, batch(0, 1, {"a"}));
  begin_epoch(3, 2);
  const auto fetches = wake_for<wire::FetchRequest>();
  wire::FetchResponse response;
  auto& partition = response.responses.emplace_back().partitions.emplace_back();
  partition.current_leader = {3, 2, {}};
  partition.diverging_epoch = {0, 0, {}};
  const Status outcome = node_->on_response(fetches.at(0).id, response, now());
  ASSERT_FALSE(outcome);
  EXPECT_EQ(outcome.error().code, Errc::kCorruption);
  EXPECT_FALSE(node_->tick(now()));
  EXPECT_EQ(node_->next(now()), std::nullopt);
}

TEST_F(RaftLog, AnswerOfAnEarlierLeader_IsIgnored) {
  ASSERT_TRUE(open());
  begin_epoch(2, 1);
  const auto fetches = wake_for<wire::FetchRequest>();
  begin_epoch(3, 2);
  wire::FetchResponse response;
  auto& partition = response.responses.emplace_back().partitions.emplace_back();
  const auto records = batch(0, 1, {"stale"});
  partition.current_leader = {2, 1, {}};
  partition.high_watermark = 1;
  partition.records = ByteView(records);
  ASSERT_TRUE(node_->on_response(fetches.at(0).id, response, now()));
  EXPECT_EQ(node_->end_offset(), 0);
  EXPECT_EQ(node_->leader().leader, NodeId{3});
}

TEST_F(RaftLog, WhatAFetchSaid_SurvivesAPowerCut) {
  ASSERT_TRUE(open());
  begin_epoch(2, 1);
  answer_fetch(2, 1, 0, batch(0, 1, {"a", "b"}));
  const auto fetches = wake_for<wire::FetchRequest>();
  EXPECT_EQ(std::get<wire::FetchRequest>(fetches.at(0).request).topics[0].partitions[0].fetch_offset, 2);
  restart_after_power_cut();
  EXPECT_EQ(node_->end_offset(), 2);
  EXPECT_EQ(node_->leader().epoch, LeaderEpoch{1});
}

TEST_F(RaftLog, LeaderWithAFullDisk_HandsOver) {
  ASSERT_TRUE(open());
  elect();
  fetch(2, end(1));
  sent();
  fs_.fail_operations(fs_.operations(), 1, Errc::kNoSpace);
  EXPECT_EQ(append("a").error().code, Errc::kNoSpace);
  const auto ended = sent();
  ASSERT_EQ(ended.size(), 2u);
  const auto& request = std::get<wire::EndQuorumEpochRequest>(ended[0].request);
  EXPECT_EQ(request.topics[0].partitions[0].preferred_candidates.at(0).candidate_id, 2);
}

TEST_F(RaftLog, FailedSync_IsFinal) {
  ASSERT_TRUE(open());
  elect();
  fs_.fail_operations(fs_.operations() + 1, 1, Errc::kIo);
  EXPECT_EQ(append("a").error().code, Errc::kIo);
  EXPECT_FALSE(node_->tick(now()));
  EXPECT_EQ(append("b").error().code, Errc::kIo);
}

// ---- snapshots

TEST_F(RaftLog, NewFollower_GetsTheSnapshotInChunks) {
  ASSERT_TRUE(open());
  elect();
  ASSERT_TRUE(append("a"));
  const OffsetAndEpoch at = end(1);
  EXPECT_EQ(write_snapshot(at).error().code, Errc::kInvalidArgument) << "not committed yet";
  fetch(2, at);
  ASSERT_TRUE(write_snapshot(at));
  const auto offered = fetch(3, {0, LeaderEpoch{0}});
  EXPECT_EQ(offered->snapshot_id.end_offset, at.offset);
  int64_t position = 0;
  int chunks = 0;
  while (true) {
    const auto chunk = fetch_snapshot(at, position);
    ASSERT_EQ(chunk.error_code, ErrorCode::kNone);
    EXPECT_LE(chunk.unaligned_records->size(), 100u);
    position += static_cast<int64_t>(chunk.unaligned_records->size());
    ++chunks;
    if (position == chunk.size) break;
  }
  EXPECT_GT(chunks, 2);
  EXPECT_EQ(fetch_snapshot(at, position).error_code, ErrorCode::kPositionOutOfRange);
  EXPECT_EQ(fetch_snapshot({1, LeaderEpoch{1}}, 0).error_code, ErrorCode::kSnapshotNotFound);
}

// The power fails at each step between the last chunk and the new log.
TEST_F(RaftLog, SnapshotInPlaceOfADivergingLog_SurvivesAPowerCutAtAnyStep) {
  const OffsetAndEpoch id{40, LeaderEpoch{3}};
  storage::MemoryFileSystem other;
  ASSERT_TRUE(other.create_directories("/s"));
  const VoterSet voters{1, std::vector<Voter>{voter(1), voter(2), voter(3)}};
  ASSERT_TRUE(write_snapshot_file(other, "/s", {id, 900, 950, voters},
                                  [](const auto& take) { return take(as_bytes("state")); }));
  const std::string bytes = *storage::read_file(other, "/s/" + snapshot_name(id));
  for (uint64_t step = 0; step < 25; ++step) {
    node_.reset();
    fs_ = storage::MemoryFileSystem();
    ASSERT_TRUE(fs_.create_directories("/d"));
    ASSERT_TRUE(fs_.sync_directory("/"));
    ASSERT_TRUE(open());
    begin_epoch(2, 1);
    answer_fetch(2, 1, 0, batch(0, 1, {"a", "b", "c"}));
    begin_epoch(3, 4);
    answer_fetch(3, 4, 0, {}, {-1, LeaderEpoch{-1}}, id);
    const auto asked = wake_for<wire::FetchSnapshotRequest>();
    wire::FetchSnapshotResponse response;
    auto& chunk = response.topics.emplace_back().partitions.emplace_back();
    chunk.current_leader = {3, 4, {}};
    chunk.snapshot_id = {id.offset, raw(id.epoch), {}};
    chunk.size = static_cast<int64_t>(bytes.size());
    chunk.unaligned_records = as_bytes(bytes);
    fs_.crash_at(fs_.operations() + step);
    const Status taken = node_->on_response(asked.at(0).id, response, now());
    const bool whole = taken && !fs_.is_down();
    restart_after_power_cut();
    const bool adopted = node_->end_offset() == id.offset && applied_.size() == 2;
    EXPECT_TRUE(adopted || (!whole && node_->end_offset() == 3 && applied_.empty()))
        << "step " << step << ": log end " << node_->end_offset();
  }
}

}  // namespace
}  // namespace tributary::quorum
