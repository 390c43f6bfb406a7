#include "tributary/ops/health.h"

namespace tributary::ops {
namespace {

PartitionInfo partition(int32_t index, int32_t leader, std::vector<int32_t> replicas,
                        std::vector<int32_t> isr) {
  PartitionInfo info;
  info.index = index;
  info.leader = leader;
  info.replicas = std::move(replicas);
  info.isr = std::move(isr);
  return info;
}

Metadata with_topic(std::vector<PartitionInfo> partitions) {
  Metadata metadata;
  metadata.topics.emplace_back().name = "t";
  metadata.topics.back().partitions = std::move(partitions);
  return metadata;
}

const std::vector<RegisteredBroker> kThreeZones = {{1, "a", true}, {2, "b", true}, {3, "c", true}};

TEST(Health, Partitions_AreToldByWhatClientsFeel) {
  const Metadata metadata =
      with_topic({partition(0, 1, {1, 2, 3}, {1, 2, 3}), partition(1, 1, {1, 2, 3}, {1, 3}),
                  partition(2, 1, {1, 2, 3}, {1}), partition(3, -1, {1, 2, 3}, {2})});
  const auto faults = check_partitions(metadata, {{"t", 2}});
  ASSERT_EQ(faults.size(), 3U);
  EXPECT_EQ(faults[0].partition, 1);
  EXPECT_EQ(faults[0].state, PartitionState::kUnderReplicated);
  EXPECT_EQ(faults[1].state, PartitionState::kUnderMinIsr);
  EXPECT_EQ(faults[2].state, PartitionState::kLeaderless);
  EXPECT_EQ(check_partitions(metadata, {})[1].state, PartitionState::kUnderReplicated) << "one is enough";
}

// Brokers never ask for more in-sync replicas than a partition has replicas.
TEST(Health, FewerReplicasThanMinIsr_AreEnoughIfAllAreInSync) {
  const Metadata metadata = with_topic({partition(0, 1, {1}, {1}), partition(1, 1, {1, 2}, {1})});
  const auto faults = check_partitions(metadata, {{"t", 3}});
  ASSERT_EQ(faults.size(), 1U);
  EXPECT_EQ(faults[0].partition, 1);
  EXPECT_EQ(faults[0].state, PartitionState::kUnderMinIsr);
}

// The same cluster with all zones, with one lost and with two.
TEST(Health, SpareRacks_CountDownToFailingWrites) {
  const MinInsyncReplicas needed = {{"t", 2}};
  auto brokers = kThreeZones;
  EXPECT_EQ(check_racks(with_topic({partition(0, 1, {1, 2, 3}, {1, 2, 3})}), brokers, needed).spare, 1);
  brokers[2].alive = false;
  const Racks one_lost = check_racks(with_topic({partition(0, 1, {1, 2, 3}, {1, 2})}), brokers, needed);
  EXPECT_EQ(one_lost.spare, 0);
  EXPECT_EQ(one_lost.lost, std::vector<std::string>{"c"});
  brokers[1].alive = false;
  const Racks two_lost = check_racks(with_topic({partition(0, 1, {1, 2, 3}, {1})}), brokers, needed);
  EXPECT_EQ(two_lost.spare, 0);
  EXPECT_EQ(two_lost.lost, (std::vector<std::string>{"b", "c"}));
}

TEST(Health, SpareRacks_AreThoseOfTheWorstPartitionAndOrder) {
  const std::vector<RegisteredBroker> brokers = {{1, "a"}, {2, "a"}, {3, "b"}, {4, "c"}};
  const auto spare = [&](std::vector<PartitionInfo> partitions, size_t needed) {
    return check_racks(with_topic(std::move(partitions)), brokers, {{"t", needed}}).spare;
  };
  EXPECT_EQ(spare({partition(0, 1, {1, 2, 3}, {1, 2, 3})}, 2), 0) << "rack a holds two of three";
  EXPECT_EQ(spare({partition(0, 1, {1, 3, 4}, {1, 3, 4})}, 1), 2);
  EXPECT_EQ(spare({partition(0, 1, {1, 3, 4}, {1, 3, 4}), partition(1, 1, {1, 3, 4}, {1, 3})}, 1), 1);
  EXPECT_EQ(spare({partition(0, 1, {1}, {1})}, 1), std::nullopt) << "it was never meant to survive one";
}

TEST(Health, BrokersWithoutARack_FailOneByOne) {
  const std::vector<RegisteredBroker> brokers = {{1, ""}, {2, ""}, {3, ""}};
  const Racks racks = check_racks(with_topic({partition(0, 1, {1, 2, 3}, {1, 2, 3})}), brokers, {{"t", 2}});
  EXPECT_EQ(racks.spare, 1);
  EXPECT_TRUE(racks.lost.empty());
}

TEST(Health, LogDir_IsFullBeforeItsLastBytesAreUsed) {
  EXPECT_TRUE((LogDir{1, "/d", true, 1 << 30, 4096}.full()));
  EXPECT_FALSE((LogDir{1, "/d", true, 1 << 30, 1 << 29}.full()));
  EXPECT_FALSE((LogDir{1, "/d", true, -1, -1}.full())) << "the broker does not say";
  EXPECT_FALSE((LogDir{1, "/d", false, 1 << 30, 0}.full())) << "it is offline";
}

}  // namespace
}  // namespace tributary::ops
