#include "operator/ops/moves/replica_plan.h"

#include <algorithm>

#include "tributary/base/random.h"

namespace tributary::ops {
namespace {

using Replicas = std::vector<int32_t>;

// Brokers 1 to `count`, in racks a, b and c by turns.
Metadata brokers(int32_t count) {
  Metadata metadata;
  for (int32_t id = 1; id <= count; ++id)
    metadata.brokers.push_back({id, {"host", 9092}, std::string(1, static_cast<char>('a' + (id - 1) % 3))});
  return metadata;
}

void add(Metadata& metadata, const std::string& topic, const std::vector<Replicas>& partitions) {
  TopicInfo& added = metadata.topics.emplace_back();
  added.name = topic;
  for (const Replicas& replicas : partitions) {
    PartitionInfo& partition = added.partitions.emplace_back();
    partition.index = static_cast<int32_t>(added.partitions.size()) - 1;
    partition.replicas = replicas;
  }
}

// Plans all partitions and stores the result in the metadata.
void plan_all(Metadata& metadata, ReplicaPlanner& planner, size_t factor) {
  for (TopicInfo& topic : metadata.topics) {
    for (PartitionInfo& partition : topic.partitions) {
      const auto planned = planner.plan(partition, factor);
      ASSERT_TRUE(planned) << planned.error().message;
      partition.replicas = *planned;
    }
  }
}

std::map<int32_t, int> count_replicas(const Metadata& metadata) {
  std::map<int32_t, int> counts;
  for (const PartitionInfo& partition : metadata.topics.front().partitions)
    for (const int32_t id : partition.replicas) ++counts[id];
  return counts;
}

std::map<int32_t, int> count_leaders(const Metadata& metadata) {
  std::map<int32_t, int> counts;
  for (const PartitionInfo& partition : metadata.topics.front().partitions)
    ++counts[partition.replicas.front()];
  return counts;
}

TEST(ReplicaPlanner, GoodAssignment_StaysAsItIs) {
  Metadata metadata = brokers(3);
  add(metadata, "t", {{1, 2, 3}, {2, 3, 1}, {3, 1, 2}});
  ReplicaPlanner planner(metadata);
  for (const PartitionInfo& partition : metadata.topics.front().partitions)
    EXPECT_EQ(planner.plan(partition, 3), partition.replicas);
}

TEST(ReplicaPlanner, MoreReplicas_GoToOtherRacks) {
  Metadata metadata = brokers(6);
  add(metadata, "t", {{1}, {2}, {3}, {4}, {5}, {6}});
  ReplicaPlanner planner(metadata);
  plan_all(metadata, planner, 3);
  for (const PartitionInfo& partition : metadata.topics.front().partitions) {
    std::set<int32_t> racks;
    for (const int32_t id : partition.replicas) racks.insert((id - 1) % 3);
    EXPECT_EQ(racks.size(), 3U);
  }
  for (const auto& [id, count] : count_replicas(metadata)) EXPECT_EQ(count, 3) << "on broker " << id;
}

TEST(ReplicaPlanner, FewerReplicas_LeaveDrainedBrokersAndThoseThatDoNotRun) {
  Metadata metadata = brokers(3);
  add(metadata, "t", {{1, 2}, {2, 3}, {9, 3}});
  ReplicaPlanner planner(metadata);
  planner.avoid(2);
  plan_all(metadata, planner, 1);
  EXPECT_EQ(metadata.topics[0].partitions[0].replicas, Replicas{1});
  EXPECT_EQ(metadata.topics[0].partitions[1].replicas, Replicas{3});
  EXPECT_EQ(metadata.topics[0].partitions[2].replicas, Replicas{3});
}

TEST(ReplicaPlanner, FewerReplicas_KeepTheRacksApart) {
  Metadata metadata = brokers(4);  // 1 and 4 share a rack
  add(metadata, "t", {{1, 4, 2}});
  ReplicaPlanner planner(metadata);
  auto left = planner.plan(metadata.topics.front().partitions.front(), 2).value();
  std::ranges::sort(left);
  EXPECT_TRUE(left == Replicas({1, 2}) || left == Replicas({2, 4}));
}

TEST(ReplicaPlanner, TwoReplicasInOneRack_AreSpread) {
  Metadata metadata = brokers(4);
  add(metadata, "t", {{1, 4}});
  ReplicaPlanner planner(metadata);
  const auto spread = planner.plan(metadata.topics.front().partitions.front(), 2).value();
  EXPECT_EQ(std::ranges::count_if(spread, [](int32_t id) { return id == 1 || id == 4; }), 1);
}

TEST(ReplicaPlanner, EmptyBroker_GetsItsShareOfReplicasAndLeaders) {
  Metadata metadata = brokers(4);
  add(metadata, "t", std::vector<Replicas>(12, {1, 2}));
  ReplicaPlanner planner(metadata);
  plan_all(metadata, planner, 2);
  for (const auto& [id, count] : count_replicas(metadata)) EXPECT_NEAR(count, 6, 1) << "on broker " << id;
  for (const auto& [id, count] : count_leaders(metadata)) EXPECT_NEAR(count, 3, 1) << "on broker " << id;
}

TEST(ReplicaPlanner, ClearedBroker_LosesEverything) {
  Metadata metadata = brokers(4);
  add(metadata, "t", {{1, 2, 3}, {2, 3, 4}, {3, 4, 2}, {1, 3, 2}});
  ReplicaPlanner planner(metadata);
  planner.clear(1);
  plan_all(metadata, planner, 3);
  EXPECT_FALSE(count_replicas(metadata).contains(1));
}

TEST(ReplicaPlanner, AvoidedBroker_KeepsItsReplicasButLeadsNothing) {
  Metadata metadata = brokers(3);
  add(metadata, "t", {{1, 2, 3}, {1, 3, 2}, {2, 1, 3}, {1}});
  ReplicaPlanner planner(metadata);
  planner.avoid(1);
  const auto& partitions = metadata.topics.front().partitions;
  EXPECT_EQ(planner.plan_leader(partitions[0]).back(), 1);
  EXPECT_EQ(planner.plan_leader(partitions[1]).back(), 1);
  EXPECT_EQ(planner.plan_leader(partitions[2]), Replicas({2, 3, 1}));
  EXPECT_EQ(planner.plan_leader(partitions[3]), Replicas({1})) << "nobody else can lead it";
}

TEST(ReplicaPlanner, StoppedBroker_KeepsItsPlace) {
  Metadata metadata = brokers(3);
  metadata.brokers.erase(metadata.brokers.begin());  // broker 1 is restarting
  add(metadata, "t", {{1, 2}, {1, 3}, {1, 2}});
  ReplicaPlanner planner(metadata);
  for (const PartitionInfo& partition : metadata.topics.front().partitions)
    EXPECT_EQ(planner.plan(partition, 2).value().front(), 1);
}

// Broker 3 gives its replica of t-0 to `target`.
Metadata moving_to(int32_t target) {
  Metadata metadata = brokers(5);
  add(metadata, "t", {{1, 2, target}});
  metadata.topics[0].partitions[0].adding = {target};
  metadata.topics[0].partitions[0].removing = {3};
  return metadata;
}

TEST(ReplicaPlanner, MoveThatIsUnderWay_StaysAsItIs) {
  const Metadata metadata = moving_to(4);
  const PartitionInfo& partition = metadata.topics[0].partitions[0];
  ReplicaPlanner planner(metadata);
  planner.clear(3);
  EXPECT_EQ(planner.plan_without(partition, 3), Replicas({1, 2, 4}));
  EXPECT_EQ(planner.plan_successor(partition, 3, 4), Replicas({1, 2, 4}));
  EXPECT_EQ(ReplicaPlanner(metadata).plan_all(metadata, 0).value()[0].to, Replicas({1, 2, 4}))
      << "broker 3 would be in a better rack, but somebody wants it to leave";
}

TEST(ReplicaPlanner, MoveToABrokerThatDoesNotRun_IsRedirected) {
  const Metadata metadata = moving_to(9);
  const PartitionInfo& partition = metadata.topics[0].partitions[0];
  EXPECT_EQ(ReplicaPlanner(metadata).plan_successor(partition, 3, 5), Replicas({1, 2, 5}));
  EXPECT_EQ(ReplicaPlanner(metadata).plan_without(partition, 3), Replicas({1, 2, 4}));
}

TEST(ReplicaPlanner, ReplicaThatIsBeingAdded_DoesNotLeadForADrainedBroker) {
  Metadata metadata = moving_to(4);
  add(metadata, "u", {{2}, {2}});
  ReplicaPlanner planner(metadata);
  planner.avoid(1);
  EXPECT_EQ(planner.plan_leader(metadata.topics[0].partitions[0]).front(), 2);
}

TEST(ReplicaPlanner, SecondPlan_ChangesNothing) {
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    Random random(seed);
    Metadata metadata = brokers(3 + static_cast<int32_t>(random.below(5)));
    std::vector<Replicas> partitions;
    for (uint64_t left = 1 + random.below(30); left > 0; --left) {
      Replicas& replicas = partitions.emplace_back();
      for (int32_t id = 1; id <= 3; ++id) {
        if (random.one_in(2) || (id == 3 && replicas.empty())) replicas.push_back(id);
      }
    }
    add(metadata, "t", partitions);
    const auto first = ReplicaPlanner(metadata).plan_all(metadata, 0).value();
    for (size_t i = 0; i < first.size(); ++i) {
      ASSERT_EQ(first[i].to.size(), partitions[i].size()) << "seed " << seed;
      metadata.topics[0].partitions[i].replicas = first[i].to;
    }
    const auto second = ReplicaPlanner(metadata).plan_all(metadata, 0).value();
    for (const ReplicaMove& move : second) ASSERT_EQ(move.to, move.from) << "seed " << seed;
  }
}

TEST(ReplicaPlanner, TooFewBrokers_AreReported) {
  Metadata metadata = brokers(2);
  add(metadata, "t", {{1}});
  ReplicaPlanner planner(metadata);
  const auto planned = planner.plan(metadata.topics.front().partitions.front(), 3);
  ASSERT_FALSE(planned);
  EXPECT_EQ(planned.error().message, "3 replicas need 3 brokers, but only 2 can take them");
}

}  // namespace
}  // namespace tributary::ops
