// Clients and followers notice nothing when shards move between threads.
#include "two_voters.h"

namespace tributary::broker::test {
namespace {

class MovingShards : public BrokerTest {
 protected:
  static constexpr int32_t kPartitions = 8;
  static constexpr double kMoves = 6;

  static double moves_of(const RunningBroker& broker) {
    return broker.metric("tributary_network_shard_moves_total");
  }
  // Sends two batches to each partition without waiting. They must get `offset` and the next one.
  static void produce_in_order(Client& client, const Topic& topic, int64_t offset) {
    const auto batch = make_batch({.records = 1});
    for (int32_t i = 0; i < 2 * kPartitions; ++i)
      client.send(produce_request(topic, i % kPartitions, batch), 9);
    for (int32_t i = 0; i < 2 * kPartitions; ++i) {
      const Produced produced = outcome_of(client.receive<wire::ProduceResponse>(9));
      ASSERT_EQ(produced.error, ErrorCode::kNone);
      ASSERT_EQ(produced.base_offset, offset + i / kPartitions);
    }
  }
  // All partitions are led by the first broker, and followed by the second.
  static Topic create_replicated(Client& client, const Configs& configs) {
    wire::CreateTopicsRequest request = create_request("replicated", -1, configs);
    request.topics[0].replication_factor = -1;
    for (int32_t i = 0; i < kPartitions; ++i) request.topics[0].assignments.push_back({i, {1, 2}, {}});
    Topic topic{"replicated", {}};
    EXPECT_TRUE(eventually([&] {
      const auto reply = client.call<wire::CreateTopicsResponse>(request, 7);
      topic.id = reply->topics.at(0).topic_id;
      return reply->topics[0].error_code == ErrorCode::kNone;
    }));
    for (int32_t i = 0; i < kPartitions; ++i)
      EXPECT_TRUE(
          eventually([&] { return produce(client, topic, {.records = 1}, i).error == ErrorCode::kNone; }));
    return topic;
  }
  static void replicate_during_moves(const TwoVoters& cluster, const Configs& configs) {
    Client client = cluster.nodes[0]->client();
    const Topic topic = create_replicated(client, configs);
    const double enough = moves_of(*cluster.nodes[1]) + kMoves;
    for (int64_t offset = 1; moves_of(*cluster.nodes[1]) < enough; offset += 2)
      ASSERT_NO_FATAL_FAILURE(produce_in_order(client, topic, offset));
  }
};

INSTANTIATE_TEST_SUITE_P(Shards, MovingShards, testing::Values(3, 8), testing::PrintToStringParamName());

TEST_P(MovingShards, Produces_KeepTheirOrder_AndWakeAWaitingFetch) {
  RunningBroker broker(with({"network.threads.sharing=random"}));
  Client producer = broker.client(), consumer = broker.client();
  const Topic topic = create_topic(producer, "moving", kPartitions);
  const size_t batch_bytes = make_batch({.records = 1}).size();
  for (int64_t offset = 0; moves_of(broker) < kMoves; offset += 2) {
    auto all = empty_fetch(
        {.max_wait_ms = 600'000, .min_bytes = static_cast<int32_t>(batch_bytes) * 2 * kPartitions});
    for (int32_t i = 0; i < kPartitions; ++i) add_partition(all, topic, {.offset = offset, .partition = i});
    consumer.send(all, 17);
    ASSERT_NO_FATAL_FAILURE(produce_in_order(producer, topic, offset));
    const auto reply = consumer.receive<wire::FetchResponse>(17);
    ASSERT_TRUE(reply);
    ASSERT_THAT(reply->responses.at(0).partitions, testing::SizeIs(kPartitions));
    for (const auto& partition : reply->responses[0].partitions)
      ASSERT_THAT(base_offsets(*partition.records), testing::ElementsAre(offset, offset + 1));
  }
}

TEST_P(MovingShards, Follower_GetsAllRecords) {
  replicate_during_moves(TwoVoters(with({"network.threads.sharing=random"})), {{"min.insync.replicas", "2"}});
}

TEST_P(MovingShards, Follower_ThatSyncsEachBatch_GetsAllRecords) {
  replicate_during_moves(TwoVoters(with({"network.threads.sharing=random"})),
                         {{"min.insync.replicas", "2"}, {"flush.messages", "1"}});
}

TEST_P(MovingShards, ShardsOfOneThread_ShareOneFetchSession) {
  const TwoVoters cluster(with({"network.threads.sharing=adaptive"}));
  Client client = cluster.nodes[0]->client();
  create_replicated(client, {{"min.insync.replicas", "2"}});
  EXPECT_LE(cluster.nodes[0]->metric("kafka_server_fetchsessioncache_numincrementalfetchsessions"),
            1 + moves_of(*cluster.nodes[1]));
}

}  // namespace
}  // namespace tributary::broker::test
