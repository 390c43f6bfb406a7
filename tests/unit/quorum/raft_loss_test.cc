// A voter that has lost records, a quorum that was rebuilt, and slow disks.
#include <gmock/gmock.h>

#include "core/quorum/voter_checkpoint.h"
#include "raft_fixture.h"
#include "tributary/quorum/rebuild.h"
#include "tributary/wire/own_tags.h"

namespace tributary::quorum {
namespace {

class RaftLoss : public RaftFixture {
 protected:
  static constexpr OffsetAndEpoch kSynced{3, LeaderEpoch{1}};
  static constexpr OffsetAndEpoch kShorter{2, LeaderEpoch{1}};
  const std::string directory_ = "/d/__cluster_metadata-0";

  // Node 2 leads epoch 1, and this node has three records of it.
  void SetUp() override {
    ASSERT_TRUE(open());
    begin_epoch(2, 1);
    answer_fetch(2, 1, 3, batch(0, 1, {"a", "b", "c"}));
  }
  void delete_files(std::string_view suffix) {
    node_.reset();
    const auto files = fs_.list(directory_);
    for (const auto& file : *files) {
      if (file.name.ends_with(suffix)) ASSERT_TRUE(fs_.remove(directory_ + "/" + file.name));
    }
  }
  void restore_backup() {
    node_.reset();
    const std::string path = voter_checkpoint_path("/d");
    ASSERT_TRUE(storage::write_file_atomically(fs_, path, *storage::read_file(fs_, path)));
    ASSERT_TRUE(open());
  }
  bool stands() {
    for (int turn = 0; turn < 100; ++turn) {
      for (const auto& one : wake()) {
        if (std::holds_alternative<wire::VoteRequest>(one.request)) return true;
        EXPECT_TRUE(node_->on_failure(one.id, RaftNode::Failure::kSilent, now()));
      }
    }
    return false;
  }
  // Node 3 has five records, and knows that this node had `stored` of them.
  wire::VoteResponse ask_as_witness(Offset stored) {
    wire::VoteRequest request;
    request.voter_id = -1;
    auto& asked = request.topics.emplace_back().partitions.emplace_back();
    asked.replica_epoch = 2;
    asked.replica_id = 3;
    asked.last_offset = 5;
    asked.last_offset_epoch = 1;
    StoredOffsetsBuffer buffer{};
    request.unknown_tags.add(wire::kStoredOffsetsTag,
                             encode_stored_offsets({{self_.directory_id, stored}}, buffer));
    return *ask<wire::VoteResponse>(request);
  }
  void consent(const RaftNode::OutgoingRequest& request) {
    wire::VoteResponse response;
    auto& partition = response.topics.emplace_back().partitions.emplace_back();
    partition.leader_id = -1;
    partition.leader_epoch = raw(node_->leader().epoch);
    response.unknown_tags.add(wire::kConsentTag, {});
    EXPECT_TRUE(node_->on_response(request.id, response, now()));
  }
};

TEST_F(RaftLoss, DeletedSegments_VotesAsIfItHadThem_AlsoAfterAnotherStart) {
  delete_files(".log");
  ASSERT_TRUE(open());
  restart_after_power_cut();
  EXPECT_THAT(node_->status().loss, testing::HasSubstr("had synced it up to 3"));
  EXPECT_FALSE(stands());
  EXPECT_FALSE(gets_vote(3, 2, kShorter));
  EXPECT_TRUE(gets_vote(3, 3, kSynced));
}

TEST_F(RaftLoss, FetchedAgain_StandsAgain) {
  delete_files(".log");
  ASSERT_TRUE(open());
  answer_fetch(2, 1, 3, batch(0, 1, {"a", "b", "c"}));
  EXPECT_EQ(node_->status().loss, "");
  EXPECT_TRUE(stands());
}

TEST_F(RaftLoss, DeletedDirectory_DoesNotVoteTwiceInAnEpoch) {
  ASSERT_TRUE(gets_vote(2, 5, kSynced));
  delete_files("");
  ASSERT_TRUE(open());
  EXPECT_FALSE(gets_vote(3, 5, kSynced));
  EXPECT_TRUE(gets_vote(3, 6, kSynced));
}

TEST_F(RaftLoss, DeletedSegmentsWithoutACheckpoint_GiveNoVote) {
  delete_files(".log");
  ASSERT_TRUE(fs_.remove(voter_checkpoint_path("/d")));
  ASSERT_TRUE(open());
  EXPECT_FALSE(stands());
  EXPECT_FALSE(gets_vote(3, 2, kSynced));
}

TEST_F(RaftLoss, Truncation_IsNoLoss) {
  answer_fetch(2, 1, 3, batch(3, 1, {"d"}));
  begin_epoch(3, 2);
  answer_fetch(3, 2, -1, {}, kSynced);
  restart_after_power_cut();
  EXPECT_EQ(node_->end_offset(), 3);
  EXPECT_EQ(node_->status().loss, "");
}

TEST_F(RaftLoss, LeaderLacksWhatWasCommitted_NothingIsTruncated_AlsoAfterAnotherStart) {
  ask_as_witness(3);
  ASSERT_TRUE(open());
  begin_epoch(3, 2);
  wire::FetchResponse response;
  auto& partition = response.responses.emplace_back().partitions.emplace_back();
  partition.current_leader = {3, 2, {}};
  partition.diverging_epoch = {1, 0, {}};
  const Status taken = node_->on_response(wake_for<wire::FetchRequest>().at(0).id, response, now());
  ASSERT_FALSE(taken);
  EXPECT_THAT(taken.error().message, testing::HasSubstr("rebuild the quorum here"));
  EXPECT_EQ(node_->end_offset(), 3);
}

TEST_F(RaftLoss, RolledBackToAnUncommittedTail_TruncatesIt) {
  answer_fetch(2, 1, 3, batch(3, 1, {"d", "e"}));
  ask_as_witness(4);  // of the records that had replaced that tail
  begin_epoch(3, 2);
  answer_fetch(3, 2, -1, {}, kSynced);
  EXPECT_EQ(node_->end_offset(), 3);
}

TEST_F(RaftLoss, OlderCopyOfTheDisk_OnlyConsents) {
  const wire::VoteResponse response = ask_as_witness(4);
  EXPECT_FALSE(response.topics[0].partitions[0].vote_granted);
  EXPECT_TRUE(wire::find_own_tag(response.unknown_tags, wire::kConsentTag));
  EXPECT_FALSE(stands());
}

TEST_F(RaftLoss, AllThatOthersKnow_Votes) {
  EXPECT_TRUE(ask_as_witness(3).topics[0].partitions[0].vote_granted);
}

TEST_F(RaftLoss, Consent_CountsOnlyIfAllVotersAgree) {
  const auto asked = wake_for<wire::VoteRequest>();
  ASSERT_EQ(asked.size(), 2u);
  consent(asked[0]);
  EXPECT_EQ(node_->leader().epoch, LeaderEpoch{1});
  consent(asked[1]);
  EXPECT_EQ(node_->leader().epoch, LeaderEpoch{2}) << "it is a candidate";
}

TEST_F(RaftLoss, Copy_OnlyConsents_AlsoAfterAnotherStart) {
  restore_backup();
  restart_after_power_cut();
  EXPECT_TRUE(node_->status().is_copy);
  const wire::VoteResponse response = ask_as_witness(3);
  EXPECT_FALSE(response.topics[0].partitions[0].vote_granted);
  EXPECT_TRUE(wire::find_own_tag(response.unknown_tags, wire::kConsentTag));
}

TEST_F(RaftLoss, Copy_LeadsIfAllVotersAgree) {
  restore_backup();
  for (int round = 0; round < 2; ++round) {
    const auto asked = wake_for<wire::VoteRequest>();
    ASSERT_EQ(asked.size(), 2u);
    grant(asked[0]);
    EXPECT_EQ(node_->leader().epoch, LeaderEpoch{1 + round});
    EXPECT_NE(node_->leader().leader, self_.id);
    consent(asked[1]);
  }
  EXPECT_EQ(node_->leader().leader, self_.id);
  EXPECT_FALSE(node_->status().is_copy);
}

TEST_F(RaftLoss, Copy_ThatALeaderHasServed_VotesAgain_AlsoAfterAPowerCut) {
  restore_backup();
  answer_fetch(2, 1, 3, {});
  restart_after_power_cut();
  EXPECT_TRUE(gets_vote(3, 2, kSynced));
}

TEST_F(RaftLoss, ForgetfulVoter_IsServedWhenAMajorityHasConfirmedTheLeader) {
  elect();
  const OffsetAndEpoch end{node_->end_offset(), node_->leader().epoch};
  wire::UnknownTags forgetful;
  forgetful.add(wire::kForgetfulTag, {});
  EXPECT_EQ(fetch(2, end, 0, forgetful)->error_code, ErrorCode::kNotLeaderOrFollower);
  EXPECT_LT(node_->high_watermark(), end.offset);
  ++now_ms_;
  fetch(3, end);
  fetch(3, end);
  EXPECT_EQ(fetch(2, end, 0, forgetful)->error_code, ErrorCode::kNone);
}

TEST_F(RaftLoss, OtherRecordsInTheSameEpoch_Diverge) {
  const auto crc_of = [](const std::vector<uint8_t>& bytes) {
    wire::UnknownTags tags;
    tags.add(wire::kLastBatchTag, ByteView(bytes).subspan(17, 4));
    return tags;
  };
  const auto same = batch(0, 1, {"a", "b", "c"}), other = batch(0, 1, {"x", "y", "z"});
  begin_epoch(3, 2);
  const auto sent = std::get<wire::FetchRequest>(wake_for<wire::FetchRequest>().at(0).request);
  EXPECT_TRUE(std::ranges::equal(*wire::find_own_tag(sent.unknown_tags, wire::kLastBatchTag),
                                 *wire::find_own_tag(crc_of(same), wire::kLastBatchTag)));
  elect();
  EXPECT_EQ(fetch(2, kSynced, 0, crc_of(same))->diverging_epoch.end_offset, -1);
  EXPECT_EQ(fetch(2, kSynced, 0, crc_of(other))->diverging_epoch.end_offset, 0);
}

TEST_F(RaftLoss, Rebuilt_LeadsAloneBeyondTheOldLog) {
  node_.reset();
  const MetadataStoreOptions store{.fs = &fs_, .log_dir = "/d", .now = 1000};
  const auto remains = read_remains(store, self_.directory_id, *this);
  ASSERT_TRUE(remains);
  EXPECT_EQ(remains->end, kSynced);
  ASSERT_TRUE(rebuild_quorum(store, *remains, self_, [](const auto& take) { return take(as_bytes("all")); }));
  restart_after_power_cut();
  for (int turn = 0; turn < 100 && node_->leader().leader == kNoNode; ++turn) wake();
  EXPECT_EQ(node_->leader().leader, self_.id);
  EXPECT_EQ(applied_, (std::vector<std::string>{"snapshot", "all"}));
  EXPECT_GT(fetch(2, {90, LeaderEpoch{7}})->snapshot_id.end_offset, 90) << "an old voter begins anew";
}

TEST_F(RaftLoss, OldVoterThatHasSeenTheRebuiltQuorum_ElectsNoOldLog) {
  EXPECT_FALSE(gets_vote(3, kRebuildEpochJump + 2, {9, LeaderEpoch{1}}));
  EXPECT_FALSE(stands());
}

// Each sync takes half a second or more.
class SlowStopwatch final : public Clock {
 public:
  TimestampMs wall_ms() const override { return 0; }
  int64_t monotonic_ns() const override { return now_ns_ += 500'000'000; }

