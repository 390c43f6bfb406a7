// Replicas that give way because their disk is full, their log is damaged, or they reach no follower.
#include "quorum_controller_fixture.h"
#include "tributary/wire/own_tags.h"

namespace tributary::control {
namespace {

class HandOverTest : public QuorumControllerTest {
 protected:
  HandOverTest() {
    start_brokers(3);
    create("t");
  }
  void beat_full(int32_t id, ByteView directories) {
    wire::BrokerHeartbeatRequest request;
    request.broker_id = id;
    request.broker_epoch = epochs_[id];
    request.current_metadata_offset = INT32_MAX;
    request.unknown_tags.add(wire::kOwnTag, as_bytes(std::string_view("0")));
    request.unknown_tags.add(wire::kFullDirectoriesTag, directories);
    ASSERT_TRUE(ask<wire::BrokerHeartbeatResponse>(request));
  }
  void beat_full(int32_t id) { beat_full(id, directory_of(id).bytes); }
  void elect_preferred() {
    wire::ElectLeadersRequest request;
    request.topic_partitions.reset();
    ASSERT_TRUE(ask<wire::ElectLeadersResponse>(request));
  }
  wire::ErrorCode offer(int32_t sender = 1, std::vector<int32_t> isr = {1}) {
    auto request = alter(sender, "t", std::move(isr));
    request.topics[0].partitions[0].unknown_tags.add(wire::kHandOverTag, {});
    return altered(request).error_code;
  }
};

TEST_F(HandOverTest, FullLeader_GivesWayToAReplicaWithRoomUntilItHasRoom) {
  beat_full(2);
  beat_full(1);
  EXPECT_EQ(partition("t").leader, NodeId{3});
  EXPECT_EQ(partition("t").isr, nodes({1, 2, 3}));
  elect_preferred();
  EXPECT_EQ(partition("t").leader, NodeId{3});
  beat(1);
  elect_preferred();
  EXPECT_EQ(partition("t").leader, NodeId{1});
}

TEST_F(HandOverTest, AllDisksFull_TheLeaderStays) {
  for (const int32_t id : {3, 2, 1, 2, 3}) beat_full(id);
  EXPECT_EQ(partition("t").leader, NodeId{1});
  EXPECT_EQ(partition("t").leader_epoch, LeaderEpoch{0});
}

TEST_F(HandOverTest, OtherDirectoriesAndStrayBytes_MoveNoLeader) {
  Random random(11);
  for (size_t size = 0; size < 70; ++size) {
    std::vector<uint8_t> bytes(size);
    for (uint8_t& byte : bytes) byte = static_cast<uint8_t>(random.next());
    beat_full(1, bytes);
  }
  EXPECT_EQ(partition("t").leader, NodeId{1});
}

TEST_F(HandOverTest, LeaderThatOffersIt_LeavesTheIsr) {
  EXPECT_EQ(offer(), wire::ErrorCode::kNewLeaderElected);
  EXPECT_EQ(partition("t").leader, NodeId{2});
  EXPECT_EQ(partition("t").isr, nodes({2, 3}));
}

TEST_F(HandOverTest, LeaderThatAsksForANewEpoch_StaysWithItsIsr) {
  auto request = alter(1, "t", {1, 2, 3});
  request.topics[0].partitions[0].unknown_tags.add(wire::kNewEpochTag, {});
  EXPECT_EQ(altered(request).error_code, wire::ErrorCode::kNewLeaderElected);
  EXPECT_EQ(altered(request).error_code, wire::ErrorCode::kFencedLeaderEpoch);
  EXPECT_EQ(partition("t").leader, NodeId{1});
  EXPECT_EQ(partition("t").leader_epoch, LeaderEpoch{1});
  EXPECT_EQ(partition("t").isr, nodes({1, 2, 3}));
}

TEST_F(HandOverTest, DamagedReplicas_LeaveInANewEpochButForTheLast) {
  EXPECT_EQ(offer(3, {1, 2}), wire::ErrorCode::kNewLeaderElected);
  EXPECT_EQ(partition("t").leader, NodeId{1});
  EXPECT_EQ(partition("t").leader_epoch, LeaderEpoch{1});
  EXPECT_EQ(offer(1, {2}), wire::ErrorCode::kNewLeaderElected);
  EXPECT_EQ(offer(2, {}), wire::ErrorCode::kEligibleLeadersNotAvailable);
  EXPECT_EQ(partition("t").leader, NodeId{2});
  EXPECT_EQ(partition("t").isr, nodes({2}));
  EXPECT_EQ(partition("t").eligible_leader_replicas, nodes({}));
}

TEST_F(HandOverTest, DamagedReplicaThatKnowsAnOlderIsr_Stays) {
  auto late = alter(3, "t", {1, 2});
  late.topics[0].partitions[0].unknown_tags.add(wire::kHandOverTag, {});
  ASSERT_EQ(offer(2, {1, 3}), wire::ErrorCode::kNewLeaderElected);
  EXPECT_EQ(altered(late).error_code, wire::ErrorCode::kOperationNotAttempted);
  EXPECT_EQ(partition("t").isr, nodes({1, 3}));
}

TEST_F(HandOverTest, FollowersThatHaveNotBeenHeard_DoNotTakeOver) {
  const Offset last = log_.end_offset() - 1;
  (void)image();
  controller_.deactivate();
  controller_.activate(*replay_.builder().publish(last, LeaderEpoch{1}), false, now());
  beat(1), beat(2);
  EXPECT_EQ(offer(), wire::ErrorCode::kNone);
  EXPECT_EQ(partition("t").leader, NodeId{1});
  EXPECT_EQ(partition("t").isr, nodes({1}));
}

}  // namespace
}  // namespace tributary::control
