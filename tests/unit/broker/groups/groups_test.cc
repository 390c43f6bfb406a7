// Consumer groups through the wire: every API, on one shard and on several.
#include <gmock/gmock.h>

#include <map>

#include "broker/groups/group_service.h"
#include "failing_file_system.h"
#include "group_client.h"

namespace tributary::broker::test {
namespace {

using testing::ElementsAre;
using testing::UnorderedElementsAre;

TEST(OffsetsTopic, GroupsHash_IsJavas) {
  EXPECT_EQ(java_hash(""), 0);
  EXPECT_EQ(java_hash("my-group"), -1906497762);
  EXPECT_EQ(java_hash("gr\xC3\xBC\xC3\x9F"), 3186062);
  EXPECT_EQ(java_hash("\xF0\x9F\x98\x80"), 1772899);
  EXPECT_EQ(java_hash("polygenelubricants"), INT32_MIN);
  EXPECT_EQ(partition_of_key("polygenelubricants", 50), 0);
  EXPECT_EQ(partition_of_key("my-group", 50), 12);
}

class Groups : public BrokerTest {
 protected:
  Groups()
      : broker_(with({"offsets.topic.replication.factor=1", "offsets.topic.num.partitions=5",
                      "group.initial.rebalance.delay.ms=0"})) {}

