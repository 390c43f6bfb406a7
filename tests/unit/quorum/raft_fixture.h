// One Raft node, number 1 of three voters. The test plays the other two and hands in their messages.
#pragma once
#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "raft_frames.h"
#include "tributary/storage/memory_file_system.h"
#include "tributary/wire/record_batch.h"

namespace tributary::quorum {

class RaftFixture : public ::testing::Test, public Listener {
 protected:
  using ErrorCode = wire::ErrorCode;

  RaftFixture() {
    EXPECT_TRUE(fs_.create_directories("/d"));
    EXPECT_TRUE(fs_.sync_directory("/"));
  }

  static Voter voter(int32_t id) {
    Voter made;
    made.id = NodeId{id};
    made.directory_id.bytes.fill(static_cast<uint8_t>(id));
    made.endpoints = {{"CONTROLLER", "node-" + std::to_string(id), 9093}};
    return made;
  }

  Status open() {
    node_.reset();
    applied_.clear();
    leader_ = {};
    RaftOptions options;
    options.store = {.fs = &fs_, .log_dir = "/d", .now = 1000};
    options.self = self_;
    options.cluster_id = "cluster";
    options.founders = founders_;
    options.bootstrap = {seed_};
    options.knows_quorum = knows_quorum_;
    options.listener = "CONTROLLER";
    options.random = &random_;
    options.stopwatch = stopwatch_;
    auto opened = open_raft_node(std::move(options), now(), *this);
    if (!opened) return tl::unexpected<Error>(opened.error());
    node_ = std::move(*opened);
    return {};
  }
  void restart_after_power_cut() {
    node_.reset();
    fs_.crash(random_);
    ASSERT_TRUE(open());
  }

  // ---- time and what the node sends

  Moment now() const { return {now_ms_, 1'000'000 + now_ms_}; }
  // Passes the time until the node wants to do something, and returns what it sends then.
  std::vector<RaftNode::OutgoingRequest> wake() {
    now_ms_ = std::max(now_ms_, node_->wake_time());
    return sent();
  }
  std::vector<RaftNode::OutgoingRequest> sent() {
    EXPECT_TRUE(node_->tick(now()));
    std::vector<RaftNode::OutgoingRequest> all;
    while (auto request = node_->next(now())) all.push_back(std::move(*request));
    return all;
  }
  // Does so until the node sends a request of this kind.
  template <typename Request>
  std::vector<RaftNode::OutgoingRequest> wake_for() {
    for (int turn = 0; turn < 200; ++turn) {
      std::vector<RaftNode::OutgoingRequest> matching;
      for (auto& one : wake()) {
        if (std::holds_alternative<Request>(one.request)) {
          matching.push_back(std::move(one));
        } else {
          EXPECT_TRUE(node_->on_failure(one.id, RaftNode::Failure::kSilent, now()));
        }
      }
      if (!matching.empty()) return matching;
    }
    ADD_FAILURE() << "the node does not send it";
    return {};
  }
  void grant(const RaftNode::OutgoingRequest& request) {
    wire::VoteResponse response;
    auto& partition = response.topics.emplace_back().partitions.emplace_back();
    partition.leader_id = -1;
    partition.leader_epoch = raw(node_->leader().epoch);
    partition.vote_granted = true;
    EXPECT_TRUE(node_->on_response(request.id, response, now()));
  }
  // Elects the node with the votes of one other voter.
  void elect() {
    while (node_->leader().leader != NodeId{1}) {
      const auto votes = wake_for<wire::VoteRequest>();
      ASSERT_FALSE(votes.empty());
      grant(votes.front());
    }
  }

  // ---- what others ask. Null if there is no answer yet.

  template <typename Response, typename Request>
  std::optional<Response> ask(const Request& request) {
    const auto answer = std::make_shared<std::optional<Frame>>();
    EXPECT_TRUE(node_->on_request(
        request, [answer](const RaftNode::Response& response) { *answer = pack(response); }, now()));
    if (!*answer) return std::nullopt;
    answers_.push_back(**answer);
    return std::get<Response>(unpack<RaftNode::Response>(answers_.back()));
  }

  wire::VoteResponse::PartitionData ask_vote(int32_t candidate, int32_t epoch, OffsetAndEpoch end,
                                             bool pre_vote) {
    wire::VoteRequest request;
    request.voter_id = 1;
    auto& ask_for = request.topics.emplace_back().partitions.emplace_back();
    ask_for.replica_epoch = epoch;
    ask_for.replica_id = candidate;
    ask_for.replica_directory_id = voter(candidate).directory_id;
    ask_for.voter_directory_id = voter(1).directory_id;
    ask_for.last_offset = end.offset;
    ask_for.last_offset_epoch = raw(end.epoch);
    ask_for.pre_vote = pre_vote;
    return ask<wire::VoteResponse>(request)->topics[0].partitions[0];
  }
  bool gets_vote(int32_t candidate, int32_t epoch, OffsetAndEpoch end) {
    return ask_vote(candidate, epoch, end, false).vote_granted;
  }
  bool gets_pre_vote(int32_t candidate, int32_t epoch, OffsetAndEpoch end) {
    return ask_vote(candidate, epoch, end, true).vote_granted;
  }

