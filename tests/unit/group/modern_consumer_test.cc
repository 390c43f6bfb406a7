#include "modern_fixture.h"
#include "tributary/group/metadata_hash.h"
#include "tributary/wire/records/consumer_protocol.h"

namespace tributary::group {

namespace {

class ConsumerGroupTest : public ModernFixture {
 protected:
  // A stable classic group whose one member has all of "t".
  std::string classic_member(ByteView user_data = {}) {
    const std::string id = member_id("g", classic);
    classic.member = id;
    join("g", classic);
    environment.advance(6'000);
    const wire::consumer_protocol::ConsumerProtocolAssignment all{{{"t", {0, 1, 2, 3, 4, 5, 6, 7}}},
                                                                  user_data};
    EXPECT_EQ(sync("g", id, 1, {{id, std::string(as_text(coordinator::prefixed(0, all, 0)))}})->error_code,
              ErrorCode::kNone);
    return classic.member;
  }

  JoinSpec classic{.protocols = {{"range", subscription({"t"})}}};
  ModernClient& a = client("a");
};

// The numbers are from hash4j 0.22, called as Kafka 4.3 calls it.
TEST(MetadataHash, IsKafkas) {
  const int64_t hash = hash_topic(kMetadataTopicId, "t", {{"b\xc3\xa9", "a"}, {}});
  EXPECT_EQ(hash, -4560914744523693805);
  EXPECT_EQ(hash_topics({&hash, 1}), -5716830827547414458);
  EXPECT_EQ(hash_topics({}), 0);
}

TEST(MetadataHash, RackBeyondTheBasicPlane_CountsAsASurrogatePair) {
  EXPECT_EQ(hash_topic(kMetadataTopicId, "t", {{"日😀"}}), -2414582929652068548);
}

TEST_F(ConsumerGroupTest, Partitions_MoveOnlyAfterTheyAreRevoked_AlsoAcrossCoordinators) {
  beat(a);
  EXPECT_EQ(a.epoch, 2);
  EXPECT_EQ(a.assigned.size(), 8u);
  ModernClient& b = client("b");
  beat(b);
  beat(a);
  EXPECT_EQ(a.assigned.size(), 4u);
  restart();
  beat(a);
  beat(b);
  EXPECT_EQ(a.epoch, 2);
  EXPECT_TRUE(b.assigned.empty());
  EXPECT_EQ(b.interval_ms, 250);
  EXPECT_EQ(state(), "Reconciling");
  settle();
  EXPECT_EQ(a.epoch, 3);
  EXPECT_EQ(b.assigned.size(), 4u);
  EXPECT_EQ(b.interval_ms, 5'000);
  EXPECT_EQ(probe.consumer.groups[static_cast<size_t>(ModernState::kStable)].value(), 1);
}

TEST_F(ConsumerGroupTest, RecreatedTopic_FencesOnlyMembersThatStillHoldTheOldOne) {
  for (const bool has_noticed : {true, false}) {
    settle();
    environment.topics.erase("t");
    environment.add_topic("other", 1);
    coordinator->forget_topics({"t"}, "g");
    if (has_noticed) settle();
    environment.add_topic("t", 8);
    EXPECT_EQ(beat(a), has_noticed ? ErrorCode::kNone : ErrorCode::kUnknownMemberId);
  }
}

TEST_F(ConsumerGroupTest, BadJoins_AreRefusedAndLeaveNoGroup) {
  EXPECT_EQ(beat_with(a, 3), ErrorCode::kGroupIdNotFound);
  EXPECT_EQ(beat_with(a, -3), ErrorCode::kInvalidRequest);
  a.consumer.subscribed_topic_regex = "[";
  EXPECT_EQ(beat_with(a, 0), ErrorCode::kInvalidRegularExpression);
  const std::string longest(INT16_MAX, 'x');
  a.consumer.server_assignor = longest;
  EXPECT_EQ(beat(a), ErrorCode::kUnsupportedAssignor);
  EXPECT_LT(a.message.size(), longest.size());
  EXPECT_EQ(beat(client(" ")), ErrorCode::kInvalidRequest);
  EXPECT_TRUE(environment.log.empty());
}

TEST_F(ConsumerGroupTest, JoinWithOnlyASubscription_IsToldToJoinAgain) {
  Answer<wire::ConsumerGroupHeartbeatResponse> answer;
  coordinator->consumer_heartbeat(
      a.info,
      {.group_id = "g", .member_id = "a", .subscribed_topic_names = a.consumer.subscribed_topic_names},
      answer.reply(1));
  EXPECT_EQ(answer->error_code, ErrorCode::kUnknownMemberId);
}

TEST_F(ConsumerGroupTest, WrongEpochsAndStrangers_AreFenced) {
  config.max_consumer_group_size = 2;
  client("b");
  settle();
  EXPECT_EQ(beat_with(a, 2), ErrorCode::kNone) << "it may have missed a response";
  EXPECT_EQ(beat_with(a, 1), ErrorCode::kFencedMemberEpoch);
  EXPECT_EQ(beat_with(a, 4), ErrorCode::kFencedMemberEpoch);
  a.owned = clients[1].owned;
  EXPECT_EQ(beat_with(a, 2), ErrorCode::kFencedMemberEpoch);
  EXPECT_EQ(beat_with(client("c"), 3), ErrorCode::kUnknownMemberId);
  EXPECT_EQ(beat(client("d")), ErrorCode::kGroupMaxSizeReached);
}

TEST_F(ConsumerGroupTest, Members_AreRemovedAfterEitherTimeout) {
  a.consumer.rebalance_timeout_ms = 1'000;
  beat(a);
  beat(client("b"));
  beat(a);
  environment.advance(999);
  EXPECT_EQ(beat(a), ErrorCode::kNone);
  environment.advance(1);
  EXPECT_EQ(beat(a), ErrorCode::kUnknownMemberId);
  EXPECT_THAT(environment.last_report, testing::HasSubstr("rebalance timeout"));
  environment.advance(43'999);
  EXPECT_EQ(state(), "Assigning");
  environment.advance(1);
  EXPECT_EQ(state(), "Empty");
}

TEST_F(ConsumerGroupTest, StaticMember_InheritsWithoutARebalance) {
  ModernClient& heir = client("heir");
  a.consumer.instance_id = heir.consumer.instance_id = "i";
  beat(a);
  EXPECT_EQ(beat(heir), ErrorCode::kUnreleasedInstanceId);
  EXPECT_EQ(beat_with(a, -2), ErrorCode::kNone);
  restart();
  EXPECT_EQ(beat(heir), ErrorCode::kNone);
  EXPECT_EQ(heir.epoch, 2);
  EXPECT_EQ(heir.assigned, a.assigned);
  EXPECT_EQ(beat_with(a, 2), ErrorCode::kFencedInstanceId);
  EXPECT_EQ(leave("g", {{"", "i"}, {"heir", "i"}})->members.at(0).error_code, ErrorCode::kNone);
  EXPECT_EQ(state(), "Empty");
}

TEST_F(ConsumerGroupTest, RegularExpression_FindsNewTopicsThatTheMemberMayDescribe) {
  a.consumer.subscribed_topic_regex = "u.*";
  a.info.may_describe = [](std::string_view topic) { return topic != "unseen"; };
  settle();
  EXPECT_EQ(a.assigned.size(), 16u);
  for (const char* topic : {"unseen", "used", "not-u"}) environment.add_topic(topic, 1);
  environment.advance(1'000);
  settle();
  EXPECT_EQ(a.assigned.size(), 17u);
  a.consumer.subscribed_topic_regex = "";
  settle();
  EXPECT_EQ(a.assigned.size(), 8u);
}

TEST_F(ConsumerGroupTest, Offsets_NeedAnEpochSinceWhichThePartitionIsOwned) {
  ModernClient& b = client("b");
  settle();
  const int32_t kept = a.owned.begin()->partition, moved = b.owned.begin()->partition;
  restart();
  EXPECT_EQ(commit_as(a, 2, kept), ErrorCode::kNone);
  EXPECT_EQ(commit_as(a, 2, moved), ErrorCode::kStaleMemberEpoch);
  EXPECT_EQ(commit_as(b, 2, moved), ErrorCode::kStaleMemberEpoch);
  EXPECT_EQ(commit_as(a, 4, kept), ErrorCode::kStaleMemberEpoch);
  EXPECT_EQ(commit_error(commit("g", "t", 0, 1)), ErrorCode::kUnknownMemberId);
  EXPECT_EQ(commit_error(commit("g", "t", 0, 1, {.member = "a", .generation = 3, .version = 8})),
            ErrorCode::kUnsupportedVersion);
  CommitSpec in_transaction{
      .member = "a", .generation = 2, .version = 4, .transaction = Transaction{ProducerId{1}, 0}};
  EXPECT_EQ(commit_error(commit("g", "t", moved, 1, in_transaction)), ErrorCode::kIllegalGeneration);
  EXPECT_EQ(commit_error(commit("g", "t", kept, 1, in_transaction)), ErrorCode::kNone);
  Fetched stale;
  coordinator->offset_fetch({9, "", ""}, {.group_id = "g", .member_id = "a", .member_epoch = 2}, true,
                            stale.reply(9));
  EXPECT_EQ(stale->error_code, ErrorCode::kStaleMemberEpoch);
}

TEST_F(ConsumerGroupTest, GroupAndOffsets_GoOnlyWhenTheyAreNotInUse) {
  config.offsets_retention_ms = 1'000;
  commit("g", "t", 0, 5);
  commit("g", "u", 0, 5);
  beat(a);
  EXPECT_EQ(delete_group("g"), ErrorCode::kNonEmptyGroup);
  EXPECT_EQ(describe("g")->error_code, ErrorCode::kGroupIdNotFound);
  EXPECT_EQ(delete_offsets("g", {{"t", 0}})->topics.at(0).partitions.at(0).error_code,
            ErrorCode::kGroupSubscribedToTopic);
  environment.advance(1'000);
  coordinator->expire_offsets("g");
  environment.run();
  EXPECT_EQ(committed("g", "t"), 5);
  EXPECT_EQ(committed("g", "u"), -1);
  beat_with(a, -1);
  coordinator->expire_offsets("g");
  environment.run();
  EXPECT_TRUE(environment.view.empty());
}

TEST_F(ConsumerGroupTest, FailedAppend_TakesBackAllThatBuiltOnIt) {
  beat(a);
  const StoredGroups before = environment.view;
  environment.hold_appends = true;
  beat(client("b"));
  beat(client("c"));
  beat(a);
  environment.append_results = {ErrorCode::kNotEnoughReplicas};
  environment.hold_appends = false;
  environment.run();
  for (const ModernClient& member : clients) EXPECT_EQ(member.error, ErrorCode::kCoordinatorNotAvailable);
  EXPECT_EQ(state(), "Stable");
  EXPECT_EQ(beat(a), ErrorCode::kNone);
  EXPECT_EQ(a.assigned.size(), 8u);
  EXPECT_EQ(environment.view, before);
}

TEST_F(ConsumerGroupTest, TenThousandMembers_FitBatches_AndOneMoreMovesOnePartition) {
  environment.add_topic("t", 10'001);
  environment.group_settings.assignment_interval_ms = 1'000;
  size_t largest = 0, records = 0;
  environment.on_append = [&](const std::vector<Record>& batch) {
    largest = std::max(largest, batch.size());
    records += batch.size();
  };
  while (clients.size() < 10'000) beat(client(std::to_string(clients.size())));
  beat(a);
  environment.advance(1'000);
  settle();
  EXPECT_EQ(state(), "Stable");
  EXPECT_LT(largest, 6'000u);
  EXPECT_LT(environment.armed_timers(), 4u);
  environment.advance(1'000);
  records = 0;
  for (ModernClient& member : clients) beat(member);
  EXPECT_EQ(records, 0u);
  beat(client("one more"));
  EXPECT_EQ(records, 6u) << "its three, the loser's target, and two epochs";
}

TEST_F(ConsumerGroupTest, ClassicGroup_MigratesBothWaysWhileItRuns) {
  const std::string old = classic_member();
  EXPECT_EQ(beat(a), ErrorCode::kNone);
  EXPECT_TRUE(a.assigned.empty());
  restart();
  EXPECT_EQ(heartbeat("g", old, 1), ErrorCode::kRebalanceInProgress);
  EXPECT_EQ(join("g", classic)->generation_id, 2);
  EXPECT_EQ(sync("g", old, 2)->error_code, ErrorCode::kNone);
  settle();
  EXPECT_EQ(a.assigned.size(), 4u);
  EXPECT_EQ(heartbeat("g", old, 2), ErrorCode::kNone);
  beat_with(a, -1);
  EXPECT_EQ(state(), "PreparingRebalance");
  EXPECT_TRUE(environment.view["g"].modern.empty());
  restart();
  environment.advance(1);
  EXPECT_EQ(heartbeat("g", old, 2), ErrorCode::kRebalanceInProgress);
  EXPECT_EQ(join("g", classic)->leader, old);
}

TEST_F(ConsumerGroupTest, Downgrade_WaitsForAMemberThatIsBehind) {
  const std::string old = classic_member();
  beat(a);
  beat_with(a, -1);
  EXPECT_EQ(heartbeat("g", old, 1), ErrorCode::kRebalanceInProgress);
  EXPECT_EQ(join("g", classic)->generation_id, 3);
  EXPECT_EQ(sync("g", old, 3)->error_code, ErrorCode::kNone);
  EXPECT_EQ(coordinator->type_of("g"), GroupType::kClassic);
}

TEST_F(ConsumerGroupTest, Migration_IsRefusedWithTheReason) {
  const std::string old = classic_member(as_bytes("of its own"));
  EXPECT_EQ(beat(a), ErrorCode::kGroupIdNotFound);
  EXPECT_THAT(a.message, testing::HasSubstr("assignor"));
  config.may_upgrade = false;
  beat(a);
  EXPECT_THAT(a.message, testing::HasSubstr("group.consumer.migration.policy"));
  EXPECT_EQ(heartbeat("g", old, 1), ErrorCode::kNone);
}

}  // namespace

}  // namespace tributary::group
