#include "fake_broker.h"
#include "tributary/ops/broker_verbs.h"

namespace tributary::ops {
namespace {

// `replicas` says where partition t-0 is, for each request anew.
void start_with_one_partition(test::FakeBroker& broker, const std::vector<int32_t>& brokers,
                              const std::function<std::vector<int32_t>()>& replicas) {
  const auto answer = [&broker, brokers, replicas](int16_t version, wire::Reader&, wire::Writer& out) {
    wire::MetadataResponse response;
    for (const int32_t id : brokers)
      response.brokers.push_back({id, "127.0.0.1", broker.address().port, std::nullopt, {}});
    auto& topic = response.topics.emplace_back();
    topic.name = "t";
    topic.partitions.emplace_back().replica_nodes = replicas();
    response.encode(out, version);
    return true;
  };
  broker.serve(wire::ApiKey::kMetadata, 0, 12, answer);
  broker.start();
}

// The broker could not be changed either: it serves no API for that.
TEST(BrokerDecommission, WithoutPlaceForItsReplicas_ChangesNothing) {
  test::FakeBroker broker;
  start_with_one_partition(broker, {1}, [] { return std::vector{1}; });
  Session session;
  open_session(session, broker);
  BrokerMoveOptions options;
  options.broker = 1;
  const auto left = broker_decommission(session, options);
  ASSERT_FALSE(left);
  EXPECT_TRUE(left.error().message.starts_with(
      "t-0 cannot be moved off broker 1: 1 replicas need 1 brokers, but only 0 can take them"));
  EXPECT_EQ(left.error().code, Errc::kUnsupported);
}

TEST(BrokerDecommission, WhileABrokerListsTheReplicasOfAnEndedMove_PlansAgain) {
  test::FakeBroker broker;
  start_with_one_partition(broker, {1, 2}, [&] {
    const bool is_behind = broker.requests(wire::ApiKey::kMetadata) == 1;
    return is_behind ? std::vector{1, 2} : std::vector{1};
  });
  Session session;
  open_session(session, broker);
  BrokerMoveOptions options;
  options.broker = 1;
  options.dry_run = true;
  EXPECT_TRUE(broker_decommission(session, options));
}

TEST(BrokerDrain, WhereControllersIgnoreIt_NamesTheCommandThatChangesThat) {
  test::FakeBroker broker;
  broker.serve(wire::ApiKey::kApiVersions, 0, 4, [](int16_t version, wire::Reader&, wire::Writer& out) {
    wire::ApiVersionsResponse response;
    for (const auto key : {wire::ApiKey::kMetadata, wire::ApiKey::kApiVersions})
      response.api_keys.push_back({static_cast<int16_t>(key), 0, 4, {}});
    response.supported_features.push_back({"metadata.version", 7, 30, {}});
    response.finalized_features.push_back({"metadata.version", 29, 29, {}});
    response.encode(out, version);
    return true;
  });
  broker.start();
  Session session;
  open_session(session, broker);
  const auto drained = broker_drain(session, {1});
  ASSERT_FALSE(drained);
  EXPECT_EQ(
      drained.error().message,
      "draining a broker needs metadata.version 30 or later, but the cluster has 29. Once all brokers and "
      "controllers support it, run: tributary cluster set-feature metadata.version 30. It may not be "
      "possible to lower it again");
}

}  // namespace
}  // namespace tributary::ops
