#include <gmock/gmock.h>

#include "modern_fixture.h"
#include "restore_check.h"
#include "tributary/base/random.h"
#include "tributary/wire/records/share_group.h"

namespace tributary::group {
namespace {

using testing::ElementsAre;
using ShareAltered = Answer<wire::AlterShareGroupOffsetsResponse>;
using ShareDeleted = Answer<wire::DeleteShareGroupOffsetsResponse>;

class ShareGroupTest : public ModernFixture {
 protected:
  ShareGroupTest() { environment.add_topic("t", 2); }

  ModernClient& sharer(std::string id) {
    ModernClient& member = client(std::move(id));
    member.shares = true;
    return member;
  }
  ShareAltered alter(std::string_view topic, int32_t partition, Offset start) {
    ShareAltered answer;
    coordinator->alter_share_offsets({}, {"g", {{topic, {{partition, start}}}}}, answer.reply(0));
    environment.run();
    return answer;
  }
  static ErrorCode error_of(const ShareAltered& answer) {
    return answer->responses.empty() ? answer->error_code : answer->responses[0].partitions.at(0).error_code;
  }
  ShareDeleted erase(std::string_view topic) {
    ShareDeleted answer;
    coordinator->delete_share_offsets({}, {"g", {{topic}}}, answer.reply(0));
    environment.run();
    return answer;
  }
  size_t listed_partitions() {
    Answer<DescribedShareOffsets> answer;
    coordinator->list_share_partitions(a.info, "g", answer.reply(1));
    environment.run();
    size_t count = 0;
    for (const auto& topic : answer->topics) count += topic.partitions.size();
    return count;
  }
  share::Key key(int32_t partition) { return {"g", environment.topic_id("t"), partition}; }
  std::vector<Offset> starts() {
    std::vector<Offset> all;
    for (const auto& [key, state] : environment.share_states) all.push_back(state.start);
    return all;
  }
  void add_partitions(int32_t count) {
    environment.topics["t"].partitions += count;
    ++environment.revision;
  }
  // The types of the records since the last call; those of tombstones are negative.
  std::vector<int> written() {
    std::vector<int> types;
    for (; read_ < environment.log.size(); ++read_) {
      for (const Record& record : environment.log[read_])
        types.push_back(record.key[1] * (record.value ? 1 : -1));
    }
    return types;
  }
  // The numbers of topics that are initializing, initialized and being deleted.
  std::vector<size_t> stored_topics() {
    wire::Reader in(as_bytes(environment.view.at("g").modern.at({0, 15, 0, 1, 'g'})));
    wire::share_group::ShareGroupStatePartitionMetadataValue value;
    EXPECT_TRUE(value.decode(in, in.read_int16()));
    return {value.initializing_topics.size(), value.initialized_topics.size(), value.deleting_topics.size()};
  }
  void use_and_leave() {
    settle();
    ASSERT_EQ(beat_with(a, -1), ErrorCode::kNone);
  }

  ModernClient& a = sharer("a");

