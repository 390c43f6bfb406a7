#include "tributary/control/tiered_requests.h"

#include <gmock/gmock.h>

#include "test_cluster.h"
#include "tributary/control/current_settings.h"

namespace tributary::control {
namespace {

using testing::HasSubstr;
constexpr auto kRefused = wire::ErrorCode::kInvalidReplicaAssignment;

// Broker 3 is one of Apache Kafka. Its controllers store a boolean as the client wrote it.
class TieredRequests : public testing::Test {
 protected:
  void SetUp() override {
    for (const auto& broker : {broker_record(1), broker_record(2), other_broker_record(3)})
      ASSERT_TRUE(replay_.apply(broker));
    add_topic("tiered", 1, {1, 2});
    add_topic("ours", 2, {1, 2});
    add_topic("mixed", 3, {1, 3});
    add_topic("astray", 4, {1, 3});
    for (const char* topic : {"tiered", "astray"})
      ASSERT_TRUE(
          replay_.apply(config_record(ResourceType::kTopic, topic, "remote.storage.enable", " True")));
    image_ = replay_.image();
  }
  void add_topic(std::string_view name, uint8_t id, const std::vector<int32_t>& replicas) {
    ASSERT_TRUE(replay_.apply(topic_record(name, test_id(id))));
    ASSERT_TRUE(replay_.apply(partition(test_id(id), 0, replicas)));
  }

  Replay replay_;
  ImagePtr image_;
  wire::Arena arena_;
};

TEST_F(TieredRequests, BooleanInAnyCase_Counts) {
  EXPECT_TRUE(resolve_log_config(*image_, {}, NodeId{1}, "tiered").remote_storage);
  EXPECT_FALSE(resolve_log_config(*image_, {}, NodeId{1}, "ours").remote_storage);
}

TEST_F(TieredRequests, NewTopics_NeedAnAssignmentWithoutKafkasBrokers) {
  wire::CreateTopicsRequest request;
  const auto add = [&](std::string_view name, std::string_view enabled, const std::vector<int32_t>& brokers) {
    auto& topic = request.topics.emplace_back();
    topic.name = name;
    topic.configs = {{"remote.storage.enable", enabled, {}}};
    if (!brokers.empty()) topic.assignments = {{0, brokers, {}}};
  };
  add("anywhere", "true", {});
  add("on-kafka", "TRUE", {1, 3});
  add("on-ours", "true", {1, 2});
  add("plain", "false", {});
  add("tiered", "true", {});  // the controller says that it exists
  const auto refused = refuse_tiered(*image_, request, arena_);
  ASSERT_EQ(refused.topics.size(), 2u);
  EXPECT_EQ(refused.topics[0].error_code, kRefused);
  EXPECT_THAT(std::string(refused.topics[0].error_message.value_or("")),
              HasSubstr("assign the replicas yourself"));
  EXPECT_THAT(std::string(refused.topics[1].error_message.value_or("")), HasSubstr("Broker 3 cannot"));
  ASSERT_EQ(request.topics.size(), 3u);
  EXPECT_EQ(request.topics[0].name, "on-ours");
}

TEST_F(TieredRequests, NewPartitions_NeedOneToo) {
  wire::CreatePartitionsRequest request;
  request.topics = {
      {"tiered", 2, std::nullopt, {}}, {"ours", 2, std::nullopt, {}}, {"astray", 2, {{{{1, 2}, {}}}}, {}}};
  const auto refused = refuse_tiered(*image_, request, arena_);
  ASSERT_EQ(refused.results.size(), 1u);
  EXPECT_EQ(refused.results[0].name, "tiered");
  EXPECT_EQ(request.topics.size(), 2u);
}

TEST_F(TieredRequests, Reassignment_AddsNoBrokerOfKafka) {
  wire::AlterPartitionReassignmentsRequest request;
  for (const char* topic : {"tiered", "ours", "astray", "unknown"})
    request.topics.push_back({topic, {{-1, std::nullopt, {}}, {0, std::vector{2, 3}, {}}}, {}});
  const auto refused = refuse_tiered(*image_, request, arena_);
  ASSERT_EQ(refused.responses.size(), 1u);
  EXPECT_EQ(refused.responses[0].name, "tiered");
  EXPECT_EQ(refused.responses[0].partitions.at(1).error_code, kRefused);
  EXPECT_EQ(request.topics.size(), 3u);
}

TEST_F(TieredRequests, TopicWithAReplicaOnKafka_DoesNotBecomeTiered) {
  wire::IncrementalAlterConfigsRequest request;
  for (const char* topic : {"ours", "mixed", "astray", "unknown"})
    request.resources.push_back(
        {static_cast<int8_t>(ResourceType::kTopic), topic, {{"remote.storage.enable", 0, "true", {}}}, {}});
  const auto refused = refuse_tiered(*image_, request, arena_);
  ASSERT_EQ(refused.responses.size(), 1u);
  EXPECT_EQ(refused.responses[0].resource_name, "mixed");
  EXPECT_EQ(refused.responses[0].error_code, kRefused);
}

}  // namespace
}  // namespace tributary::control
