#include <gmock/gmock.h>

#include "clusters.h"
#include "tributary/placement/racks.h"

namespace tributary::placement::test {
namespace {

using Reach = Planner::Reach;
using testing::ElementsAre;
using testing::IsEmpty;

Cluster resized(const Cluster& cluster, size_t factor) {
  Planner planner = cluster.planner();
  for (size_t i = 0; i < cluster.partitions.size(); ++i) EXPECT_TRUE(planner.resize(i, factor));
  return cluster.after(planner);
}

TEST(Racks, BrokersWithoutARack_ShareNone) {
  Racks racks;
  for (const auto& [id, rack] : {std::pair(1, "a"), {2, "a"}, {3, ""}, {4, ""}}) racks.add(id, rack);
  EXPECT_THAT(racks.count(Replicas{3, 1, 4, 2, 9}), ElementsAre(2, 1, 1, 1));
  EXPECT_FALSE(racks.is_crowded(Replicas{1, 3, 4}));
  EXPECT_TRUE(racks.is_crowded(Replicas{1, 2}));
  EXPECT_FALSE(racks.can_spread(Replicas{1, 2, 3}));
  racks.add(5, "b");
  EXPECT_TRUE(racks.can_spread(Replicas{1, 2, 3}));
  EXPECT_FALSE(racks.can_spread(Replicas{1, 2, 5}));
}

TEST(Planner, NewTopic_IsSpreadAlthoughSomeBrokersAreEmpty) {
  Cluster cluster("abcabc");
  for (const int32_t id : {1, 2, 3}) cluster.broker(id).load = {1000, 300};
  Planner planner = cluster.planner();
  Random random(1);
  planner.note_existing({4, 5, 6});
  cluster.add({{4, 5, 6}});
  for (int i = 0; i < 11; ++i) cluster.partitions.push_back({0, planner.place(3, random)});
  for (int32_t id = 1; id <= 6; ++id) {
    EXPECT_NEAR(static_cast<double>(cluster.load(id).replicas), 6, 1) << id;
    EXPECT_EQ(cluster.load(id).leaders, 2) << id;
  }
}

TEST(Planner, NewTopic_AvoidsAFullDisk) {
  Cluster cluster("aab");
  cluster.broker(1).space = {1000, 50};
  Planner planner = cluster.planner();
  Random random(1);
  for (int i = 0; i < 4; ++i) EXPECT_THAT(planner.place(2, random), testing::UnorderedElementsAre(2, 3));
}

TEST(Planner, GoodAssignment_StaysAsItIs) {
  Cluster cluster("abc");
  cluster.add({{1, 2, 3}, {2, 3, 1}, {3, 1, 2}});
  for (size_t i = 0; i < 3; ++i)
    EXPECT_EQ(cluster.balanced().partitions[i].replicas, cluster.partitions[i].replicas);
}

TEST(Planner, MoreReplicas_GoToOtherRacks) {
  Cluster cluster("abcabc");
  cluster.add({{1}, {2}, {3}, {4}, {5}, {6}});
  const Cluster next = resized(cluster, 3);
  for (size_t i = 0; i < 6; ++i) EXPECT_EQ(next.racks(i), 3U);
  for (int32_t id = 1; id <= 6; ++id) EXPECT_EQ(next.load(id).replicas, 3) << id;
  EXPECT_EQ(cluster.planner().resize(0, 7).error().message,
            "7 replicas need 7 brokers, but only 6 can take them");
}

TEST(Planner, FewerReplicas_LeaveBrokersThatAreDrainedOrGoneOrCrowded) {
  Cluster cluster("abca");
  cluster.broker(2).is_drained = true;
  cluster.add({{1, 2, 3}, {9, 3, 4}, {1, 4, 3}});
  const Cluster next = resized(cluster, 2);
  EXPECT_EQ(next.partitions[0].replicas, Replicas({1, 3}));
  EXPECT_EQ(next.partitions[1].replicas, Replicas({3, 4}));
  EXPECT_EQ(next.racks(2), 2U);
}

TEST(Planner, TwoReplicasInOneRack_AreSpread) {
  Cluster cluster("abca");
  cluster.add({{1, 4}});
  EXPECT_EQ(cluster.balanced().racks(0), 2U);
}

TEST(Planner, EmptyBrokers_GetTheirShareOfReplicasAndLeaders) {
  Cluster cluster("abca");
  cluster.add(std::vector<Replicas>(12, {1, 2}));
  const Cluster next = cluster.balanced();
  for (int32_t id = 1; id <= 4; ++id) {
    EXPECT_EQ(next.load(id).replicas, 6) << id;
    EXPECT_NEAR(static_cast<double>(next.load(id).leaders), 3, 1) << id;
  }
}

TEST(Planner, StoppedBroker_KeepsItsReplicasItsRackAndItsLead) {
  Cluster cluster("abcb");
  cluster.broker(2).is_running = false;
  cluster.add(std::vector<Replicas>(12, {2, 1, 3}), kMiB);
  const Cluster next = cluster.balanced();
  EXPECT_THAT(cluster.copies_for(next), IsEmpty());
  EXPECT_EQ(next.load(2).leaders, 12);
}

TEST(Planner, DrainedBroker_KeepsItsReplicasButLeadsNothing) {
  Cluster cluster("abcd");
  cluster.broker(1).is_drained = true;
  cluster.add({{1, 2, 3}, {2, 1, 3}, {1}, {1, 4, 2}});
  cluster.partitions[3].adding = {4};
  Planner planner = cluster.planner();
  for (size_t i = 0; i < 4; ++i) planner.choose_leader(i);
  EXPECT_EQ(planner.replicas_of(0), Replicas({3, 2, 1}));
  EXPECT_EQ(planner.replicas_of(1), Replicas({2, 3, 1}));
  EXPECT_EQ(planner.replicas_of(2), Replicas({1})) << "nobody else can lead it";
  EXPECT_EQ(planner.replicas_of(3), Replicas({2, 4, 1})) << "broker 4 has no records yet";
}

TEST(Planner, Move_StaysAsItIsUnlessItsTargetIsStopped) {
  Cluster cluster("abcab");
  cluster.partitions = {{0, {1, 2, 4}, 0, {4}, {3}}};
  EXPECT_EQ(cluster.balanced().partitions[0].replicas, Replicas({1, 2, 4}))
      << "somebody wants broker 3 to leave";
  cluster.partitions = {{0, {1, 2, 9}, 0, {9}, {3}}};
  EXPECT_EQ(cluster.balanced().partitions[0].replicas, Replicas({1, 2, 4}));
  Planner planner = cluster.planner();
  planner.hand_over(0, 3, 5);
  EXPECT_EQ(planner.replicas_of(0), Replicas({1, 2, 5}));
}

TEST(Planner, LostBroker_IsReplacedWithinItsRackWhileThereIsRoom) {
  Cluster cluster("abcad");
  cluster.broker(4).space = {1000 * kMiB, 350 * kMiB};
  cluster.add(std::vector<Replicas>(3, {1, 2, 3}), 100 * kMiB);
  Planner planner = cluster.planner();
  EXPECT_TRUE(planner.vacate(0, 1, Reach::kSameRack) && planner.vacate(1, 1, Reach::kSameRack));
  EXPECT_EQ(planner.replicas_of(1), Replicas({4, 2, 3}));
  EXPECT_THAT(planner.vacate(2, 1, Reach::kSameRack).error().message,
              testing::HasSubstr("broker 4 more than 90%"));
  EXPECT_FALSE(planner.vacate(2, 2, Reach::kSameRack));
  EXPECT_TRUE(planner.vacate(2, 1, Reach::kAnyRack));
  EXPECT_EQ(planner.replicas_of(2), Replicas({5, 2, 3}));
}

TEST(Planner, SmallDisk_IsRelieved) {
  Cluster cluster("aa");
  cluster.add(std::vector<Replicas>(90, {1}), 10 * kMiB);
  cluster.add(std::vector<Replicas>(90, {2}), 10 * kMiB);
  cluster.broker(1).space = {1000 * kMiB, 100 * kMiB};
  cluster.broker(2).space = {4000 * kMiB, 3100 * kMiB};
  EXPECT_LT(cluster.balanced().load(1).bytes, 800 * kMiB);
}

TEST(Planner, DisksThatAreAllAlmostAtTheLimit_AreBalancedOrNamed) {
  Cluster cluster("aa");
  cluster.add(std::vector<Replicas>(10, {1}), 10 * kMiB);
  for (Broker& broker : cluster.brokers) broker.space = {1000 * kMiB, 255 * kMiB};
  EXPECT_EQ(cluster.balanced().load(2).replicas, 5);
  for (Broker& broker : cluster.brokers) broker.space.free = 120 * kMiB;
  Planner planner = cluster.planner();
  planner.balance(std::vector<size_t>{0, 1, 2, 3, 4, 5, 6, 7, 8, 9}, Planner::Goal::kBytesAndCounts);
  EXPECT_EQ(planner.load_of(2).replicas, 2);
  EXPECT_THAT(planner.short_of_room(), ElementsAre(2));
}

// Up to 30 topics of very different sizes, whose partitions may differ too.
void fill(Cluster& cluster, size_t most_factor, size_t least_factor, Random& random) {
  for (uint64_t topics = 1 + random.below(30); topics > 0; --topics)
    cluster.create(1 + random.below(random.one_in(3) ? 2 : 24),
                   least_factor + random.below(most_factor - least_factor + 1),
                   random.one_in(5) ? 0 : kMiB << random.below(8), random.one_in(2) ? 1 : 10, random);
}

TEST(PlannerProperties, Growth_EvensOutTheBytesOfEachZoneAndCopiesLittleMore) {
  for (uint64_t seed = 1; seed <= 500; ++seed) {
    SCOPED_TRACE(seed);
    Random random(seed);
    const bool has_racks = seed % 4 != 0;
    Cluster cluster(has_racks ? "abc" : "---");
    fill(cluster, 3, 3, random);
    cluster.grow(has_racks ? "abc" : "---");
    const Cluster next = cluster.balanced();
    const int64_t largest = std::ranges::max(cluster.partitions, {}, &Partition::bytes).bytes;
    for (const int32_t id : {1, 2, 3}) {
      const auto [least, most] = std::minmax({next.load(id).bytes, next.load(id + 3).bytes});
      ASSERT_LE(most - least, std::max(least / 10, largest * 10 / 9));
    }
    int64_t copied = 0;
    for (const auto& [id, load] : cluster.copies_for(next)) copied += load.bytes;
    ASSERT_LE(copied, 3 * (cluster.load(1).bytes * 11 / 20 + largest / 2));
  }
}

TEST(PlannerProperties, EqualPartitions_DifferByOneInEachTopicAndRack) {
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    Random random(seed);
    Cluster cluster("abcabc");
    for (int topic = 0; topic < 10; ++topic) cluster.create(1 + random.below(30), 3, 0, 1, random);
    cluster.grow("abc");
    const Cluster next = cluster.balanced();
    for (int topic = -1; topic < 10; ++topic) {
      const auto [least, most] = std::minmax(
          {next.load(1, topic).replicas, next.load(4, topic).replicas, next.load(7, topic).replicas});
      ASSERT_LE(most - least, 1) << "seed " << seed << ", topic " << topic;
    }
  }
}

Cluster troubled_cluster(Random& random) {
  const auto some = [&](uint64_t count) {
    std::string racks;
    while (racks.size() < count) racks += "aabbc-"[random.below(6)];
    return racks;
  };
  Cluster cluster(some(3 + random.below(5)));
  fill(cluster, 3, 1, random);
  cluster.grow(some(random.below(4)));
  for (Broker& broker : cluster.brokers) {
    broker.is_running = !random.one_in(8);
    broker.is_drained = random.one_in(8);
    if (random.one_in(8)) broker.space = {1000 * kMiB, kMiB};
  }
  return cluster;
}

TEST(PlannerProperties, AnyCluster_KeepsItsRacksAndSparesTroubledBrokers) {
  for (uint64_t seed = 1; seed <= 500; ++seed) {
    SCOPED_TRACE(seed);
    Random random(seed);
    Cluster cluster = troubled_cluster(random);
    const Cluster next = cluster.balanced();
    for (size_t i = 0; i < cluster.partitions.size(); ++i) {
      const Replicas& replicas = next.partitions[i].replicas;
      ASSERT_EQ(std::set(replicas.begin(), replicas.end()).size(), cluster.partitions[i].replicas.size());
      ASSERT_GE(next.racks(i), cluster.racks(i));
    }
    for (const auto& [id, load] : cluster.copies_for(next))
      ASSERT_TRUE(cluster.broker(id).is_running && !cluster.broker(id).is_drained &&
                  cluster.broker(id).space.capacity == 0)
          << id;
    std::ranges::reverse(cluster.brokers);
    const Cluster other = cluster.balanced();
    for (size_t i = 0; i < cluster.partitions.size(); ++i)
      ASSERT_EQ(other.partitions[i].replicas, next.partitions[i].replicas);
  }
}

TEST(PlannerProperties, SecondPlan_ChangesNothing) {
  for (uint64_t seed = 1; seed <= 500; ++seed) {
    Random random(seed);
    Cluster cluster = troubled_cluster(random);
    for (Broker& broker : cluster.brokers) broker.space = {};
    const Cluster first = cluster.balanced(), second = first.balanced();
    for (size_t i = 0; i < cluster.partitions.size(); ++i)
      ASSERT_EQ(second.partitions[i].replicas, first.partitions[i].replicas) << "seed " << seed;
  }
}

}  // namespace
}  // namespace tributary::placement::test
