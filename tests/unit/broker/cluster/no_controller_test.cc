// What clients of a broker get while its cluster has no active controller.
#include "../group_client.h"
#include "../two_voters.h"

namespace tributary::broker::test {
namespace {

// One of two voters. When the other has gone, there is no majority.
class Abandoned : public testing::Test {
 protected:
  const std::unique_ptr<RunningBroker> broker_ = std::move(TwoVoters().nodes[0]);
};

// Otherwise the client's next requests, on the same connection, would wait too.
TEST_F(Abandoned, RequestThatNeedsTheController_IsAnsweredBeforeTheControllerIsGivenUp) {
  Client client = broker_->client();
  const timeval delay{kTimeoutSeconds / 2, 0};  // the broker looks for a controller for twice as long
  ::setsockopt(client.descriptor(), SOL_SOCKET, SO_RCVTIMEO, &delay, sizeof delay);
  wire::MetadataRequest metadata;
  metadata.topics.emplace().emplace_back().name = "missing";
  const auto described = client.call<wire::MetadataResponse>(metadata, 12);
  ASSERT_TRUE(described && described->topics.size() == 1);
  EXPECT_EQ(described->topics[0].error_code, ErrorCode::kUnknownTopicOrPartition);
  EXPECT_EQ(find_coordinator(client, "g"), ErrorCode::kCoordinatorNotAvailable);
  wire::InitProducerIdRequest idempotent;
  idempotent.transactional_id = std::nullopt;
  ErrorCode error = ErrorCode::kNone;
  for (int given = 0; given <= 1000 && error == ErrorCode::kNone; ++given) {  // it may have a block in stock
    const auto producer = client.call<wire::InitProducerIdResponse>(idempotent, 4);
    ASSERT_TRUE(producer);
    error = producer->error_code;
  }
  EXPECT_EQ(error, ErrorCode::kCoordinatorLoadInProgress);
}

// Another broker may lead by now, and have this offset. After OFFSET_OUT_OF_RANGE the consumer would start
// from the beginning.
TEST(CutOffLeader, OffsetBeyondItsLog_IsNotCalledOutOfRange) {
  TwoVoters cluster({"default.replication.factor=1"});
  Client client = cluster.nodes[0]->client();
  const Topic topic = create_topic(client, "t", 2);
  int32_t led = 0;
  ASSERT_TRUE(eventually(
      [&] { return produce(client, topic, BatchSpec{}, led = 1 - led).error == ErrorCode::kNone; }));
  const auto error_at = [&](Offset offset) {
    const auto reply =
        client.call<wire::FetchResponse>(fetch_request(topic, {.offset = offset, .partition = led}), 17);
    return only_partition(reply) != nullptr ? only_partition(reply)->error_code
                                            : ErrorCode::kUnknownServerError;
  };
  EXPECT_TRUE(eventually([&] { return error_at(100) == ErrorCode::kOffsetOutOfRange; }));
  cluster.nodes[1].reset();
  EXPECT_TRUE(eventually([&] { return error_at(100) == ErrorCode::kNotLeaderOrFollower; }));
  EXPECT_EQ(error_at(0), ErrorCode::kNone);
  wire::OffsetForLeaderEpochRequest epoch;
  epoch.replica_id = -1;
  epoch.topics.emplace_back().topic = "t";
  epoch.topics[0].partitions.emplace_back().partition = led;
  EXPECT_EQ(
      client.call<wire::OffsetForLeaderEpochResponse>(epoch, 4)->topics.at(0).partitions.at(0).error_code,
      ErrorCode::kNone)
      << "no other broker has a replica";
}

// Another broker may lead by now. It would not have the record.
TEST(CutOffLeader, RecordThatOnlyItHas_IsNotAcknowledged) {
  TwoVoters cluster;
  Client client = cluster.nodes[0]->client();
  auto create = create_request("t", -1);
  create.topics[0].replication_factor = -1;
  create.topics[0].configs = {{"min.insync.replicas", "2", {}}};
  create.topics[0].assignments = {{0, {1, 2}, {}}};
  const Topic topic{"t", client.call<wire::CreateTopicsResponse>(create, 7)->topics.at(0).topic_id};
  const auto batch = make_batch({});
  ASSERT_TRUE(eventually([&] { return produce(client, topic, batch, 0, 1).error == ErrorCode::kNone; }));
  cluster.nodes[1].reset();
  EXPECT_TRUE(
      eventually([&] { return produce(client, topic, batch, 0, 1).error == ErrorCode::kNotEnoughReplicas; }));
}

}  // namespace
}  // namespace tributary::broker::test
