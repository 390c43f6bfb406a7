// Brokers that die together, and elections by what their logs have.
#include "tributary/control/broker_lifecycle.h"
#include "tributary/wire/own_tags.h"

#include "quorum_controller_fixture.h"

namespace tributary::control {
namespace {

using testing::HasSubstr;
using Loss = storage::LogLoss::Kind;

class ControllerRecoveryTest : public QuorumControllerTest {
 protected:
  ControllerRecoveryTest() { start_brokers(3); }

  void restart(int32_t id, std::optional<Uuid> other_disk = {}) {
    auto request = registration(id, ++processes_ % 10);
    if (other_disk) request.log_dirs = {*other_disk};
    ASSERT_EQ(register_broker(request), wire::ErrorCode::kNone);
    ASSERT_FALSE(beat(id).is_fenced);
    wire::AssignReplicasToDirsRequest assignment;
    assignment.broker_id = id;
    assignment.broker_epoch = epochs_[id];
    assignment.directories.push_back(
        {request.log_dirs[0], {{image()->find_topic("t")->id, {{0, {}}}, {}}}, {}});
    ASSERT_TRUE(ask<wire::AssignReplicasToDirsResponse>(assignment));
  }
  void set_elr(int16_t level) {
    wire::UpdateFeaturesRequest request;
    request.feature_updates.push_back({kElrFeature, level, false, level == 0 ? int8_t{2} : int8_t{1}, {}});
    ASSERT_EQ(ask<wire::UpdateFeaturesResponse>(request)->error_code, wire::ErrorCode::kNone);
  }
  void expect_longer_log_wins() {
    kill_brokers({1, 2, 3});
    restart(1), report(1, 500);
    EXPECT_EQ(partition("t").leader, kNoNode);
    restart(2), report(2, 1000);
    EXPECT_EQ(partition("t").leader, NodeId{2});
    EXPECT_EQ(partition("t").isr, nodes({2}));
    EXPECT_FALSE(partition("t").recovering);
  }

