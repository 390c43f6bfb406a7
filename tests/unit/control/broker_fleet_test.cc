// Many brokers at once, brokers that are lost, and racks that come.
#include "core/control/controller/snapshot_records.h"
#include "tributary/base/node_ids.h"
#include "tributary/control/racks.h"
#include "tributary/wire/own_tags.h"

#include "quorum_controller_fixture.h"

namespace tributary::control {
namespace {

using wire::ErrorCode;

class BrokerFleet : public QuorumControllerTest {
 protected:
  static constexpr int64_t kLossMs = 605'000;  // after that, a silent broker is lost

  void start_in(int32_t id, std::optional<std::string_view> rack) {
    auto request = registration(id);
    request.rack = rack;
    ASSERT_EQ(register_broker(request), ErrorCode::kNone);
    ASSERT_FALSE(beat(id).is_fenced);
  }
  void place(std::string_view topic, int32_t partitions, int16_t factor) {
    const auto answer = ask<wire::CreateTopicsResponse>(create_request(topic, partitions, factor));
    ASSERT_TRUE(answer);
    ASSERT_EQ(answer->topics[0].error_code, ErrorCode::kNone);
  }
  // All other brokers fall silent.
  void live(const std::vector<int32_t>& brokers, int64_t ms) {
    for (const int64_t end = now_ms_ + ms; now_ms_ < end;) {
      for (const int32_t id : brokers) beat(id);
      pass(500);
    }
  }
  // The next controller knows only what a snapshot has.
  void change_controller() {
    Replay snapshot;
    ASSERT_TRUE(write_image(*image(), [&](ByteView record) { return snapshot.builder().apply(record); }));
    controller_.deactivate();
    controller_.activate(snapshot.image(), false, now());
  }
  void reassign(std::string_view topic, std::vector<int32_t> replicas) {
    wire::AlterPartitionReassignmentsRequest request;
    auto& asked = request.topics.emplace_back();
    asked.name = topic;
    asked.partitions.emplace_back().replicas = std::move(replicas);
    ASSERT_EQ(ask<wire::AlterPartitionReassignmentsResponse>(request)->responses[0].partitions[0].error_code,
              ErrorCode::kNone);
  }
  size_t count_moves(std::string_view topic) {
    return static_cast<size_t>(std::ranges::count_if(
        image()->find_topic(topic)->partitions,
        [](const PartitionImage& partition) { return !partition.adding_replicas.empty(); }));
  }
};

TEST_F(BrokerFleet, ThousandBrokersAtOnce_AllServeUntilTheyFallSilent) {
  constexpr int32_t kBrokers = 1000;
  for (int32_t id = 1; id <= kBrokers; ++id) {
    auto request = registration(id);
    request.incarnation_id = Uuid::generate(random_);
    request.log_dirs = {Uuid::generate(random_)};
    ASSERT_EQ(register_broker(request), ErrorCode::kNone);
  }
  for (int32_t id = 1; id <= kBrokers; ++id) ASSERT_FALSE(beat(id).is_fenced);
  const auto count_active = [this] {
    return std::ranges::count_if(image()->brokers(),
                                 [](const auto& entry) { return entry.second->active(); });
  };
  EXPECT_EQ(count_active(), kBrokers);
  pass(1500);
  for (int32_t id = 1; id <= kBrokers / 2; ++id) beat(id);
  pass(600);
  while (controller_.wake_time() <= now().monotonic_ms) controller_.tick(now());
  EXPECT_EQ(count_active(), kBrokers / 2);
}

TEST_F(BrokerFleet, ControllerThatWasHeldUp_DoesNotTakeTheBrokersForSilent) {
  start_brokers(3);
  pass(100);
  now_ms_ += 5000;
  controller_.tick(now());
  const auto is_fenced = [](const auto& entry) { return entry.second->fenced; };
  EXPECT_TRUE(std::ranges::none_of(image()->brokers(), is_fenced));
  pass(2001);
  EXPECT_TRUE(std::ranges::all_of(image()->brokers(), is_fenced));
}

// ---- brokers that are lost

TEST_F(BrokerFleet, LostBroker_IsReplacedByAnEmptyOneInItsRack) {
  for (int32_t id = 1; id <= 5; ++id) start_in(id, "r" + std::to_string(id == 5 ? 1 : id));
  create("t");
  kill_brokers({1});
  live({2, 3, 4, 5}, 598'000);
  EXPECT_EQ(partition("t").replicas, nodes({1, 2, 3}));
  live({2, 3, 4, 5}, 4000);
  EXPECT_EQ(partition("t").adding_replicas, nodes({5}));
  altered(alter(2, "t", {2, 3, 5}));
  EXPECT_EQ(partition("t").replicas, nodes({5, 2, 3}));
  EXPECT_EQ(note_, "broker 5 takes over the replicas of lost broker 1");
}

TEST_F(BrokerFleet, LostBrokerWithoutARack_IsReplacedByAnotherOne) {
  for (int32_t id = 1; id <= 4; ++id) start_in(id, std::nullopt);
  create("t");
  live({2, 3, 4}, kLossMs);
  EXPECT_EQ(partition("t").adding_replicas, nodes({4}));
}

TEST_F(BrokerFleet, NewBroker_TakesOverAlthoughItGotReplicasOfANewTopic) {
  start_in(1, "a"), start_in(2, "b"), start_in(3, "c");
  create("t");
  live({2, 3}, 5000);
  start_in(4, "a");
  pass(1);
  place("meanwhile", 1, 3);
  ASSERT_TRUE(contains(partition("meanwhile").replicas, NodeId{4}));
  change_controller();
  live({2, 3, 4}, kLossMs);
  EXPECT_EQ(partition("t").adding_replicas, nodes({4}));
}

TEST_F(BrokerFleet, BrokerThatWasEmptyDuringAnEarlierAbsence_TakesNothingOver) {
  wire::IncrementalAlterConfigsRequest only_spares;
  only_spares.resources.emplace_back().resource_type = static_cast<int8_t>(ResourceType::kBroker);
  only_spares.resources[0].configs.push_back({"balance.mode", 0, "spares", {}});
  ASSERT_EQ(ask<wire::IncrementalAlterConfigsResponse>(only_spares)->responses[0].error_code,
            ErrorCode::kNone);
  start_in(1, "a"), start_in(2, "b"), start_in(3, "c"), start_in(4, "a");
  create("t");
  live({2, 3, 4}, 5000);
  place("meanwhile", 1, 3);
  live({1, 2, 3, 4}, 5000);
  live({2, 3, 4}, kLossMs);
  EXPECT_TRUE(partition("t").adding_replicas.empty());
}

TEST_F(BrokerFleet, DrainedBroker_TakesNothingOver) {
  start_brokers(5);
  create("t");
  wire::BrokerHeartbeatRequest drained;
  drained.broker_id = 4;
  drained.broker_epoch = epochs_[4];
  drained.cordoned_log_dirs = {directory_of(4)};
  ASSERT_EQ(ask<wire::BrokerHeartbeatResponse>(drained)->error_code, ErrorCode::kNone);
  live({2, 3, 4, 5}, kLossMs);
  EXPECT_EQ(partition("t").adding_replicas, nodes({5}));
}

TEST_F(BrokerFleet, UnfinishedReplacement_IsNotBegunAgainAndHoldsNobodyUp) {
  start_in(1, "a"), start_in(2, "b"), start_in(3, "c"), start_in(4, "a");
  create("t");
  live({2, 3, 4}, kLossMs);
  const PartitionImage moving = partition("t");
  ASSERT_EQ(moving.adding_replicas, nodes({4}));
  start_in(5, "a"), start_in(6, "b");
  note_ = "";
  live({2, 3, 4, 5, 6}, 5000);
  EXPECT_EQ(partition("t"), moving);
  EXPECT_EQ(note_, "");
  live({3, 4, 5, 6}, kLossMs);
  EXPECT_TRUE(contains(partition("t").adding_replicas, NodeId{6})) << "it replaces broker 2";
}

TEST_F(BrokerFleet, ReplacedBroker_GetsNothingNewAndLeavesWhenItsReplicasAreElsewhere) {
  start_brokers(4);
  create("t");
  live({2, 3, 4}, kLossMs);
  ASSERT_EQ(partition("t").adding_replicas, nodes({4}));
  change_controller();
  kill_brokers({4});
  place("later", 20, 3);
  for (const PartitionImage& later : image()->find_topic("later")->partitions)
    EXPECT_FALSE(contains(later.replicas, NodeId{1})) << "it would wait for a replica for ever";
  live({2, 3, 4}, kLossMs);
  EXPECT_TRUE(image()->find_broker(NodeId{1})) << "its records may still be needed";
  altered(alter(2, "t", {2, 3, 4}));
  ASSERT_EQ(partition("t").replicas, nodes({4, 2, 3}));
  live({2, 3, 4}, 2000);
  EXPECT_FALSE(image()->find_broker(NodeId{1}));
  EXPECT_EQ(beat(1).error_code, ErrorCode::kStaleBrokerEpoch);
  ASSERT_EQ(register_broker(registration(1)), ErrorCode::kNone);
  EXPECT_FALSE(beat(1).is_fenced) << "it has come back as an empty broker";
}

TEST_F(BrokerFleet, LostBrokerThatComesBack_StaysInTheCluster) {
  start_brokers(4);
  create("t");
  live({2, 3, 4}, kLossMs);
  ASSERT_TRUE(image()->find_broker(NodeId{1})->replaced);
  EXPECT_FALSE(beat(1).is_fenced);
  EXPECT_FALSE(image()->find_broker(NodeId{1})->replaced);
  altered(alter(2, "t", {2, 3, 4}));
  live({2, 3, 4}, kLossMs);
  EXPECT_TRUE(image()->find_broker(NodeId{1})) << "somebody may have stopped it for a while";
}

TEST_F(BrokerFleet, BrokerAtTheAddressOfLostOnes_TakesOverAndAllOfThemLeave) {
  start_brokers(4);
  create("t");
  for (const int32_t id : {5, 6}) {
    kill_brokers({id == 5 ? 1 : 5});
    auto request = registration(id);
    request.listeners = registration(1).listeners;
    ASSERT_EQ(register_broker(request), ErrorCode::kNone);
    ASSERT_FALSE(beat(id).is_fenced);
  }
  live({2, 3, 4, 6}, kLossMs);
  EXPECT_EQ(partition("t").adding_replicas, nodes({6}));
  EXPECT_FALSE(image()->find_broker(NodeId{5}));
}

// ---- racks that come

TEST_F(BrokerFleet, RackThatJoinsLater_TakesReplicasThatHadToShareOne) {
  start_in(1, "a"), start_in(2, "a"), start_in(3, "b");
  place("placed", 1, 3);
  create("assigned");
  const auto before = partition("placed").replicas;
  start_in(4, "c");
  live({1, 2, 3, 4}, 1000);
  const auto moving = partition("placed");
  ASSERT_EQ(moving.adding_replicas, nodes({4}));
  ASSERT_EQ(moving.removing_replicas.size(), 1u);
  EXPECT_NE(moving.removing_replicas[0], NodeId{3});
  EXPECT_NE(moving.removing_replicas[0], before.front()) << "the preferred leader stays";
  altered(alter(raw(moving.leader), "placed", {1, 2, 3, 4}));
  EXPECT_EQ(partition("placed").replicas.size(), 3u);
  EXPECT_FALSE(racks_of(*image()).is_crowded(raw_ids(partition("placed").replicas)));
  EXPECT_EQ(partition("assigned").replicas, nodes({1, 2, 3}));
}

TEST_F(BrokerFleet, ReplicasThatAnOperatorHasAssignedSince_StayWhereTheyAre) {
  start_in(1, "a"), start_in(2, "a"), start_in(3, "a");
  place("t", 1, 2);
  EXPECT_TRUE(partition("t").may_spread);
  const NodeId first = partition("t").replicas[0], second = partition("t").replicas[1];
  reassign("t", {raw(second), raw(first)});
  start_in(4, "b");
  live({1, 2, 3, 4}, 1000);
  EXPECT_EQ(partition("t").replicas, (std::vector{second, first}));
}

TEST_F(BrokerFleet, ManyPartitionsForANewRack_MoveAFewAtATime) {
  start_in(1, "a"), start_in(2, "a");
  place("t", 25, 2);
  start_in(3, "b");
  live({1, 2, 3}, 1000);
  EXPECT_EQ(count_moves("t"), 10u);
  live({1, 2, 3}, 1000);
  EXPECT_EQ(count_moves("t"), 10u);
  for (size_t i = 0; i < 25; ++i) {
    if (partition("t", i).adding_replicas.empty()) continue;
    auto request = alter(raw(partition("t", i).leader), "t", {1, 2, 3});
    auto& asked = request.topics[0].partitions[0];
    asked.partition_index = static_cast<int32_t>(i);
    asked.leader_epoch = raw(partition("t", i).leader_epoch);
    asked.partition_epoch = partition("t", i).partition_epoch;
    ASSERT_EQ(altered(request).error_code, ErrorCode::kNone);
  }
  EXPECT_EQ(count_moves("t"), 0u);
  live({1, 2, 3}, 1000);
  EXPECT_EQ(count_moves("t"), 10u);
}

// ---- disks

TEST_F(BrokerFleet, NewPartition_GoesToTheBrokerWithTheFewestBytes) {
  start_brokers(5);
  for (int32_t id = 1; id <= 5; ++id) {
    wire::BrokerHeartbeatRequest request;
    request.broker_id = id;
    request.broker_epoch = epochs_[id];
    request.unknown_tags.add(wire::kOwnTag, as_bytes(id == 4 ? "70" : "5000"));
    ASSERT_EQ(ask<wire::BrokerHeartbeatResponse>(request)->error_code, ErrorCode::kNone);
  }
  place("t", 1, 1);
  EXPECT_EQ(partition("t").replicas, nodes({4}));
}

TEST_F(BrokerFleet, MorePartitionsThanABrokerHasInodesFor_AreRefused) {
  start_brokers(3);
  place("t", 1, 3);
  wire::BrokerHeartbeatRequest request;
  request.broker_id = 2;
  request.broker_epoch = epochs_[2];
  request.unknown_tags.add(wire::kInodesTag, as_bytes("40"));
  ASSERT_EQ(ask<wire::BrokerHeartbeatResponse>(request)->error_code, ErrorCode::kNone);
  place("fits", 3, 3);
  const auto refused = ask<wire::CreateTopicsResponse>(create_request("does-not", 3, 1));
  EXPECT_EQ(refused->topics[0].error_code, ErrorCode::kPolicyViolation);
  EXPECT_EQ(
      refused->topics[0].error_message,
      "Cannot create 3 partition(s): only 16 inodes are free in log.dirs of broker 2. Free some, or drain "
      "that broker.")
      << "the broker need not tell what the last ones have taken";
  kill_brokers({2});
  place("elsewhere", 3, 1);
}

}  // namespace
}  // namespace tributary::control