  RunningBroker broker_;
  Client client_ = broker_.client();
};
TRIBUTARY_ON_SHARDS(Groups);

TEST_P(Groups, FindCoordinator_FirstOne_MakesTheTopicAndNamesThisBroker) {
  for (int16_t version = 0; version <= 6; ++version) {
    wire::FindCoordinatorRequest request;
    request.key = "g";
    request.coordinator_keys = {"g", "h"};
    const auto reply = client_.call<wire::FindCoordinatorResponse>(request, version);
    ASSERT_TRUE(reply) << version;
    if (version < 4) {
      EXPECT_EQ(reply->error_code, ErrorCode::kNone);
      EXPECT_EQ(reply->port, broker_.port());
    } else {
      ASSERT_EQ(reply->coordinators.size(), 2u);
      for (const auto& found : reply->coordinators) EXPECT_EQ(found.port, broker_.port());
      EXPECT_EQ(reply->coordinators[1].key, "h");
    }
  }
  wire::MetadataRequest metadata;
  metadata.topics.emplace().emplace_back().name = "__consumer_offsets";
  const auto topics = client_.call<wire::MetadataResponse>(metadata, 12);
  ASSERT_EQ(topics->topics.size(), 1u);
  EXPECT_EQ(topics->topics[0].partitions.size(), 5u);
  EXPECT_TRUE(topics->topics[0].is_internal);
}

TEST_P(Groups, FindCoordinator_OfWhatIsNotBuilt_EndsTheClient) {
  EXPECT_EQ(find_coordinator(client_, "g:AAAAAAAAAAAAAAAAAAAAAQ:0", 3, 6), ErrorCode::kInvalidRequest);
}

TEST_P(Groups, WithoutTheTopic_RequestsAreToldToLookForTheCoordinator) {
  const Topic topic = create_topic(client_, "t");
  EXPECT_EQ(commit(client_, {"g"}, topic, 0, 5), ErrorCode::kNotCoordinator);
  EXPECT_EQ(heartbeat(client_, {"g", "m", 1}), ErrorCode::kNotCoordinator);
}

TEST_P(Groups, OffsetCommitAndFetch_EveryVersion_AgreeOnManyGroups) {
  const Topic topic = create_topic(client_, "t", 4);
  ASSERT_EQ(find_coordinator(client_, "g"), ErrorCode::kNone);
  int64_t offset = 10;
  for (int16_t version = 2; version <= 10; ++version) {
    const std::string group = "g" + std::to_string(version);
    ASSERT_EQ(commit(client_, {group}, topic, 3, ++offset, version), ErrorCode::kNone) << version;
    for (int16_t fetch = 1; fetch <= 10; ++fetch) {
      EXPECT_EQ(committed(client_, group, topic, 3, fetch), offset) << version << " " << fetch;
      EXPECT_EQ(committed(client_, group, topic, 2, fetch), -1);
    }
  }
}

TEST_P(Groups, OffsetFetch_OfManyGroups_AnswersInTheirOrder) {
  const Topic topic = create_topic(client_, "t", 2);
  ASSERT_EQ(find_coordinator(client_, "g"), ErrorCode::kNone);
  std::vector<std::string> groups;
  for (int i = 0; i < 20; ++i) {
    groups.push_back("group-" + std::to_string(i));
    ASSERT_EQ(commit(client_, {groups.back()}, topic, i % 2, 100 + i), ErrorCode::kNone);
  }
  const auto reply = client_.call<wire::OffsetFetchResponse>(fetch_all_request(groups), 9);
  ASSERT_EQ(reply->groups.size(), 20u);
  for (int i = 0; i < 20; ++i) {
    const auto& found = reply->groups[static_cast<size_t>(i)];
    EXPECT_EQ(found.group_id, groups[static_cast<size_t>(i)]);
    ASSERT_EQ(found.topics.size(), 1u);
    EXPECT_EQ(found.topics[0].partitions.at(0).committed_offset, 100 + i);
  }
}

TEST_P(Groups, OffsetCommit_ToUnknownTopics_IsRefusedForThemAlone) {
  const Topic topic = create_topic(client_, "t");
  ASSERT_EQ(find_coordinator(client_, "g"), ErrorCode::kNone);
  const Membership by{"g"};
  auto request = commit_request(by, topic, 0, 5);
  auto& unknown = request.topics.emplace_back();
  unknown.name = "nowhere";
  unknown.topic_id = Uuid{{7}};
  unknown.partitions.emplace_back();
  request.topics[0].partitions.emplace_back().partition_index = 9;
  for (const int16_t version : {9, 10}) {
    const auto reply = client_.call<wire::OffsetCommitResponse>(request, version);
    std::map<std::pair<bool, int32_t>, ErrorCode> errors;
    for (const auto& answered : reply->topics) {
      const bool ours = version == 9 ? answered.name == "t" : answered.topic_id == topic.id;
      for (const auto& partition : answered.partitions)
        errors[{ours, partition.partition_index}] = partition.error_code;
    }
    EXPECT_EQ((errors[{true, 0}]), ErrorCode::kNone);
    EXPECT_EQ((errors[{true, 9}]), ErrorCode::kUnknownTopicOrPartition);
    EXPECT_EQ((errors[{false, 0}]),
              version == 9 ? ErrorCode::kUnknownTopicOrPartition : ErrorCode::kUnknownTopicId);
  }
}

TEST_P(Groups, Membership_JoinToLeave_GoesThroughItsStates) {
  ASSERT_EQ(find_coordinator(client_, "g"), ErrorCode::kNone);
  EXPECT_EQ(state_of(client_, "g"), "Dead");
  const Membership self = join_alone(client_, "g");
  EXPECT_EQ(state_of(client_, "g"), "Stable");
  EXPECT_EQ(heartbeat(client_, self), ErrorCode::kNone);
  EXPECT_EQ(heartbeat(client_, {"g", self.member_id, self.generation + 1}), ErrorCode::kIllegalGeneration);
  EXPECT_EQ(leave(client_, self), ErrorCode::kNone);
  EXPECT_EQ(state_of(client_, "g"), "Empty");
  EXPECT_EQ(heartbeat(client_, self), ErrorCode::kUnknownMemberId);
}

TEST_P(Groups, NodeOfItsOwnWithoutSettings_HasGroups) {
  RunningBroker broker(with());
  Client client = broker.client();
  EXPECT_EQ(find_coordinator(client, "g"), ErrorCode::kNone);
}

// A load looks up how far the topic was cleaned.
TEST_P(Groups, Heartbeat_WhileItsGroupIsLoaded_IsNoError) {
  BrokenDisk disk;
  RunningBroker broker(with({"offsets.topic.replication.factor=1", "offsets.topic.num.partitions=1"}),
                       on(disk));
  broker.stop();
  const std::string checkpoint = broker.data_directory() + "/cleaner-offset-checkpoint";
  std::ofstream(checkpoint) << "0\n0\n";
  broker.start();
  disk.holds_reads(checkpoint);
  Client client = broker.client();
  find_coordinator(client, "g");
  disk.await_reader();
  EXPECT_EQ(commit(client, {"g"}, {"t", {}}, 0, 5), ErrorCode::kCoordinatorLoadInProgress);
  EXPECT_EQ(heartbeat(client, {"g", "m", 1}), ErrorCode::kNone);
  disk.let_go();
  EXPECT_TRUE(eventually([&] { return heartbeat(client, {"g", "m", 1}) == ErrorCode::kUnknownMemberId; }));
}

TEST_P(Groups, JoinGroup_ClientGoneWhileParked_LeavesTheBrokerWell) {
  ASSERT_EQ(find_coordinator(client_, "g"), ErrorCode::kNone);
  const Membership first = join_alone(client_, "g");
  for (int i = 0; i < 20; ++i) {  // each waits for the first to join again, which it does not
    Client gone = broker_.client();
    const auto named = gone.call<wire::JoinGroupResponse>(join_request({"g"}), 9);
    gone.send(join_request({"g", std::string(named->member_id)}), 9);
  }
  ASSERT_TRUE(eventually([&] { return heartbeat(client_, first) == ErrorCode::kRebalanceInProgress; }));
  Client waiting = broker_.client();
  const auto named = waiting.call<wire::JoinGroupResponse>(join_request({"g"}), 9);
  waiting.send(join_request({"g", std::string(named->member_id)}), 9);
  broker_.stop();
}

TEST_P(Groups, DescribeGroups_OfMany_AnswersInTheirOrder) {
  ASSERT_EQ(find_coordinator(client_, "g"), ErrorCode::kNone);
  const Membership self = join_alone(client_, "b");
  wire::DescribeGroupsRequest request;
  request.groups = {"a", "b", "c"};
  request.include_authorized_operations = true;
  const auto old = client_.call<wire::DescribeGroupsResponse>(request, 5);
  ASSERT_EQ(old->groups.size(), 3u);
  EXPECT_EQ(old->groups[0].group_state, "Dead");
  EXPECT_EQ(old->groups[0].error_code, ErrorCode::kNone);
  EXPECT_EQ(old->groups[1].group_id, "b");
  EXPECT_EQ(old->groups[1].group_state, "Stable");
  EXPECT_EQ(old->groups[1].protocol_data, "range");
  ASSERT_EQ(old->groups[1].members.size(), 1u);
  EXPECT_EQ(old->groups[1].members[0].member_id, self.member_id);
  EXPECT_EQ(old->groups[1].members[0].client_host, "/127.0.0.1");
  EXPECT_EQ(old->groups[1].authorized_operations, 1 << 3 | 1 << 6 | 1 << 8 | 1 << 10 | 1 << 11);
  const auto now = client_.call<wire::DescribeGroupsResponse>(request, 6);
  EXPECT_EQ(now->groups[0].error_code, ErrorCode::kGroupIdNotFound);
}

TEST_P(Groups, ListGroups_FiltersByStateAndType) {
  const Topic topic = create_topic(client_, "t");
  ASSERT_EQ(find_coordinator(client_, "g"), ErrorCode::kNone);
  for (const std::string group : {"a", "b", "c"}) {
    ASSERT_EQ(commit(client_, {group}, topic, 0, 1), ErrorCode::kNone);
  }
  join_alone(client_, "m");
  const auto list = [&](std::vector<std::string_view> states, std::vector<std::string_view> types) {
    wire::ListGroupsRequest request;
    request.states_filter = std::move(states);
    request.types_filter = std::move(types);
    const auto reply = client_.call<wire::ListGroupsResponse>(request, 5);
    EXPECT_EQ(reply->error_code, ErrorCode::kNone);
    std::vector<std::string> ids;
    for (const auto& group : reply->groups) {
      EXPECT_EQ(group.group_type, "classic");
      ids.emplace_back(group.group_id);
    }
    return ids;
  };
  EXPECT_THAT(list({}, {}), UnorderedElementsAre("a", "b", "c", "m"));
  EXPECT_THAT(list({"stable"}, {}), UnorderedElementsAre("m"));
  EXPECT_THAT(list({" Empty", "Dead"}, {"Classic"}), UnorderedElementsAre("a", "b", "c"));
  EXPECT_THAT(list({}, {"consumer"}), ElementsAre());
}

TEST_P(Groups, DeleteGroups_AnswersForEachGroup) {
  const Topic topic = create_topic(client_, "t");
  ASSERT_EQ(find_coordinator(client_, "g"), ErrorCode::kNone);
  ASSERT_EQ(commit(client_, {"idle"}, topic, 0, 1), ErrorCode::kNone);
  join_alone(client_, "busy");
  wire::DeleteGroupsRequest request;
  request.groups_names = {"idle", "busy", "unknown", "idle"};
  const auto reply = client_.call<wire::DeleteGroupsResponse>(request, 2);
  ASSERT_EQ(reply->results.size(), 3u);
  EXPECT_EQ(reply->results[0].error_code, ErrorCode::kNone);
  EXPECT_EQ(reply->results[1].error_code, ErrorCode::kNonEmptyGroup);
  EXPECT_EQ(reply->results[2].error_code, ErrorCode::kGroupIdNotFound);
  EXPECT_EQ(committed(client_, "idle", topic, 0), -1);
}

TEST_P(Groups, OffsetDelete_RemovesWhatItNames) {
  const Topic topic = create_topic(client_, "t", 2);
  ASSERT_EQ(find_coordinator(client_, "g"), ErrorCode::kNone);
  ASSERT_EQ(commit(client_, {"g"}, topic, 0, 1), ErrorCode::kNone);
  ASSERT_EQ(commit(client_, {"g"}, topic, 1, 2), ErrorCode::kNone);
  wire::OffsetDeleteRequest request;
  request.group_id = "g";
  auto& asked = request.topics.emplace_back();
  asked.name = "t";
  asked.partitions.emplace_back().partition_index = 0;
  const auto reply = client_.call<wire::OffsetDeleteResponse>(request, 0);
  EXPECT_EQ(reply->error_code, ErrorCode::kNone);
  EXPECT_EQ(committed(client_, "g", topic, 0), -1);
  EXPECT_EQ(committed(client_, "g", topic, 1), 2);
}

TEST_P(Groups, DeletedTopic_TakesItsOffsetsAlong) {
  const Topic topic = create_topic(client_, "t");
  const Topic other = create_topic(client_, "other");
  ASSERT_EQ(find_coordinator(client_, "g"), ErrorCode::kNone);
  for (int i = 0; i < 20; ++i) {
    const std::string group = "g" + std::to_string(i);
    ASSERT_EQ(commit(client_, {group}, topic, 0, 1), ErrorCode::kNone);
    ASSERT_EQ(commit(client_, {group}, other, 0, 2), ErrorCode::kNone);
  }
  client_.call<wire::DeleteTopicsResponse>(delete_request("t"), 6);
  const Topic again = create_topic(client_, "t");
  for (int i = 0; i < 20; ++i) {
    const std::string group = "g" + std::to_string(i);
    EXPECT_TRUE(eventually([&] { return committed(client_, group, again, 0) == -1; })) << group;
    EXPECT_EQ(committed(client_, group, other, 0), 2);
  }
}

TEST_P(Groups, OffsetsTopicDeleted_CoordinatorsGoAndComeAgain) {
  const Topic topic = create_topic(client_, "t");
  ASSERT_EQ(find_coordinator(client_, "g"), ErrorCode::kNone);
  ASSERT_EQ(commit(client_, {"g"}, topic, 0, 5), ErrorCode::kNone);
  join_alone(client_, "m");
  set_configs(client_, kTopicConfigs, "__consumer_offsets", {{"tributary.protected", "false"}});
  client_.call<wire::DeleteTopicsResponse>(delete_request("__consumer_offsets"), 6);
  EXPECT_EQ(commit(client_, {"g"}, topic, 0, 6), ErrorCode::kNotCoordinator);
  ASSERT_EQ(find_coordinator(client_, "g"), ErrorCode::kNone);
  EXPECT_EQ(committed(client_, "g", topic, 0), -1);
  EXPECT_EQ(state_of(client_, "m"), "Dead");
}

TEST_P(Groups, Metrics_TellOfGroups) {
  const Topic topic = create_topic(client_, "t");
  ASSERT_EQ(find_coordinator(client_, "g"), ErrorCode::kNone);
  ASSERT_EQ(commit(client_, {"g"}, topic, 0, 5), ErrorCode::kNone);
  join_alone(client_, "m");
  EXPECT_TRUE(eventually(
      [&] { return broker_.metric("kafka_server_group_coordinator_metrics_num_partitions") == 5; }));
  EXPECT_EQ(broker_.metric("kafka_server_group_coordinator_metrics_offset_commit_count"), 1);
  EXPECT_EQ(broker_.metric("kafka_coordinator_group_groupmetadatamanager_numgroupsstable"), 1);
  EXPECT_EQ(broker_.metric("tributary_group_loads_total"), 5);
  EXPECT_EQ(broker_.metric("tributary_group_view_rebuilds_total"), 0);
}

// ---- consumer groups and streams groups

class ModernGroups : public testing::Test {
 protected:
  static constexpr int8_t kTopicRule = 2, kGroupRule = 3, kClusterRule = 4, kAll = 2, kCreate = 5, kDeny = 2,
                          kAllow = 3;