 private:
  mutable int64_t now_ns_ = 0;
};

TEST_F(RaftLoss, SlowDisk_WaitsLongerForVotes_AndNeverLeadsAnEpochTwice) {
  const SlowStopwatch slow;
  stopwatch_ = &slow;
  ASSERT_TRUE(open());
  grant(wake_for<wire::VoteRequest>().front());
  const auto votes = sent();
  EXPECT_GT(node_->status().slow_sync_ms, 0);
  EXPECT_GT(votes.front().timeout_ms, RaftTimes{}.request_timeout_ms);
  grant(votes.front());
  ASSERT_EQ(node_->leader().leader, self_.id);
  restart_after_power_cut();
  EXPECT_EQ(node_->leader().leader, kNoNode);
  EXPECT_FALSE(gets_vote(3, 2, {9, LeaderEpoch{1}}));
  node_.reset();
}

TEST(VoterCheckpointFile, SurvivesEncoding_ButNoChangedBit) {
  Random random(1);
  for (int round = 0; round < 200; ++round) {
    VoterCheckpoint made;
    made.directory_id = Uuid::generate(random);
    made.file_id = random.next();
    made.epoch = LeaderEpoch{static_cast<int32_t>(random.below(INT32_MAX))};
    made.end = {static_cast<Offset>(random.below(INT64_MAX)), made.epoch};
    made.end_unknown = random.one_in(2);
    for (uint64_t left = random.below(kMostStoredOffsets + 1); left > 0; --left)
      made.stored[Uuid::generate(random)] = static_cast<Offset>(random.below(INT64_MAX));
    VoterCheckpointBytes bytes = encode_voter_checkpoint(made);
    ASSERT_EQ(decode_voter_checkpoint(bytes), made);
    EXPECT_FALSE(decode_voter_checkpoint(ByteView(bytes).first(random.below(bytes.size()))));
    bytes[random.below(bytes.size())] ^= static_cast<uint8_t>(1U << random.below(8));
    EXPECT_FALSE(decode_voter_checkpoint(bytes));
  }
}

}  // namespace
}  // namespace tributary::quorum