 private:
  size_t read_ = 0;
};

TEST_F(ShareGroupTest, Partitions_AreAssignedSoonAfterTheyHaveAState) {
  environment.group_settings.assignment_interval_ms = 1'000;
  environment.hold_commands = true;
  ASSERT_EQ(beat(a), ErrorCode::kNone);
  beat(a);
  EXPECT_EQ(a.epoch, 2);
  EXPECT_TRUE(a.assigned.empty());
  EXPECT_EQ(a.interval_ms, 250);
  EXPECT_EQ(environment.commands.size(), 2u);
  environment.hold_commands = false;
  environment.run();
  beat(a);
  EXPECT_EQ(a.epoch, 3);
  EXPECT_EQ(a.assigned.size(), 2u);
  EXPECT_EQ(a.interval_ms, 5'000);
  EXPECT_THAT(starts(), ElementsAre(-1, -1));
  EXPECT_EQ(environment.share_states.at(key(0)).state_epoch, 2);
  EXPECT_EQ(state(), "Stable");
}

TEST_F(ShareGroupTest, Records_ComeInKafkasOrder) {
  beat(a);
  EXPECT_THAT(written(), ElementsAre(10, 11, 12, 14, 15, 15));
  beat(a);
  EXPECT_THAT(written(), ElementsAre(11, 13, 12, 14));
  beat(a);
  EXPECT_THAT(written(), ElementsAre());
  beat_with(a, -1);
  EXPECT_THAT(written(), ElementsAre(-14, -13, -10, 11, 12));
  EXPECT_EQ(delete_group("g"), ErrorCode::kNone);
  EXPECT_THAT(written(), ElementsAre(15, -12, -15, -11));
  EXPECT_TRUE(environment.view.empty() && environment.share_states.empty());
}

TEST_F(ShareGroupTest, Commands_WaitUntilTheirRecordIsVisible) {
  beat(a);
  environment.hold_appends = true;
  add_partitions(1);
  beat(a);
  EXPECT_THAT(starts(), ElementsAre(-1, -1));
  environment.hold_appends = false;
  settle();
  EXPECT_THAT(starts(), ElementsAre(-1, -1, 0)) << "an added partition skips nothing";
  EXPECT_EQ(a.assigned.size(), 3u);
}

TEST_F(ShareGroupTest, FailedInitialization_IsRepeatedForTheWholeTopicWithALaterEpoch) {
  environment.command_results = {ErrorCode::kNone, ErrorCode::kCoordinatorNotAvailable};
  settle();
  EXPECT_TRUE(a.assigned.empty());
  EXPECT_EQ(a.interval_ms, 1'000);
  EXPECT_THAT(environment.last_report, testing::HasSubstr("share coordinator of t-1 has failed"));
  environment.advance(1'000);
  settle();
  EXPECT_EQ(a.assigned.size(), 2u);
  EXPECT_THAT(starts(), ElementsAre(-1, -1));
  EXPECT_GT(environment.share_states.at(key(0)).state_epoch, 2);
}

TEST_F(ShareGroupTest, NextCoordinator_GoesOnWithTheInitialization) {
  environment.hold_commands = true;
  beat(a);
  const auto late = std::exchange(environment.commands, {});
  environment.hold_commands = false;
  restart();
  beat(a);
  restart();
  beat(a);
  EXPECT_EQ(a.assigned.size(), 2u);
  environment.share_states.at(key(0)).start = 7;
  environment.commands = late;
  environment.run();
  EXPECT_THAT(starts(), ElementsAre(7, -1)) << "a late command erases nothing";
}

TEST_F(ShareGroupTest, StateOfAnEarlierGroup_IsTakenOver) {
  environment.share_states[key(0)] = {.state_epoch = 90, .start = 7};
  settle();
  EXPECT_EQ(a.assigned.size(), 2u);
  EXPECT_THAT(starts(), ElementsAre(7, -1));
}

TEST_F(ShareGroupTest, Members_SharePartitions_AndFollowTheirSubscriptions) {
  ModernClient &b = sharer("b"), &c = sharer("c");
  settle();
  EXPECT_EQ(a.assigned.size() + b.assigned.size() + c.assigned.size(), 4u);
  c.consumer.subscribed_topic_names = {{"u"}};
  settle();
  EXPECT_EQ(c.assigned.size(), 8u);
  EXPECT_EQ(a.assigned.size(), 1u);
  EXPECT_NE(a.assigned, b.assigned);
  Answer<DescribedShareGroup> described;
  coordinator->describe_share_group(a.info, "g", described.reply(1));
  EXPECT_EQ(described->assignor_name, "simple");
  EXPECT_EQ(described->members.size(), 3u);
  environment.advance(45'000);
  EXPECT_EQ(state(), "Empty");
}

TEST_F(ShareGroupTest, BadHeartbeats_AreRefused) {
  config.max_share_group_size = 1;
  EXPECT_EQ(beat_with(a, 1), ErrorCode::kGroupIdNotFound);
  a.epoch = 0;
  settle();
  EXPECT_EQ(beat_with(a, 2), ErrorCode::kNone) << "the previous epoch";
  EXPECT_EQ(beat_with(a, 1), ErrorCode::kFencedMemberEpoch);
  EXPECT_EQ(beat_with(a, 4), ErrorCode::kFencedMemberEpoch);
  EXPECT_EQ(beat_with(a, -2), ErrorCode::kInvalidRequest);
  EXPECT_EQ(beat_with(a, 0), ErrorCode::kNone);
  EXPECT_EQ(beat(sharer("b")), ErrorCode::kGroupMaxSizeReached);
  EXPECT_EQ(beat_with(sharer("b"), -1), ErrorCode::kUnknownMemberId);
  EXPECT_EQ(beat(sharer(std::string(37, 'x'))), ErrorCode::kInvalidRequest);
  a.consumer.subscribed_topic_names->clear();
  EXPECT_EQ(beat_with(a, 0), ErrorCode::kInvalidRequest);
}

TEST_F(ShareGroupTest, OtherProtocols_NeverTakeItsName) {
  use_and_leave();
  EXPECT_EQ(join("g")->error_code, ErrorCode::kInconsistentGroupProtocol);
  EXPECT_EQ(heartbeat("g", "m", 1), ErrorCode::kUnknownMemberId);
  EXPECT_EQ(beat(client("c")), ErrorCode::kGroupIdNotFound);
  EXPECT_EQ(commit_error(commit("g", "t", 0, 1)), ErrorCode::kGroupIdNotFound);
  EXPECT_EQ(committed("g"), -1);
  EXPECT_EQ(delete_offsets("g", {{"t", 0}})->error_code, ErrorCode::kGroupIdNotFound);
  EXPECT_EQ(describe("g")->error_code, ErrorCode::kGroupIdNotFound);
  coordinator->expire_offsets("g");
  EXPECT_EQ(state(), "Empty");
  ASSERT_EQ(delete_group("g"), ErrorCode::kNone);
  ASSERT_EQ(commit_error(commit("g", "t", 0, 1)), ErrorCode::kNone);
  EXPECT_EQ(beat_with(a, 0), ErrorCode::kGroupIdNotFound);
  EXPECT_EQ(error_of(alter("t", 0, 1)), ErrorCode::kGroupIdNotFound);
  EXPECT_EQ(erase("t")->error_code, ErrorCode::kGroupIdNotFound);
}

TEST_F(ShareGroupTest, Altering_CreatesTheGroup_AndAlwaysRaisesTheStateEpoch) {
  EXPECT_EQ(error_of(alter("t", 2, 5)), ErrorCode::kUnknownTopicOrPartition);
  EXPECT_EQ(error_of(alter("t", 0, -2)), ErrorCode::kInvalidRequest);
  EXPECT_TRUE(environment.view.empty());
  for (int32_t epoch = 2; epoch < 5; ++epoch) {
    EXPECT_EQ(error_of(alter("t", 0, epoch)), ErrorCode::kNone);
    EXPECT_EQ(environment.share_states.at(key(0)), (share::State{.state_epoch = epoch, .start = epoch}));
    if (epoch == 3) restart();
  }
  environment.command_results = {ErrorCode::kNetworkException};
  EXPECT_EQ(error_of(alter("t", 1, 9)), ErrorCode::kCoordinatorNotAvailable);
  EXPECT_EQ(listed_partitions(), 1u);
  settle();
  EXPECT_THAT(starts(), ElementsAre(4, 0));
  EXPECT_EQ(error_of(alter("t", 0, 1)), ErrorCode::kNonEmptyGroup);
  EXPECT_EQ(erase("t")->error_code, ErrorCode::kNonEmptyGroup);
  EXPECT_EQ(delete_group("g"), ErrorCode::kNonEmptyGroup);
}

TEST_F(ShareGroupTest, FailedDeletion_IsRememberedForTheNext) {
  use_and_leave();
  EXPECT_EQ(erase("u")->responses.at(0).error_code, ErrorCode::kUnknownTopicOrPartition);
  environment.command_results = {ErrorCode::kNotCoordinator};
  EXPECT_EQ(erase("t")->responses.at(0).error_code, ErrorCode::kCoordinatorNotAvailable);
  EXPECT_THAT(stored_topics(), ElementsAre(0, 0, 1));
  environment.command_results = {ErrorCode::kClusterAuthorizationFailed};
  EXPECT_EQ(delete_group("g"), ErrorCode::kClusterAuthorizationFailed);
  restart();
  EXPECT_EQ(erase("t")->responses.at(0).error_code, ErrorCode::kNone);
  EXPECT_THAT(stored_topics(), ElementsAre(0, 0, 0));
  EXPECT_TRUE(environment.share_states.empty());
}

TEST_F(ShareGroupTest, WhileStatesAreDeleted_NothingElseIsSent) {
  use_and_leave();
  environment.hold_commands = true;
  const ShareDeleted deleted = erase("t");
  EXPECT_EQ(error_of(alter("t", 0, 1)), ErrorCode::kCoordinatorLoadInProgress);
  EXPECT_EQ(delete_group("g"), ErrorCode::kCoordinatorLoadInProgress);
  a.epoch = 0;
  settle();
  EXPECT_TRUE(a.assigned.empty());
  EXPECT_EQ(environment.commands.size(), 2u);
  environment.hold_commands = false;
  settle();
  EXPECT_EQ(deleted->responses.at(0).error_code, ErrorCode::kNone);
  EXPECT_EQ(a.assigned.size(), 2u);
  EXPECT_THAT(starts(), ElementsAre(-1, -1));
}

TEST_F(ShareGroupTest, EndOfTheCoordinator_AnswersWhatWaitsForCommands) {
  environment.hold_commands = true;
  const ShareAltered altered = alter("t", 0, 1);
  EXPECT_FALSE(altered.arrived());
  environment.hold_commands = false;
  restart();
  EXPECT_EQ(altered->error_code, ErrorCode::kNotCoordinator);
}

TEST_F(ShareGroupTest, TopicThatIsCreatedAgain_IsANewOne) {
  settle();
  environment.share_states.clear();
  environment.add_topic("t", 3);
  coordinator->forget_topics({"t"}, "g");
  environment.run();
  EXPECT_THAT(stored_topics(), ElementsAre(0, 0, 0));
  settle();
  EXPECT_EQ(a.assigned.size(), 3u);
  EXPECT_THAT(starts(), ElementsAre(-1, -1, -1));
}

class ShareGroupInBadLuck : public ShareGroupTest, public testing::WithParamInterface<uint64_t> {
 protected:
  void play_step() {
    ModernClient& member = clients[random_.below(clients.size())];
    switch (random_.below(12)) {
      case 0:
        return restart();
      case 1:
        return environment.append_results.push_back(
            random_.one_in(2) ? ErrorCode::kNotEnoughReplicas : ErrorCode::kNotEnoughReplicasAfterAppend);
      case 2:
        return environment.command_results.push_back(ErrorCode::kCoordinatorNotAvailable);
      case 3:
        return add_partitions(random_.one_in(4));
      case 4:
        return environment.advance(static_cast<int64_t>(random_.below(20'000)));
      case 5:
        return answers_.push_back(alter("t", 0, 3));
      case 6:
        environment.hold_commands = environment.hold_appends = random_.one_in(2);
        return;
      case 7:
        std::ranges::reverse(environment.commands);
        random_.one_in(2) ? environment.run_command() : environment.run_append();
        return;
      default:
        if (!member.is_waiting) play_member(member, random_.one_in(6));
    }
  }

  void play_member(ModernClient& member, bool leaves) {
    if (member.epoch < 0 || member.error != ErrorCode::kNone) member.epoch = 0;
    if (leaves) member.epoch = -1;
    beat(member);
  }

  Random random_{GetParam()};
  std::vector<ShareAltered> answers_;
};

TEST_P(ShareGroupInBadLuck, AssignedPartitionsHaveAState_AndInTheEndAllAreAssigned) {
  environment.keeps_failed = true;
  for (const char* id : {"b", "c"}) sharer(id);
  for (int step = 0; step < 400; ++step) {
    play_step();
    for (const ModernClient& member : clients) {
      for (const Held& held : member.assigned)
        ASSERT_TRUE(environment.share_states.contains(key(held.partition)));
    }
  }
  environment.hold_commands = environment.hold_appends = false;
  environment.append_results.clear();
  environment.command_results.clear();
  for (int round = 0; round < 6; ++round) {
    environment.advance(1'000);
    for (ModernClient& member : clients) play_member(member, false);
  }
  std::set<Held> all;
  for (const ModernClient& member : clients) {
    EXPECT_FALSE(member.assigned.empty());
    all.insert(member.assigned.begin(), member.assigned.end());
  }
  EXPECT_EQ(std::ssize(all), environment.partition_count("t"));
  for (const ShareAltered& answer : answers_) EXPECT_TRUE(answer.arrived());
}
INSTANTIATE_TEST_SUITE_P(Seeds, ShareGroupInBadLuck, testing::Range<uint64_t>(0, 100));

TEST_F(ShareGroupTest, DamagedRecords_AreRefusedOrGiveAGroupThatWorks) {
  settle();
  Random random(1);
  int restored = 0;
  for (int i = 0; i < 2'000; ++i) {
    StoredRecords records = environment.view["g"].modern;
    const auto one = std::next(records.begin(), static_cast<ptrdiff_t>(random.below(records.size())));
    one->second[random.below(one->second.size())] = static_cast<char>(random.next());
    if (random.one_in(10)) records.erase(one);
    restored += restores_and_serves(records);
  }
  EXPECT_GT(restored, 500);
  EXPECT_LT(restored, 1'900);
}

}  // namespace
}  // namespace tributary::group