  uint8_t processes_ = 0;
};

TEST_F(ControllerRecoveryTest, BrokerThatHasNotAnswered_GetsNoPartition) {
  create("t");
  pass(300);
  controller_.expire_broker(NodeId{1}, epochs_[1], now());
  controller_.note_answer(NodeId{3});
  controller_.tick(now());
  EXPECT_EQ(partition("t").leader, NodeId{1});
  pass(900);
  EXPECT_EQ(partition("t").leader, NodeId{3});
  EXPECT_EQ(partition("t").leader_epoch, LeaderEpoch{1}) << "broker 2 has never led";
  EXPECT_EQ(partition("t").eligible_leader_replicas, nodes({1, 2}));
}

TEST_F(ControllerRecoveryTest, RegistrationAfterAllWereKilled_WaitsUntilAllAreFenced) {
  create("t");
  const auto request = registration(1, 1);
  bool is_answered = false;
  controller_.handle(request, {request.kMaxVersion, arena_, now()}, [&](const auto&) { is_answered = true; });
  controller_.expire_broker(NodeId{2}, epochs_[2], now());
  EXPECT_FALSE(is_answered);
  controller_.expire_broker(NodeId{3}, epochs_[3], now());
  EXPECT_TRUE(is_answered);
  EXPECT_EQ(partition("t").eligible_leader_replicas, nodes({2, 3}));
  EXPECT_EQ(partition("t").last_known_elr, nodes({1}));
}

TEST_F(ControllerRecoveryTest, FencingThatCannotBeWritten_AsksNobodyAgainAtOnce) {
  log_.is_full = true;
  kill_brokers({1});
  controller_.expire_broker(NodeId{1}, epochs_[1], now());
  EXPECT_TRUE(controller_.take_suspects(now()).empty());
}

TEST_F(ControllerRecoveryTest, CloneAtAnotherAddress_WaitsLongerThanAPauseOfTheOriginal) {
  auto clone = registration(1, 1);
  clone.listeners[0].port = 9999;
  pass(3000);
  ASSERT_TRUE(image()->find_broker(NodeId{1})->fenced);
  EXPECT_EQ(register_broker(clone), wire::ErrorCode::kDuplicateBrokerRegistration);
  pass(6000);
  EXPECT_EQ(register_broker(clone), wire::ErrorCode::kNone);
}

TEST_F(ControllerRecoveryTest, AllKilled_TheLongerOfTwoLogsWins) {
  create("t");
  expect_longer_log_wins();
  EXPECT_THAT(
      note_,
      HasSubstr("t-0: elected broker 2 after comparing the replicas' logs: broker 1 ends at offset 500"));
}

TEST_F(ControllerRecoveryTest, AllKilledWithMinIsrOfOne_TheLongerOfTwoLogsWins) {
  create("t", "1");
  expect_longer_log_wins();
}

TEST_F(ControllerRecoveryTest, AllKilledWithoutElr_TheLongerOfTwoLogsWins) {
  set_elr(0);
  create("t");
  expect_longer_log_wins();
}

TEST_F(ControllerRecoveryTest, WinnerThatCrashesAtOnce_IsComparedWithTheOthersAgain) {
  create("t");
  expect_longer_log_wins();
  restart(2), report(2, 0);
  EXPECT_EQ(partition("t").leader, kNoNode);
  report(1, 1000, {}, 1);
  EXPECT_EQ(partition("t").leader, kNoNode) << "this report is from before";
  report(1, 1000);
  EXPECT_EQ(partition("t").leader, NodeId{1});
}

TEST_F(ControllerRecoveryTest, Waiting_IsLoggedWithTheBrokers) {
  create("t");
  kill_brokers({1, 2, 3});
  restart(1), report(1, 500);
  for (int i = 0; i < 12; ++i) pass(200), beat(1);
  EXPECT_THAT(note_, HasSubstr("t-0 waits for broker 2 or 3"));
}

TEST_F(ControllerRecoveryTest, UncleanElection_SkipsTheEmptyDisk) {
  create("t");
  altered(alter(1, "t", {1, 2}));
  kill_brokers({1, 2, 3});
  restart(1, directory_of(9)), report(1, 0, Loss::kDisk);
  restart(3), report(3, 400);
  ASSERT_EQ(partition("t").leader, kNoNode);
  wire::ElectLeadersRequest request;
  request.election_type = kPreviewElection;
  request.topic_partitions.emplace().push_back({"t", {0}, {}});
  const auto answer = ask<wire::ElectLeadersResponse>(request).value();
  const auto preview = decode_tag<wire::recovery::ElectionPreview>(wire::find_own_tag(
      answer.replica_election_results.at(0).partition_result.at(0).unknown_tags, wire::kElectionPreviewTag));
  ASSERT_TRUE(preview);
  EXPECT_EQ(preview->winner, 3);
  EXPECT_EQ(preview->waits_for, std::vector{2});
  EXPECT_EQ(partition("t").leader, kNoNode);
  request.election_type = 1;
  ask<wire::ElectLeadersResponse>(request);
  EXPECT_EQ(partition("t").leader, NodeId{3});
  EXPECT_TRUE(partition("t").recovering);
  const LeaderEpoch unclean = partition("t").leader_epoch;
  altered(alter(3, "t", {3, 1}));
  kill_brokers({3});
  EXPECT_EQ(partition("t").unclean_epoch, unclean) << "broker 2 has still to hear of it";
}

TEST_F(ControllerRecoveryTest, SoleReplica_LeadsAgainWhenItsOwnDiskIsBack) {
  wire::CreateTopicsRequest request = create_request("t", -1, -1);
  request.topics[0].assignments = {{0, {2}, {}}};
  ASSERT_TRUE(ask<wire::CreateTopicsResponse>(request));
  kill_brokers({2});
  restart(2, directory_of(9)), report(2, 0, Loss::kDisk);
  EXPECT_EQ(partition("t").leader, kNoNode);
  kill_brokers({2});
  restart(2), report(2, 100);
  EXPECT_EQ(partition("t").leader, NodeId{2});
}

TEST_F(ControllerRecoveryTest, NewController_GivesBrokersThatAnswerTimeToFindIt) {
  controller_.deactivate();
  controller_.activate(image(), false, now());
  let_brokers_answer();
  pass(5000);
  EXPECT_FALSE(image()->find_broker(NodeId{2})->fenced);
  pass(5000);
  EXPECT_TRUE(image()->find_broker(NodeId{2})->fenced);
}

TEST_F(ControllerRecoveryTest, ElrThatAnOperatorHasTurnedOff_StaysOff) {
  set_elr(0);
  for (int i = 0; i < 12; ++i) pass(200), beat(1), beat(2), beat(3);
  EXPECT_FALSE(elr_enabled(*image()));
}

TEST(BrokerLogEnds, AreSentUntilTheControllerHasThem) {
  Random random(1);
  BrokerLifecycleOptions options;
  options.random = &random;
  BrokerLifecycle life(options);
  int64_t now_ms = 0;
  // Returns whether the heartbeat had the report.
  const auto beat = [&](std::optional<std::string_view> controller_has) {
    now_ms += 5000;
    const auto request = std::get<wire::BrokerHeartbeatRequest>(life.next(now_ms).value());
    wire::BrokerHeartbeatResponse response;
    if (controller_has) response.unknown_tags.add(wire::kLogEndsTag, as_bytes(*controller_has));
    EXPECT_TRUE(life.on_answer(response, now_ms));
    return wire::find_own_tag(request.unknown_tags, wire::kLogEndsTag).has_value();
  };
  ASSERT_TRUE(life.next(now_ms));
  ASSERT_TRUE(life.on_answer(wire::BrokerRegistrationResponse{.broker_epoch = 7}, now_ms));
  EXPECT_FALSE(beat("0"));
  life.set_log_ends({LogEnd{}}, now_ms);
  EXPECT_TRUE(beat("1"));
  EXPECT_FALSE(beat("0")) << "a new controller answers";
  EXPECT_TRUE(beat(std::nullopt)) << "one of Apache Kafka answers";
  EXPECT_FALSE(beat(std::nullopt));
}

}  // namespace
}  // namespace tributary::control