  std::optional<wire::FetchResponse::PartitionData> fetch(int32_t replica, OffsetAndEpoch end,
                                                          Offset high_watermark = 0,
                                                          const wire::UnknownTags& tags = {}) {
    wire::FetchRequest request;
    request.unknown_tags = tags;
    request.replica_state.replica_id = replica;
    request.max_wait_ms = 500;
    auto& topic = request.topics.emplace_back();
    topic.topic_id = kMetadataTopicId;
    auto& partition = topic.partitions.emplace_back();
    partition.current_leader_epoch = raw(node_->leader().epoch);
    partition.fetch_offset = end.offset;
    partition.last_fetched_epoch = raw(end.epoch);
    partition.partition_max_bytes = 1 << 20;
    partition.replica_directory_id = voter(replica).directory_id;
    partition.high_watermark = high_watermark;
    const auto response = ask<wire::FetchResponse>(request);
    if (!response) return std::nullopt;
    return response->responses.at(0).partitions.at(0);
  }

  // ---- a leader for the node

  void begin_epoch(int32_t leader, int32_t epoch) {
    wire::BeginQuorumEpochRequest request;
    request.voter_id = 1;
    auto& begun = request.topics.emplace_back().partitions.emplace_back();
    begun.voter_directory_id = voter(1).directory_id;
    begun.leader_id = leader;
    begun.leader_epoch = epoch;
    const std::string host = "node-" + std::to_string(leader);
    request.leader_endpoints.push_back({"CONTROLLER", host, 9093, {}});
    const auto response = ask<wire::BeginQuorumEpochResponse>(request);
    EXPECT_EQ(response->topics[0].partitions[0].error_code, ErrorCode::kNone);
  }
  static std::vector<uint8_t> batch(Offset base, int32_t epoch, const std::vector<std::string>& values) {
    wire::BatchOptions options;
    options.base_offset = base;
    options.leader_epoch = LeaderEpoch{epoch};
    wire::BatchBuilder builder(options);
    for (const std::string& value : values) builder.append(1000, std::nullopt, as_bytes(value));
    return builder.build();
  }
  // Answers the node's next fetch.
  void answer_fetch(int32_t leader, int32_t epoch, Offset high_watermark, const std::vector<uint8_t>& records,
                    OffsetAndEpoch diverging = {-1, LeaderEpoch{-1}},
                    OffsetAndEpoch snapshot = {-1, LeaderEpoch{-1}}) {
    const auto fetches = wake_for<wire::FetchRequest>();
    ASSERT_EQ(fetches.size(), 1u);
    wire::FetchResponse response;
    auto& partition = response.responses.emplace_back().partitions.emplace_back();
    partition.high_watermark = high_watermark;
    partition.current_leader = {leader, epoch, {}};
    partition.diverging_epoch = {raw(diverging.epoch), diverging.offset, {}};
    partition.snapshot_id = {snapshot.offset, raw(snapshot.epoch), {}};
    partition.records = ByteView(records);
    ASSERT_TRUE(node_->on_response(fetches[0].id, response, now()));
  }

  Result<Offset> append(const std::string& value) {
    const ByteView view = as_bytes(value);
    return node_->append(std::span(&view, 1), now().wall_ms);
  }

  Status on_snapshot(const SnapshotContent& snapshot) override {
    applied_.assign(1, "snapshot");
    for (const ByteView value : snapshot.values) applied_.emplace_back(as_text(value));
    return {};
  }
  Status on_commit(const CommittedBatch& batch) override {
    for (const ByteView value : batch.values) applied_.emplace_back(as_text(value));
    return {};
  }
  Status on_leader(LeaderAndEpoch leader) override {
    leader_ = leader;
    return {};
  }

  Voter self_ = voter(1);
  Endpoint seed_{"", "seed", 1};
  bool knows_quorum_ = true;
  const Clock* stopwatch_ = nullptr;
  std::vector<Voter> founders_{voter(1), voter(2), voter(3)};
  storage::MemoryFileSystem fs_;
  Random random_{1};
  int64_t now_ms_ = 1;
  std::unique_ptr<RaftNode> node_;
  std::vector<Frame> answers_;  // the returned ones have views into these
  std::vector<std::string> applied_;
  LeaderAndEpoch leader_;
};

}  // namespace tributary::quorum
