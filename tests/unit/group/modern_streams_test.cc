#include "modern_fixture.h"
#include "restore_check.h"
#include "tributary/base/random.h"

namespace tributary::group {

namespace {

using testing::ElementsAre;

class StreamsGroupTest : public ModernFixture {
 protected:
  ModernClient& instance(std::string id) {
    ModernClient& member = client(std::move(id));
    member.run_streams(member.id);
    return member;
  }
  void create_internal_topics() {
    for (const char* topic : {"shuffled", "counts"}) environment.add_topic(topic, 8);
  }
  auto& subtopology(size_t index) { return a.streams->topology->subtopologies[index]; }

  ModernClient& a = instance("a");
};

TEST_F(StreamsGroupTest, Status_SaysWhatTheTasksWaitFor) {
  environment.group_settings.initial_delay_ms = 3'000;
  environment.topics.erase("t");
  beat(a);
  EXPECT_THAT(a.statuses, ElementsAre(5, 1));
  environment.advance(3'000);
  environment.add_topic("t", 8);
  beat(a);
  EXPECT_THAT(a.statuses, ElementsAre(3));
  EXPECT_THAT(a.missing, ElementsAre("counts:8", "shuffled:8"));
  environment.add_topic("counts", 7);
  beat(a);
  EXPECT_THAT(a.statuses, ElementsAre(2));
  EXPECT_EQ(state(), "NotReady");
  create_internal_topics();
  beat(a);
  EXPECT_THAT(a.statuses, ElementsAre());
  EXPECT_EQ(a.assigned.size(), 16u);
}

TEST_F(StreamsGroupTest, JoinedTopics_NeedOneSize) {
  subtopology(1).source_topics = {"u", "v"};
  subtopology(1).copartition_groups = {{.source_topics = {0, 1}, .repartition_source_topics = {0}}};
  environment.add_topic("v", 3);
  beat(a);
  EXPECT_THAT(a.statuses, ElementsAre(2));
  environment.add_topic("u", 3);
  beat(a);
  EXPECT_THAT(a.missing, ElementsAre("counts:3", "shuffled:3"));
}

TEST_F(StreamsGroupTest, BadTopologies_AreRefused) {
  const auto expect_invalid = [&] {
    EXPECT_EQ(beat(a), ErrorCode::kStreamsInvalidTopology);
    a.run_streams("a");
  };
  subtopology(0).repartition_sink_topics.clear();
  expect_invalid();
  subtopology(0).source_topics.clear();
  expect_invalid();
  subtopology(0).copartition_groups = {{.source_topics = {-1}}};
  expect_invalid();
  subtopology(1).subtopology_id = "0";
  expect_invalid();
  EXPECT_TRUE(environment.log.empty());
  a.streams->topology->epoch = 1;
  beat(a);
  subtopology(0).source_topics = {"u"};
  EXPECT_EQ(beat_with(a, 0), ErrorCode::kInvalidRequest);
  beat(instance("older"));
  EXPECT_THAT(clients.back().statuses, testing::Contains(0));
}

TEST_F(StreamsGroupTest, StandbysAndEndpoints_FollowSettingsAndMembers) {
  create_internal_topics();
  ModernClient& b = instance("b");
  b.streams->user_endpoint = {"host", 80};
  settle();
  EXPECT_THAT(a.endpoints, ElementsAre("host:t:4", "host:shuffled:4"));
  EXPECT_EQ(commit_as(a, 2, a.owned.begin()->partition), ErrorCode::kNone);
  EXPECT_EQ(commit_as(a, 2, b.owned.begin()->partition), ErrorCode::kStaleMemberEpoch);
  environment.group_settings.standby_replicas = 2;
  ++environment.revision;
  settle();
  EXPECT_EQ(a.assigned.size(), 12u);
  const StoredGroups before = environment.view;
  restart();
  settle();
  EXPECT_EQ(environment.view, before);
  beat_with(b, -1);
  settle();
  EXPECT_THAT(a.endpoints, ElementsAre());
}

TEST_F(StreamsGroupTest, StaticMember_ComesBackToItsTasksWithoutANewEpoch) {
  create_internal_topics();
  a.streams->instance_id = "one";
  ModernClient& b = instance("b");
  settle();
  const int32_t epoch = b.epoch;
  ModernClient& heir = instance("heir");
  heir.streams->instance_id = "one";
  heir.streams->process_id = "a";
  heir.info.client_host = "/elsewhere";
  EXPECT_EQ(beat(heir), ErrorCode::kUnreleasedInstanceId);
  EXPECT_EQ(beat_with(a, -2), ErrorCode::kNone);
  restart();
  settle();
  EXPECT_EQ(heir.assigned, a.assigned);
  EXPECT_EQ(b.epoch, epoch);
  EXPECT_EQ(beat_with(a, epoch), ErrorCode::kFencedInstanceId);
}

TEST_F(StreamsGroupTest, MissingClientTags_AreToldFromVersion1On) {
  create_internal_topics();
  environment.group_settings.client_tags = {"zone"};
  a.streams->task_offsets = {{{"1", 0, 5}, {"gone", 0, 5}}};
  EXPECT_EQ(beat(a), ErrorCode::kNone);
  EXPECT_THAT(a.statuses, ElementsAre());
  a.info.version = 1;
  beat(a);
  EXPECT_THAT(a.statuses, ElementsAre(6));
  a.streams->client_tags = {{{"zone", "a"}}};
  beat(a);
  EXPECT_THAT(a.statuses, ElementsAre());
}

TEST_F(StreamsGroupTest, ThreadsOfAnInstance_ShareOneEndpoint) {
  create_internal_topics();
  environment.group_settings.standby_replicas = 1;
  a.streams->user_endpoint = {"one", 80};
  for (const auto& [id, host] : {std::pair{"b", "one"}, {"c", "two"}, {"d", "two"}}) {
    ModernClient& thread = instance(id);
    thread.streams->process_id = host;
    thread.streams->user_endpoint = {host, 80};
  }
  a.streams->process_id = "one";
  settle();
  EXPECT_THAT(a.endpoints, ElementsAre("one:t:4", "one:shuffled:4", "two:t:4", "two:shuffled:4"));
  EXPECT_THAT(a.standby_endpoints, ElementsAre("one:shuffled:4", "two:shuffled:4"));
}

// The first subtopology gives 12 partitions new keys, the second joins them with 4, and the third counts.
class StreamsChainTest : public StreamsGroupTest {
 protected:
  void run_chain(std::string_view first, std::string_view second, std::string_view third) {
    environment.add_topic("orders", 12);
    environment.add_topic("customers", 4);
    a.streams->topology->subtopologies = {
        {.subtopology_id = first, .source_topics = {"orders"}, .repartition_sink_topics = {"joined"}},
        {.subtopology_id = second,
         .source_topics = {"customers"},
         .repartition_sink_topics = {"grouped"},
         .repartition_source_topics = {{.name = "joined"}},
         .copartition_groups = {{.source_topics = {0}, .repartition_source_topics = {0}}}},
        {.subtopology_id = third,
         .state_changelog_topics = {{.name = "counts"}},
         .repartition_source_topics = {{.name = "grouped"}}}};
    beat(a);
  }
  // Returns how many tasks the group has with internal topics of this size.
  size_t tasks_with(int32_t partitions) {
    environment.add_topic("joined", 4);
    for (const char* topic : {"grouped", "counts"}) environment.add_topic(topic, partitions);
    settle();
    return a.assigned.size();
  }
  void expect_sizes_of_every_order() {
    EXPECT_EQ(tasks_with(4), 20u);
    EXPECT_EQ(tasks_with(12), 28u);
    EXPECT_EQ(tasks_with(5), 0u);
    EXPECT_THAT(a.statuses, ElementsAre(2));
    environment.add_topic("customers", 6);  // both sizes stem from the sources as they were
    environment.add_topic("joined", 6);
    for (const char* topic : {"grouped", "counts"}) environment.add_topic(topic, 4);
    settle();
    EXPECT_THAT(a.statuses, ElementsAre(2));
  }
};

TEST_F(StreamsChainTest, NewTopics_AreSizedInTheOrderOfNumbers) {
  run_chain("9", "10", "11");
  EXPECT_THAT(a.missing, ElementsAre("counts:12", "grouped:12", "joined:4"));
  expect_sizes_of_every_order();
}

TEST_F(StreamsChainTest, JoinBeforeItsInput_TakesTheSameExistingTopics) {
  run_chain("1", "0", "2");
  EXPECT_THAT(a.missing, ElementsAre("counts:4", "grouped:4", "joined:4"));
  expect_sizes_of_every_order();
}

TEST_F(StreamsChainTest, MissingRepartitionTopic_SuitsTheExistingChangelog) {
  environment.add_topic("counts", 4);
  run_chain("9", "10", "11");
  EXPECT_THAT(a.missing, ElementsAre("grouped:4", "joined:4"));
}

TEST_F(StreamsGroupTest, Shutdown_IsToldUntilAllHaveLeft) {
  create_internal_topics();
  ModernClient& b = instance("b");
  settle();
  b.streams->shutdown_application = true;
  beat_with(b, -1);
  beat(a);
  EXPECT_THAT(a.statuses, ElementsAre(4));
  beat_with(a, -1);
  beat(instance("c"));
  EXPECT_THAT(clients.back().statuses, ElementsAre());
}

TEST_F(StreamsGroupTest, Protocol_ChangesOnlyWhileTheGroupIsEmpty) {
  commit("g", "t", 0, 5);
  beat(a);
  EXPECT_EQ(join("g")->error_code, ErrorCode::kInconsistentGroupProtocol);
  EXPECT_EQ(beat(client("consumer")), ErrorCode::kGroupIdNotFound);
  beat_with(a, -1);
  stable_group("g", 1);
  EXPECT_TRUE(environment.view["g"].modern.empty());
  EXPECT_EQ(beat_with(a, 0), ErrorCode::kGroupIdNotFound);
  EXPECT_EQ(committed("g"), 5);
}

TEST_F(StreamsGroupTest, DamagedRecordsOfEitherKind_AreRefusedOrGiveAGroupThatWorks) {
  create_internal_topics();
  beat(a);
  std::vector<StoredRecords> samples{environment.view["g"].modern};
  beat_with(a, -1);
  ASSERT_EQ(delete_group("g"), ErrorCode::kNone);
  client("a").consumer.subscribed_topic_regex = "u";
  settle();
  samples.push_back(environment.view["g"].modern);
  Random random(1);
  int restored = 0;
  for (int i = 0; i < 3'000; ++i) {
    StoredRecords records = samples[i % 2];
    const auto one = std::next(records.begin(), static_cast<ptrdiff_t>(random.below(records.size())));
    one->second[random.below(one->second.size())] = static_cast<char>(random.next());
    if (random.one_in(10)) records.erase(one);
    restored += restores_and_serves(records);
  }
  EXPECT_GT(restored, 500);
  EXPECT_LT(restored, 2'800);
}

}  // namespace

}  // namespace tributary::group
