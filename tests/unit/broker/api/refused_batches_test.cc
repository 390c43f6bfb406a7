// What the batches behind a refused one get. The scenarios refused-batches also let the reason pass.
#include "../two_voters.h"

namespace tributary::broker::test {
namespace {

TEST(RefusedBatch, NextOne_IsHeldBackOnlyOnce) {
  constexpr int32_t kPartitions = 3;
  constexpr std::string_view kHeldBack = "The producer's previous batch was refused";
  TwoVoters cluster({"network.threads=3"});
  Client follower = cluster.nodes[0]->client();
  auto create = create_request("t", -1);
  create.topics[0].replication_factor = -1;
  for (int32_t index = 0; index < kPartitions; ++index)
    create.topics[0].assignments.push_back({index, {2, 1}, {}});
  const Topic topic{"t", follower.call<wire::CreateTopicsResponse>(create, 7)->topics.at(0).topic_id};
  for (int32_t index = 0; index < kPartitions; ++index) {
    const auto send = [&](int32_t sequence) {
      return produce(follower, topic, BatchSpec{.producer_id = 7, .sequence = sequence}, index);
    };
    ASSERT_TRUE(eventually([&] { return send(0).error == ErrorCode::kNotLeaderOrFollower; }));
    EXPECT_EQ(send(1).message, kHeldBack) << "partition " << index;
    const Produced again = send(1);
    EXPECT_EQ(again.error, ErrorCode::kNotLeaderOrFollower);
    EXPECT_NE(again.message, kHeldBack) << "partition " << index;
  }
}

}  // namespace
}  // namespace tributary::broker::test
