// The APIs of the share coordinator, as another broker sends them.
#include "broker/share_state/state_messages.h"
#include "group_client.h"
#include "running_broker.h"

namespace tributary::broker::test {
namespace {

class ShareStates : public BrokerTest {
 protected:
  using enum share::Verb;

  void begin(const std::string& setting = "share.coordinator.write.timeout.ms=30000") {
    broker_.emplace(with({"share.coordinator.state.topic.num.partitions=2", setting}));
    Client client = broker_->client();
    key_ = {"a:b", create_topic(client, "t").id, 0};
    EXPECT_FALSE(std::filesystem::exists(broker_->state_directory() + "/shares"));
    ASSERT_TRUE(eventually([&] { return find_coordinator(client, key_.text(), 2, 6) == ErrorCode::kNone; }));
    ASSERT_EQ(ask<kInitialize>({.state_epoch = 1, .start = 0}).error, ErrorCode::kNone);
  }

  template <share::Verb kVerb>
  share::Outcome ask(const share::State& state = {},
                     int16_t version = StateApi<kVerb>::Request::kMaxVersion) {
    typename StateApi<kVerb>::Request request{.group_id = key_.group};
    request.topics.emplace_back().topic_id = key_.topic;
    put_share_state(state, request.topics[0].partitions.emplace_back());
    share::Outcome outcome;
    EXPECT_TRUE(eventually([&] {
      const auto reply = broker_->client().call<typename StateApi<kVerb>::Response>(request, version);
      const auto& one = reply->results.at(0).partitions.at(0);
      outcome = {one.error_code, "", share_state_of(one)};
      return outcome.error != ErrorCode::kCoordinatorLoadInProgress &&
             outcome.error != ErrorCode::kNotCoordinator;
    }));
    return outcome;
  }

  // Each of them is an update.
  std::vector<share::StateBatch> accept_some() {
    std::vector<share::StateBatch> batches;
    for (Offset offset = 2; offset < 20; offset += 2) {
      batches.push_back({offset, offset, share::RecordState::kAcknowledged, 1});
      EXPECT_EQ(ask<kWrite>({1, 0, 1, static_cast<int32_t>(batches.size()), {batches.back()}}).error,
                ErrorCode::kNone);
    }
    return batches;
  }

  std::optional<RunningBroker> broker_;
  share::Key key_;
};
TRIBUTARY_ON_SHARDS(ShareStates);

TEST_P(ShareStates, AllUpdates_SurviveAStopAndAKill) {
  begin();
  const auto batches = accept_some();
  EXPECT_EQ(broker_->metric("kafka_server_share_coordinator_metrics_write_total"), 9);
  broker_->restart();
  EXPECT_EQ(ask<kRead>({.leader_epoch = 4}).state.batches, batches);
  broker_->kill_and_restart();
  EXPECT_EQ(ask<kSummarize>().state, (share::State{1, 4, 1, 9}));
  EXPECT_EQ(ask<kSummarize>({}, 0).state.finished, -1);
  EXPECT_EQ(ask<kWrite>({1, 3}, 0).error, ErrorCode::kFencedLeaderEpoch);
  EXPECT_EQ(ask<kDelete>().error, ErrorCode::kNone);
  EXPECT_EQ(ask<kRead>({.leader_epoch = 4}).error, ErrorCode::kInvalidRequest);
}

TEST_P(ShareStates, PrunedLog_IsEnoughWithoutTheView) {
  begin("share.coordinator.state.topic.prune.interval.ms=20");
  const auto batches = accept_some();
  EXPECT_TRUE(eventually([&] { return broker_->metric("tributary_share_state_prunes_total") > 0; }));
  broker_->stop();
  std::filesystem::remove_all(broker_->state_directory() + "/shares");
  broker_->start();
  EXPECT_EQ(ask<kRead>({.leader_epoch = 0}).state.batches, batches);
}

TEST_P(ShareStates, OfADeletedTopic_AreForgotten) {
  begin();
  EXPECT_EQ(broker_->metric("tributary_share_state_keys"), 1);
  ASSERT_TRUE(broker_->client().call<wire::DeleteTopicsResponse>(delete_request("t"), 6));
  EXPECT_TRUE(eventually([&] { return broker_->metric("tributary_share_state_keys") == 0; }));
  EXPECT_EQ(ask<kSummarize>().error, ErrorCode::kUnknownTopicOrPartition);
}

TEST_P(ShareStates, OfAnUnknownTopic_AreDescribedAsNoOffset) {
  begin();
  wire::DescribeShareGroupOffsetsRequest request{{{"jobs"}}};
  request.groups[0].topics.emplace().push_back({.topic_name = "missing", .partitions = {0}});
  const auto reply = broker_->client().call<wire::DescribeShareGroupOffsetsResponse>(request, 1);
  ASSERT_TRUE(reply);
  const auto& answer = reply->groups.at(0).topics.at(0).partitions.at(0);
  EXPECT_EQ(answer.error_code, ErrorCode::kNone);
  EXPECT_EQ(answer.start_offset, -1);
}

TEST_P(ShareStates, BadRequests_AreRefusedAsByKafka) {
  begin();
  Client client = broker_->client();
  EXPECT_EQ(find_coordinator(client, key_.text(), 2, 5), ErrorCode::kInvalidRequest);
  EXPECT_EQ(find_coordinator(client, "jobs", 2, 6), ErrorCode::kInvalidRequest);
  const auto reply = client.call<wire::DeleteShareGroupStateResponse>(
      wire::DeleteShareGroupStateRequest{.group_id = "jobs", .topics = {{key_.topic}}}, 0);
  EXPECT_TRUE(reply && reply->results.empty());
}

}  // namespace
}  // namespace tributary::broker::test