  ModernGroups() {
    create_topic(client_, "t", 2);
    EXPECT_TRUE(eventually([&] { return find_coordinator(client_, "g") == ErrorCode::kNone; }));
    EXPECT_TRUE(eventually([&] { return described() == ErrorCode::kGroupIdNotFound; }));
    consumer_.topic_partitions.emplace();
    streams_.active_tasks = streams_.standby_tasks = streams_.warmup_tasks.emplace();
    streams_.topology.emplace().subtopologies = {
        {.subtopology_id = "0", .source_topics = {"t"}, .state_changelog_topics = {{.name = "log"}}}};
  }

  void deny(int8_t type, std::string_view name, int8_t operation) {
    const wire::CreateAclsRequest request{
        {{type, name, 3, "User:*", "*", kAll, kAllow}, {type, name, 3, "User:*", "*", operation, kDeny}}};
    EXPECT_EQ(client_.call<wire::CreateAclsResponse>(request, 3)->results.at(1).error_code, ErrorCode::kNone);
  }
  auto join_consumer() { return client_.call<wire::ConsumerGroupHeartbeatResponse>(consumer_, 1); }
  auto join_streams() { return client_.call<wire::StreamsGroupHeartbeatResponse>(streams_, 0); }
  bool comes_to_have(size_t partitions) {
    return eventually([&] {
      const auto reply = join_consumer();
      size_t count = 0;
      for (const auto& topic : reply->assignment.value().topic_partitions) count += topic.partitions.size();
      return count == partitions;
    });
  }
  bool comes_to_say(std::string_view detail) {
    return eventually(
        [&] { return join_streams()->status->at(0).status_detail.find(detail) != std::string_view::npos; });
  }
  ErrorCode described() {
    return client_.call<wire::ConsumerGroupDescribeResponse>(wire::ConsumerGroupDescribeRequest{{"g"}}, 1)
        ->groups.at(0)
        .error_code;
  }

  RunningBroker broker_{{"network.threads=3", "offsets.topic.num.partitions=1",
                         "share.coordinator.state.topic.num.partitions=3",
                         "allow.everyone.if.no.acl.found=true",
                         "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                         "group.consumer.assignment.interval.ms=0", "group.streams.assignment.interval.ms=0",
                         "group.streams.initial.rebalance.delay.ms=0"}};
  Client client_ = broker_.client();
  wire::ConsumerGroupHeartbeatRequest consumer_{
      .group_id = "g", .member_id = "m", .rebalance_timeout_ms = 60'000, .subscribed_topic_regex = "t.*"};
  wire::StreamsGroupHeartbeatRequest streams_{
      .group_id = "s", .member_id = "m", .rebalance_timeout_ms = 60'000};
};

TEST_F(ModernGroups, Group_FollowsTopicsAndSettings_AndSurvivesARestart) {
  EXPECT_TRUE(comes_to_have(2));
  client_.call<wire::CreatePartitionsResponse>(
      wire::CreatePartitionsRequest{{{"t", 3, std::nullopt}}, 30'000}, 3);
  EXPECT_TRUE(comes_to_have(3));
  create_topic(client_, "two");
  EXPECT_TRUE(comes_to_have(4));
  client_.call<wire::DeleteTopicsResponse>(delete_request("t"), 6);
  EXPECT_TRUE(comes_to_have(1));
  set_configs(client_, 32, "g", {{"consumer.heartbeat.interval.ms", "7000"}});
  EXPECT_TRUE(eventually([&] { return join_consumer()->heartbeat_interval_ms == 7000; }));
  broker_.restart();
  EXPECT_TRUE(eventually(
      [&] { return broker_.metric("kafka_server_group_coordinator_metrics_consumer_group_count") == 1; }));
  const auto listed = broker_.client().call<wire::ListGroupsResponse>(
      wire::ListGroupsRequest{.types_filter = {"Consumer"}}, 5);
  EXPECT_EQ(listed->groups.at(0).group_state, "Stable");
}

TEST_F(ModernGroups, Consumers_NeedRightsOnGroupAndTopics) {
  EXPECT_TRUE(comes_to_have(2));
  deny(kTopicRule, "t", kAll);
  EXPECT_TRUE(eventually([&] { return described() == ErrorCode::kTopicAuthorizationFailed; }));
  EXPECT_TRUE(comes_to_have(0));
  consumer_.subscribed_topic_names.emplace(1, "t");
  EXPECT_EQ(join_consumer()->error_code, ErrorCode::kTopicAuthorizationFailed);
  EXPECT_EQ(join_streams()->error_code, ErrorCode::kTopicAuthorizationFailed);
  deny(kGroupRule, "g", kAll);
  EXPECT_TRUE(eventually([&] { return described() == ErrorCode::kGroupAuthorizationFailed; }));
  EXPECT_EQ(join_consumer()->error_code, ErrorCode::kGroupAuthorizationFailed);
}

TEST_F(ModernGroups, InternalTopics_AreCreated_OrTheStatusSaysWhyNot) {
  EXPECT_TRUE(eventually([&] { return !join_streams()->active_tasks.value().empty(); }));
  streams_.group_id = "other";
  auto& changelog = streams_.topology->subtopologies[0].state_changelog_topics[0];
  changelog = {.name = "wide", .replication_factor = 3};
  EXPECT_TRUE(comes_to_say("cannot create wide"));
  deny(kTopicRule, "wide", kCreate);
  deny(kClusterRule, "kafka-cluster", kCreate);
  EXPECT_TRUE(comes_to_say("lacks CREATE on topic wide"));
  changelog.name = "__consumer_offsets";
  EXPECT_EQ(join_streams()->error_code, ErrorCode::kStreamsInvalidTopology);
}

class ShareGroups : public ModernGroups {
 protected:
  auto join() {
    const wire::ShareGroupHeartbeatRequest request{
        .group_id = "q", .member_id = "m", .subscribed_topic_names = std::vector<std::string_view>{"t"}};
    return client_.call<wire::ShareGroupHeartbeatResponse>(request, 1);
  }
  bool comes_to_be_assigned() {
    return eventually([&] {
      const auto reply = join();
      return reply->assignment && !reply->assignment->topic_partitions.empty();
    });
  }
  void leave() {
    const wire::ShareGroupHeartbeatRequest request{.group_id = "q", .member_id = "m", .member_epoch = -1};
    EXPECT_EQ(client_.call<wire::ShareGroupHeartbeatResponse>(request, 1)->error_code, ErrorCode::kNone);
  }
  auto alter(Offset start) {
    return client_.call<wire::AlterShareGroupOffsetsResponse>(
        wire::AlterShareGroupOffsetsRequest{"q", {{"t", {{0, start}}}}}, 0);
  }
  // The start offset and the lag of each partition.
  std::vector<std::pair<Offset, int64_t>> offsets() {
    const wire::DescribeShareGroupOffsetsRequest request{{{"q", std::nullopt}}};
    const auto reply = client_.call<wire::DescribeShareGroupOffsetsResponse>(request, 1);
    std::vector<std::pair<Offset, int64_t>> all;
    for (const auto& topic : reply->groups.at(0).topics) {
      for (const auto& one : topic.partitions) all.emplace_back(one.start_offset, one.lag);
    }
    return all;
  }
};

TEST_F(ShareGroups, Offsets_AreInitializedAlteredAndDeleted) {
  using testing::Pair;
  ASSERT_TRUE(comes_to_be_assigned());
  EXPECT_THAT(offsets(), testing::ElementsAre(Pair(-1, -1), Pair(-1, -1)));
  EXPECT_EQ(alter(0)->error_code, ErrorCode::kNonEmptyGroup);
  leave();
  EXPECT_EQ(alter(0)->responses.at(0).partitions.at(0).error_code, ErrorCode::kNone);
  EXPECT_THAT(offsets(), testing::ElementsAre(Pair(0, 0), Pair(-1, -1)));
  const wire::ListGroupsRequest list{.types_filter = {"Share"}};
  EXPECT_EQ(client_.call<wire::ListGroupsResponse>(list, 5)->groups.at(0).group_state, "Empty");
  const auto deleted = client_.call<wire::DeleteGroupsResponse>(wire::DeleteGroupsRequest{{"q"}}, 3);
  EXPECT_EQ(deleted->results.at(0).error_code, ErrorCode::kNone);
  EXPECT_TRUE(offsets().empty());
}

TEST_F(ShareGroups, Clients_NeedRightsAndTheFeature) {
  ASSERT_TRUE(comes_to_be_assigned());
  leave();
  deny(kTopicRule, "t", kAll);
  EXPECT_TRUE(eventually([&] { return offsets().empty(); }));
  EXPECT_EQ(join()->error_code, ErrorCode::kTopicAuthorizationFailed);
  EXPECT_EQ(alter(0)->responses.at(0).partitions.at(0).error_code, ErrorCode::kTopicAuthorizationFailed);
  deny(kGroupRule, "q", kAll);
  EXPECT_TRUE(eventually([&] { return alter(0)->error_code == ErrorCode::kGroupAuthorizationFailed; }));
  const wire::UpdateFeaturesRequest off{.feature_updates = {{.feature = "share.version", .upgrade_type = 2}}};
  ASSERT_EQ(client_.call<wire::UpdateFeaturesResponse>(off, 2)->error_code, ErrorCode::kNone);
  EXPECT_TRUE(eventually([&] { return join()->error_code == ErrorCode::kUnsupportedVersion; }));
}

TEST_F(ModernGroups, AtLevelZero_ClientsAreToldTheCommand) {
  const wire::UpdateFeaturesRequest off{.feature_updates = {{.feature = "group.version", .upgrade_type = 2}}};
  ASSERT_EQ(client_.call<wire::UpdateFeaturesResponse>(off, 2)->error_code, ErrorCode::kNone);
  EXPECT_TRUE(eventually([&] { return described() == ErrorCode::kUnsupportedVersion; }));
  EXPECT_THAT(std::string(join_consumer()->error_message.value()),
              testing::HasSubstr("tributary feature upgrade"));
  EXPECT_EQ(join_streams()->error_code, ErrorCode::kNone);
}

}  // namespace
}  // namespace tributary::broker::test
