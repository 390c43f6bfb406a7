// Brokers that register, send heartbeats, stop and crash, and what becomes of their partitions.
#include "quorum_controller_fixture.h"
#include "tributary/control/process_id.h"

namespace tributary::control {
namespace {

using wire::ErrorCode;

TEST_F(QuorumControllerTest, FirstActivation_WritesTheLevels) {
  EXPECT_EQ(image()->features().at("metadata.version"), 30);
  EXPECT_EQ(image()->features().at("eligible.leader.replicas.version"), 1);
  EXPECT_EQ(image()->find_config(ResourceType::kBroker, "")->at("min.insync.replicas"), "1");
}

// ---- registrations and sessions

TEST_F(QuorumControllerTest, NewBroker_IsFencedUntilItHasItsRegistration) {
  ASSERT_EQ(register_broker(registration(1)), ErrorCode::kNone);
  const auto broker = image()->find_broker(NodeId{1});
  ASSERT_TRUE(broker);
  EXPECT_TRUE(broker->fenced);
  EXPECT_EQ(broker->epoch, epochs_[1]);
  const auto behind = beat(1, Wants::kRun, epochs_[1] - 1);
  EXPECT_FALSE(behind.is_caught_up);
  EXPECT_TRUE(behind.is_fenced);
  EXPECT_TRUE(beat(1, Wants::kStayFenced).is_fenced);
  EXPECT_FALSE(beat(1).is_fenced);
  EXPECT_TRUE(image()->find_broker(NodeId{1})->active());
}

TEST_F(QuorumControllerTest, RegistrationThatCannotBe_IsRefused) {
  start_brokers(2);
  auto request = registration(3);
  request.cluster_id = "other";
  EXPECT_EQ(register_broker(request), ErrorCode::kInconsistentClusterId);
  request = registration(3);
  request.log_dirs = {directory_of(1)};
  EXPECT_EQ(register_broker(request), ErrorCode::kInvalidRegistration);
  request.log_dirs = {directory_of(3), directory_of(3)};
  EXPECT_EQ(register_broker(request), ErrorCode::kInvalidRegistration);
  request.log_dirs.clear();
  EXPECT_EQ(register_broker(request), ErrorCode::kInvalidRegistration);
  request = registration(3);
  std::erase_if(request.features, [](const auto& feature) { return feature.name == "metadata.version"; });
  EXPECT_EQ(register_broker(request), ErrorCode::kUnsupportedVersion);
  EXPECT_EQ(register_broker(registration(3)), ErrorCode::kNone);
}

TEST_F(QuorumControllerTest, BrokerBelowTheOldestPeerLevel_IsRefused) {
  auto request = registration(1);
  auto& level = std::ranges::find_if(request.features, [](const auto& feature) {
                  return feature.name == kTributaryFeature;
                })->max_supported_version;
  level = kOldestPeerLevel - 1;
  EXPECT_EQ(register_broker(request), ErrorCode::kUnsupportedVersion);
  level = kOldestPeerLevel;
  EXPECT_EQ(register_broker(request), ErrorCode::kNone);
}

TEST(OutdatedPeers, AreTheOtherUnfencedBrokersOfALowLevel) {
  Replay cluster;
  for (const int32_t id : {1, 2, 3}) {
    auto outdated = other_broker_record(id);
    outdated.features.push_back({kTributaryFeature, 0, kOldestPeerLevel - 1, {}});
    outdated.fenced = id == 3;
    ASSERT_TRUE(cluster.apply(outdated));
  }
  ASSERT_TRUE(cluster.apply(broker_record(4)));
  ASSERT_TRUE(cluster.apply(other_broker_record(5)));
  EXPECT_EQ(outdated_peers(*cluster.image(), NodeId{1}), std::vector{2});
}

TEST_F(QuorumControllerTest, SecondProcessWithTheId_WaitsForTheSession) {
  start_brokers(1);
  auto other = registration(1, 1);
  other.log_dirs = {directory_of(9)};
  EXPECT_EQ(register_broker(other), ErrorCode::kDuplicateBrokerRegistration);
  pass(2001);
  EXPECT_EQ(register_broker(other), ErrorCode::kNone);
}

TEST_F(QuorumControllerTest, SecondProcess_WaitsForOneThatRecovers) {
  ASSERT_EQ(register_broker(registration(1)), ErrorCode::kNone);
  beat(1, Wants::kStayFenced);
  auto other = registration(1, 1);
  other.log_dirs = {directory_of(9)};
  EXPECT_EQ(register_broker(other), ErrorCode::kDuplicateBrokerRegistration);
}

TEST_F(QuorumControllerTest, RestartOnTheSameDirectories_IsLetInAtOnce) {
  start_brokers(3);
  create("t");
  EXPECT_EQ(register_broker(registration(1, 1)), ErrorCode::kNone);
  // The process has crashed, so its replica may lack records.
  EXPECT_EQ(partition("t").isr, nodes({2, 3}));
  EXPECT_EQ(partition("t").leader, NodeId{2});
  EXPECT_FALSE(beat(1).is_fenced);
}

TEST_F(QuorumControllerTest, LateRegistrationOfAKilledProcess_LeavesItsSuccessorAlone) {
  Random random(1);
  auto killed = registration(1), running = registration(1), next = registration(1);
  killed.incarnation_id = make_process_id(random, 1'800'000'000'255);
  running.incarnation_id = make_process_id(random, 1'800'000'000'256);
  next.incarnation_id = make_process_id(random, 1'800'000'000'257);
  ASSERT_EQ(register_broker(running), ErrorCode::kNone);
  EXPECT_EQ(register_broker(killed), ErrorCode::kDuplicateBrokerRegistration);
  EXPECT_EQ(register_broker(next), ErrorCode::kNone);
  // A process whose clock was set back only has to wait.
  pass(2001);
  EXPECT_EQ(register_broker(killed), ErrorCode::kNone);
}

TEST_F(QuorumControllerTest, LevelThatABrokerLacks_IsRefused) {
  const auto set_elr = [&](int16_t level, int8_t type) {
    wire::UpdateFeaturesRequest request;
    request.feature_updates.push_back({kElrFeature, level, false, type, {}});
    return ask<wire::UpdateFeaturesResponse>(request)->error_code;
  };
  ASSERT_EQ(set_elr(0, 2), ErrorCode::kNone);
  auto old = registration(1);
  std::erase_if(old.features, [](const auto& feature) { return feature.name == kElrFeature; });
  ASSERT_EQ(register_broker(old), ErrorCode::kNone);
  EXPECT_EQ(set_elr(1, 1), ErrorCode::kInvalidUpdateVersion);
  ASSERT_EQ(register_broker(registration(1)), ErrorCode::kNone);
  EXPECT_EQ(set_elr(1, 1), ErrorCode::kNone);
}

TEST_F(QuorumControllerTest, SilentBroker_IsFencedAndOthersLead) {
  start_brokers(3);
  create("t");
  pass(899);
  beat(2), beat(3);
  EXPECT_FALSE(image()->find_broker(NodeId{1})->fenced);
  pass(1);
  EXPECT_TRUE(image()->find_broker(NodeId{1})->fenced);
  EXPECT_FALSE(image()->find_broker(NodeId{2})->fenced);
  EXPECT_EQ(partition("t").leader, NodeId{2});
  EXPECT_EQ(partition("t").isr, nodes({2, 3}));
  EXPECT_EQ(partition("t").leader_epoch, LeaderEpoch{1});
  EXPECT_NE(note_.find("fencing broker 1"), std::string::npos);
  EXPECT_EQ(beat(1).error_code, ErrorCode::kNone);
  EXPECT_FALSE(image()->find_broker(NodeId{1})->fenced);
}

TEST_F(QuorumControllerTest, BrokerThatStillAnswers_HasTwoSecondsForOneHeartbeat) {
  start_brokers(2);
  pass(600);
  controller_.note_answer(NodeId{1});
  controller_.note_answer(NodeId{2});
  pass(1000);
  beat(2);
  pass(399);
  EXPECT_FALSE(image()->find_broker(NodeId{1})->fenced);
  beat(2);
  pass(1);
  EXPECT_TRUE(image()->find_broker(NodeId{1})->fenced);
  beat(2);
  pass(900);
  EXPECT_TRUE(image()->find_broker(NodeId{2})->fenced) << "its heartbeat has used up the answer";
}

TEST_F(QuorumControllerTest, ControllerThatWaitsForItsDisk_DoesNotBlameTheBrokers) {
  start_brokers(1);
  pass(400);
  for (const int64_t sync_ms : {290, 260}) {
    now_ms_ += sync_ms;
    controller_.tick(now());
    controller_.take_suspects(now());
  }
  EXPECT_FALSE(image()->find_broker(NodeId{1})->fenced);
}

// Otherwise it would answer as the leader of partitions that others have taken over.
TEST_F(QuorumControllerTest, FencedBroker_StaysFencedUntilItKnowsWhatItHasLost) {
  start_brokers(3);
  create("t");
  const Offset before = log_.end_offset() - 1;
  pass(899);
  beat(2), beat(3);
  pass(1);
  EXPECT_TRUE(beat(1, Wants::kRun, before).is_fenced);
  const Offset last = log_.end_offset() - 1;
  ASSERT_TRUE(image()->find_broker(NodeId{1})->fenced);
  controller_.deactivate();
  controller_.activate(*replay_.builder().publish(last, LeaderEpoch{1}), false, now());
  EXPECT_TRUE(beat(1, Wants::kRun, before).is_fenced) << "under the next controller, too";
  EXPECT_FALSE(beat(1, Wants::kRun, last).is_fenced);
}

TEST_F(QuorumControllerTest, FullDisk_LetsTheControllerTryAgainLater) {
  start_brokers(1);
  log_.is_full = true;
  pass(901);
  EXPECT_NE(note_.find("cannot fence a broker"), std::string::npos);
  EXPECT_GT(controller_.wake_time(), now().monotonic_ms);
  log_.is_full = false;
  pass(controller_.wake_time() - now().monotonic_ms);
  EXPECT_TRUE(image()->find_broker(NodeId{1})->fenced);
}

TEST_F(QuorumControllerTest, SuspectThatIsGone_IsFencedAtOnce) {
  start_brokers(2);
  EXPECT_TRUE(controller_.take_suspects(now()).empty());
  now_ms_ += 800;
  ASSERT_EQ(controller_.take_suspects(now()).size(), 2u);
  EXPECT_TRUE(controller_.take_suspects(now()).empty());
  kill_brokers({2});
  EXPECT_TRUE(image()->find_broker(NodeId{2})->fenced);
  EXPECT_FALSE(image()->find_broker(NodeId{1})->fenced);
}

TEST_F(QuorumControllerTest, SettingsOfOtherBrokers_AreTakenAsTheseHaveCheckedThem) {
  start_brokers(2);
  wire::IncrementalAlterConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = static_cast<int8_t>(ResourceType::kBroker);
  resource.resource_name = "2";
  resource.configs = {{"cordoned.log.dirs", 0, "/only/on/broker/2", {}}};
  const auto answer = ask<wire::IncrementalAlterConfigsResponse>(request);
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->responses.at(0).error_code, ErrorCode::kNone);
  ASSERT_NE(image()->find_config(ResourceType::kBroker, "2"), nullptr);
}

TEST_F(QuorumControllerTest, ClientMetrics_AreCheckedAndKept) {
  const auto alter = [&](std::string_view key, std::string_view value) {
    wire::IncrementalAlterConfigsRequest request;
    auto& resource = request.resources.emplace_back();
    resource.resource_type = static_cast<int8_t>(ResourceType::kClientMetrics);
    resource.resource_name = "subscription";
    resource.configs = {{key, 0, value, {}}};
    return ask<wire::IncrementalAlterConfigsResponse>(request)->responses.at(0).error_code;
  };
  EXPECT_EQ(alter("metrics", "org.apache.kafka.producer."), ErrorCode::kNone);
  EXPECT_EQ(alter("match", "client_id=a.*, client_software_name = Java"), ErrorCode::kNone);
  EXPECT_EQ(alter("match", " client_id"), ErrorCode::kInvalidConfig);
  EXPECT_EQ(alter("match", "client=a"), ErrorCode::kInvalidConfig);
  EXPECT_EQ(alter("interval.ms", "99"), ErrorCode::kInvalidRequest);
  EXPECT_EQ(alter("other", "1"), ErrorCode::kInvalidRequest);
  EXPECT_EQ(image()->find_config(ResourceType::kClientMetrics, "subscription")->size(), 2u);
}

// Java reads a byte that is not UTF-8 as a character of three bytes. A snapshot cannot hold so long a string.
TEST_F(QuorumControllerTest, ConfigThatKafkaCannotStore_IsRefused) {
  const auto set = [&](ResourceType type, std::string_view name, std::string_view key,
                       std::string_view value) {
    wire::IncrementalAlterConfigsRequest request;
    request.resources.push_back({static_cast<int8_t>(type), name, {{key, 0, value, {}}}, {}});
    return ask<wire::IncrementalAlterConfigsResponse>(request)->responses.at(0).error_code;
  };
  const std::string longest(32'767, 'x'), megabyte(1 << 20, 'x');
  const size_t before = log_.records().size();
  EXPECT_EQ(set(ResourceType::kBroker, "", "note", megabyte), ErrorCode::kInvalidConfig);
  EXPECT_EQ(set(ResourceType::kBroker, "", "\xff", "1"), ErrorCode::kInvalidRequest);
  EXPECT_EQ(set(ResourceType::kBroker, "", "note", std::string(20'000, '\xff')), ErrorCode::kInvalidRequest);
  EXPECT_EQ(set(ResourceType::kClientMetrics, "\xff", "interval.ms", "100"), ErrorCode::kInvalidRequest);
  EXPECT_EQ(log_.records().size(), before);
  EXPECT_EQ(set(ResourceType::kBroker, "", longest, longest), ErrorCode::kNone);
}

TEST_F(QuorumControllerTest, SettingsOfAGroup_MustBeKnownAndWithinTheBrokersLimits) {
  const auto set = [&](std::string_view group, std::string_view name, std::string_view value) {
    wire::IncrementalAlterConfigsRequest request;
    request.resources.push_back(
        {static_cast<int8_t>(ResourceType::kGroup), group, {{name, 0, value, {}}}, {}});
    return ask<wire::IncrementalAlterConfigsResponse>(request)->responses.at(0).error_code;
  };
  EXPECT_EQ(set("g", "consumer.session.timeout.ms", "46000"), ErrorCode::kNone);
  for (const auto value : {"44999", "60001", "long"})
    EXPECT_EQ(set("g", "consumer.session.timeout.ms", value), ErrorCode::kInvalidConfig) << value;
  EXPECT_EQ(set("g", "session.timeout.ms", "46000"), ErrorCode::kInvalidConfig);
  EXPECT_EQ(set("", "consumer.session.timeout.ms", "46000"), ErrorCode::kInvalidRequest);
}

TEST_F(QuorumControllerTest, OldEpoch_HasToRegisterAgain) {
  start_brokers(1);
  --epochs_[1];
  EXPECT_EQ(beat(1).error_code, ErrorCode::kStaleBrokerEpoch);
  EXPECT_EQ(beat(7).error_code, ErrorCode::kStaleBrokerEpoch);
}

TEST_F(QuorumControllerTest, ControllerThatMayBeReplaced_LetsNobodyServe) {
  start_brokers(1);
  log_.leads = false;
  EXPECT_EQ(beat(1).error_code, ErrorCode::kNotController);
}

// Its successor may have deleted the topic, or begun a reassignment.
TEST_F(QuorumControllerTest, ControllerThatMayBeReplaced_AnswersNothingFromItsImage) {
  start_brokers(3);
  create("t");
  log_.leads = false;
  EXPECT_EQ(ask<wire::CreateTopicsResponse>(create_request("t", 1, 1)).value().topics.at(0).error_code,
            ErrorCode::kNotController);
  EXPECT_EQ(ask<wire::ListPartitionReassignmentsResponse>(wire::ListPartitionReassignmentsRequest{})
                .value()
                .error_code,
            ErrorCode::kNotController);
  EXPECT_EQ(ask<wire::DescribeQuorumResponse>(wire::DescribeQuorumRequest{}).value().error_code,
            ErrorCode::kNotLeaderOrFollower);
}

// ---- eligible leader replicas

TEST_F(QuorumControllerTest, ReplicasBelowMinIsr_StayEligible) {
  start_brokers(3);
  create("t");
  kill_brokers({1});
  kill_brokers({2});
  EXPECT_EQ(partition("t").isr, nodes({3}));
  EXPECT_EQ(partition("t").eligible_leader_replicas, nodes({2}));
  kill_brokers({3});
  EXPECT_TRUE(partition("t").isr.empty());
  EXPECT_EQ(partition("t").leader, kNoNode);
  EXPECT_EQ(partition("t").eligible_leader_replicas, nodes({2, 3}));
  EXPECT_EQ(partition("t").last_known_elr, nodes({3}));
  // 1 left the ISR while there were enough others, so it may lack records.
  beat(1);
  EXPECT_EQ(partition("t").leader, kNoNode);
  beat(2);
  EXPECT_EQ(partition("t").leader, NodeId{2});
  EXPECT_EQ(partition("t").isr, nodes({2}));
  EXPECT_EQ(partition("t").eligible_leader_replicas, nodes({3}));
  EXPECT_FALSE(partition("t").recovering);
}

TEST_F(QuorumControllerTest, CrashedReplica_IsNotEligibleAnyMore) {
  start_brokers(3);
  create("t");
  for (const int32_t id : {1, 2, 3}) kill_brokers({id});
  auto clean = registration(3, 1);
  clean.previous_broker_epoch = epochs_[3];
  ASSERT_EQ(register_broker(clean), ErrorCode::kNone);
  EXPECT_EQ(partition("t").eligible_leader_replicas, nodes({2, 3}));
  ASSERT_EQ(register_broker(registration(2, 1)), ErrorCode::kNone);
  EXPECT_EQ(partition("t").eligible_leader_replicas, nodes({3}));
}

// All brokers die at once, and the disk of the last leader is replaced.
TEST_F(QuorumControllerTest, EmptyDisk_IsNotEvenALastResort) {
  start_brokers(3);
  create("t");
  for (const int32_t id : {1, 2, 3}) kill_brokers({id});
  ASSERT_EQ(partition("t").last_known_elr, nodes({3}));
  for (const int32_t id : {1, 2}) ASSERT_EQ(register_broker(registration(id, 1)), ErrorCode::kNone);
  auto empty = registration(3, 1);
  empty.log_dirs = {directory_of(9)};
  ASSERT_EQ(register_broker(empty), ErrorCode::kNone);
  beat(3);
  EXPECT_EQ(partition("t").leader, kNoNode);
}

// One of two disks is replaced. The broker makes the logs that were on it anew, and says where.
TEST_F(QuorumControllerTest, LogThatBeginsAgain_MakesTheReplicaNew) {
  auto two_disks = registration(3);
  two_disks.log_dirs.push_back(directory_of(8));
  start_brokers(2);
  ASSERT_EQ(register_broker(two_disks), ErrorCode::kNone);
  ASSERT_FALSE(beat(3).is_fenced);
  create("t");
  const auto assign = [&](const Uuid& directory) {
    wire::AssignReplicasToDirsRequest request;
    request.broker_id = 3;
    request.broker_epoch = epochs_[3];
    auto& assigned = request.directories.emplace_back();
    assigned.id = directory;
    assigned.topics.push_back({image()->find_topic("t")->id, {{0, {}}}, {}});
    ASSERT_TRUE(ask<wire::AssignReplicasToDirsResponse>(request));
  };
  assign(directory_of(8));
  ASSERT_EQ(partition("t").isr.size(), 3u) << "a log that was moved has its records";
  for (const int32_t id : {1, 2, 3}) kill_brokers({id});
  auto restarted = registration(3, 1);
  restarted.previous_broker_epoch = epochs_[3];
  ASSERT_EQ(register_broker(restarted), ErrorCode::kNone);
  ASSERT_TRUE(contains(partition("t").eligible_leader_replicas, NodeId{3})) << "the disk may come back";
  assign(directory_of(3));
  EXPECT_FALSE(contains(partition("t").eligible_leader_replicas, NodeId{3}));
  beat(3);
  EXPECT_EQ(partition("t").leader, kNoNode);
}

TEST_F(QuorumControllerTest, OtherMinIsr_LeavesOfflinePartitionsTheirLeaders) {
  start_brokers(3);
  create("t");
  for (const int32_t id : {1, 2, 3}) kill_brokers({id});
  const PartitionImage before = partition("t");
  wire::IncrementalAlterConfigsRequest request;
  auto& topic = request.resources.emplace_back();
  topic.resource_type = static_cast<int8_t>(ResourceType::kTopic);
  topic.resource_name = "t";
  topic.configs = {{"min.insync.replicas", 0, "1", {}}};
  ASSERT_EQ(ask<wire::IncrementalAlterConfigsResponse>(request)->responses.at(0).error_code,
            ErrorCode::kNone);
  EXPECT_EQ(partition("t").eligible_leader_replicas, before.eligible_leader_replicas);
  EXPECT_EQ(partition("t").last_known_elr, before.last_known_elr);
  beat(2);
  EXPECT_EQ(partition("t").leader, NodeId{2});
  EXPECT_TRUE(partition("t").eligible_leader_replicas.empty()) << "it commits without the others now";
}

// ---- stopping

TEST_F(QuorumControllerTest, LateHeartbeat_DoesNotBringAStoppedBrokerBack) {
  start_brokers(2);
  beat(1, Wants::kStop);
  beat(2);
  ASSERT_TRUE(beat(1, Wants::kStop).should_shut_down);
  EXPECT_TRUE(beat(1).is_fenced);
  EXPECT_TRUE(image()->find_broker(NodeId{1})->fenced);
  ASSERT_EQ(register_broker(registration(1, 1)), ErrorCode::kNone);
  EXPECT_FALSE(beat(1).is_fenced);
}

TEST_F(QuorumControllerTest, StoppingBroker_LeavesWhenTheOthersKnow) {
  start_brokers(3);
  create("t");
  EXPECT_FALSE(beat(1, Wants::kStop).should_shut_down);
  EXPECT_TRUE(image()->find_broker(NodeId{1})->in_controlled_shutdown);
  EXPECT_EQ(partition("t").leader, NodeId{2});
  EXPECT_EQ(partition("t").isr, nodes({2, 3}));
  beat(2, Wants::kRun, log_.end_offset() - 2);
  beat(3);
  EXPECT_FALSE(beat(1, Wants::kStop).should_shut_down);
  beat(2, Wants::kRun, log_.end_offset() - 1);
  const auto granted = beat(1, Wants::kStop);
  EXPECT_TRUE(granted.should_shut_down);
  EXPECT_TRUE(granted.is_fenced);
  // The session ends with that: another process may come at once.
  auto next = registration(1, 1);
  next.log_dirs = {directory_of(9)};
  EXPECT_EQ(register_broker(next), ErrorCode::kNone);
}

TEST_F(QuorumControllerTest, BrokersStopOneAfterTheOther) {
  start_brokers(3);
  create("t", "1");
  beat(1, Wants::kStop), beat(2, Wants::kStop);
  EXPECT_TRUE(image()->find_broker(NodeId{1})->in_controlled_shutdown);
  EXPECT_FALSE(image()->find_broker(NodeId{2})->in_controlled_shutdown);
  beat(3);
  EXPECT_TRUE(beat(1, Wants::kStop).should_shut_down);
  beat(2, Wants::kStop);
  EXPECT_TRUE(image()->find_broker(NodeId{2})->in_controlled_shutdown);
}

TEST_F(QuorumControllerTest, StopBesideADeadBroker_NamesThePartitionsThatSuffer) {
  start_brokers(3);
  create("t"), create("modest", "1"), create("u");
  kill_brokers({3});
  beat(1, Wants::kStop);
  EXPECT_TRUE(image()->find_broker(NodeId{1})->in_controlled_shutdown);
  EXPECT_THAT(note_, testing::HasSubstr("below min.insync.replicas: 2 in all"));
  EXPECT_THAT(note_, testing::AllOf(testing::HasSubstr("t-0"), testing::HasSubstr("u-0")));
}

TEST_F(QuorumControllerTest, StopThatLeavesTooFewReplicas_WaitsForThoseThatCatchUp) {
  start_brokers(3);
  create("t");
  altered(alter(1, "t", {1, 2}));
  beat(2, Wants::kStop);
  EXPECT_FALSE(image()->find_broker(NodeId{2})->in_controlled_shutdown);
  altered(alter(1, "t", {1, 2, 3}));
  beat(2, Wants::kStop);
  EXPECT_TRUE(image()->find_broker(NodeId{2})->in_controlled_shutdown);
}

TEST_F(QuorumControllerTest, StopWithoutHope_GoesOnAfterAWhileAndSaysWhatSuffers) {
  start_brokers(3);
  create("t");
  altered(alter(1, "t", {1, 2}));
  for (int i = 0; i < 8; ++i) {
    now_ms_ += 500;
    beat(1), beat(3), beat(2, Wants::kStop);
  }
  EXPECT_TRUE(image()->find_broker(NodeId{2})->in_controlled_shutdown);
  EXPECT_NE(note_.find("1 in all, for example t-0"), std::string::npos) << note_;
}

// ---- AlterPartition

TEST_F(QuorumControllerTest, LeaderChangesItsIsr) {
  start_brokers(3);
  create("t");
  const auto shrunk = altered(alter(1, "t", {1, 3}));
  EXPECT_EQ(shrunk.error_code, ErrorCode::kNone);
  EXPECT_EQ(shrunk.isr, (std::vector<int32_t>{1, 3}));
  EXPECT_EQ(shrunk.partition_epoch, 1);
  EXPECT_EQ(shrunk.leader_epoch, 0);
  EXPECT_EQ(partition("t").isr, nodes({1, 3}));
  EXPECT_EQ(altered(alter(1, "t", {1, 3})).partition_epoch, 1) << "nothing changed";
}

TEST_F(QuorumControllerTest, IsrThatCannotBe_IsRefusedWithKafkasError) {
  start_brokers(3);
  create("t");
  const auto refused = [&](auto change, int32_t sender = 1) {
    auto request = alter(sender, "t", {1, 2});
    change(request.topics[0].partitions[0]);
    return altered(request).error_code;
  };
  EXPECT_EQ(refused([](auto& part) { part.leader_epoch = 1; }), ErrorCode::kNotController);
  EXPECT_EQ(refused([](auto& part) { part.partition_epoch = 1; }), ErrorCode::kNotController);
  EXPECT_EQ(refused([](auto&) {}, 2), ErrorCode::kInvalidRequest);
  EXPECT_EQ(refused([](auto& part) { part.new_isr_with_epochs.erase(part.new_isr_with_epochs.begin()); }),
            ErrorCode::kInvalidRequest);
  EXPECT_EQ(refused([](auto& part) { part.new_isr_with_epochs.push_back({9, -1, {}}); }),
            ErrorCode::kInvalidRequest);
  EXPECT_EQ(refused([](auto& part) { part.new_isr_with_epochs[1].broker_epoch = 1; }),
            ErrorCode::kIneligibleReplica);
  EXPECT_EQ(refused([](auto& part) { part.partition_index = 5; }), ErrorCode::kUnknownTopicOrPartition);
  altered(alter(1, "t", {1, 2}));
  EXPECT_EQ(refused([](auto& part) { part.partition_epoch = 0; }), ErrorCode::kInvalidUpdateVersion);
  kill_brokers({2});
  EXPECT_EQ(refused([](auto&) {}), ErrorCode::kIneligibleReplica);
}

// The leader has given the first request up, and commits without broker 3 since its retry was refused.
TEST_F(QuorumControllerTest, ProposalThatArrivesAfterItsRefusedRetry_AdmitsNobody) {
  start_brokers(3);
  create("t");
  altered(alter(1, "t", {1, 2}));
  const auto late = alter(1, "t", {1, 2, 3});
  ASSERT_TRUE(beat(3, Wants::kStayFenced).is_fenced);
  const LeaderEpoch leader_epoch = partition("t").leader_epoch;
  ASSERT_EQ(altered(late).error_code, ErrorCode::kIneligibleReplica);
  ASSERT_FALSE(beat(3).is_fenced);
  EXPECT_EQ(altered(late).error_code, ErrorCode::kInvalidUpdateVersion);
  EXPECT_EQ(partition("t").isr, nodes({1, 2}));
  EXPECT_EQ(partition("t").leader_epoch, leader_epoch);
  EXPECT_EQ(altered(alter(1, "t", {1, 2, 3})).error_code, ErrorCode::kNone);
}

// Until the controller knows where the new log is, it would not let this replica lead.
TEST_F(QuorumControllerTest, ReplicaOnAReplacedDisk_JoinsOnceItsDirectoryIsKnown) {
  start_brokers(3);
  create("t");
  kill_brokers({3});
  auto replaced = registration(3, 1);
  replaced.log_dirs = {directory_of(9)};
  ASSERT_EQ(register_broker(replaced), ErrorCode::kNone);
  ASSERT_FALSE(beat(3).is_fenced);
  EXPECT_EQ(altered(alter(1, "t", {1, 2, 3})).error_code, ErrorCode::kIneligibleReplica);
  wire::AssignReplicasToDirsRequest assign;
  assign.broker_id = 3;
  assign.broker_epoch = epochs_[3];
  assign.directories.push_back({directory_of(9), {{image()->find_topic("t")->id, {{0, {}}}, {}}}, {}});
  ASSERT_TRUE(ask<wire::AssignReplicasToDirsResponse>(assign));
  EXPECT_EQ(altered(alter(1, "t", {1, 2, 3})).error_code, ErrorCode::kNone);
}

// ---- what is committed

TEST_F(QuorumControllerTest, Answers_WaitForTheCommit) {
  start_brokers(3);
  log_.commits = false;
  const auto request = create_request("t", 1, 3);
  std::vector<ErrorCode> codes;
  const auto note = [&](const wire::CreateTopicsResponse& response) {
    codes.push_back(response.topics[0].error_code);
  };
  controller_.handle(request, {7, arena_, now()}, note);
  controller_.handle(request, {7, arena_, now()}, note);
  EXPECT_TRUE(codes.empty()) << "the second rests on the first, which may still be lost";
  log_.commit();
  EXPECT_EQ(codes, (std::vector{ErrorCode::kNone, ErrorCode::kTopicAlreadyExists}));
}

TEST_F(QuorumControllerTest, LostLeadership_RefusesWhatWaitsAndWhatComes) {
  start_brokers(3);
  log_.commits = false;
  const auto request = create_request("t", 1, 3);
  std::vector<ErrorCode> codes;
  const auto note = [&](const wire::CreateTopicsResponse& response) {
    codes.push_back(response.topics[0].error_code);
  };
  controller_.handle(request, {7, arena_, now()}, note);
  controller_.deactivate();
  controller_.handle(request, {7, arena_, now()}, note);
  EXPECT_EQ(codes, (std::vector{ErrorCode::kNotController, ErrorCode::kNotController}));
  EXPECT_EQ(beat(1).error_code, ErrorCode::kNotController);
}

// Clients look at the error of the whole response to find the new controller.
TEST_F(QuorumControllerTest, LostLeadership_IsSaidOfTheWholeResponse) {
  start_brokers(3);
  create("t");
  log_.commits = false;
  wire::AlterPartitionReassignmentsRequest reassign;
  reassign.topics.push_back({"t", {{0, std::vector<int32_t>{1, 2}, {}}}, {}});
  ErrorCode reassigned{}, elected{};
  controller_.handle(reassign, {1, arena_, now()},
                     [&](const wire::AlterPartitionReassignmentsResponse& r) { reassigned = r.error_code; });
  wire::ElectLeadersRequest elect;
  elect.topic_partitions->push_back({"t", {0}, {}});
  controller_.handle(elect, {2, arena_, now()},
                     [&](const wire::ElectLeadersResponse& r) { elected = r.error_code; });
  controller_.deactivate();
  EXPECT_EQ(reassigned, ErrorCode::kNotController);
  EXPECT_EQ(elected, ErrorCode::kNotController);
}

TEST_F(QuorumControllerTest, NewController_AbortsAnOpenTransactionAndGivesNewSessions) {
  start_brokers(3);
  const ImagePtr before = image();
  controller_.deactivate();
  const size_t written = log_.records().size();
  now_ms_ += 60'000;
  controller_.activate(before, true, now());
  ASSERT_EQ(log_.records().size(), written + 1);
  EXPECT_EQ(parse_frame(as_bytes(log_.records().back()))->type, md::AbortTransactionRecord::kType);
  pass(899);
  EXPECT_EQ(log_.records().size(), written + 1) << "nobody is fenced yet";
  pass(1);
  EXPECT_GT(log_.records().size(), written + 1);
}

TEST_F(QuorumControllerTest, FormattedRecords_BeginTheMetadata) {
  md::FeatureLevelRecord level;
  level.name = "metadata.version";
  level.feature_level = 29;
  md::FeatureLevelRecord elr;
  elr.name = "eligible.leader.replicas.version";
  elr.feature_level = 1;
  md::UserScramCredentialRecord alice;
  alice.name = "alice";
  std::vector<std::string> records;
  for (const auto& value : {encode_record(level), encode_record(elr), encode_record(alice)})
    records.emplace_back(as_text(value));
  bool readable = false;
  QuorumControllerOptions formatted = options(random_, note_);
  formatted.read_bootstrap = [&]() -> Result<std::vector<std::string>> {
    if (readable) return records;
    return fail(Errc::kIo, "broken disk");
  };
  ControllerLog log;
  QuorumController first(formatted, log);
  first.activate(Replay().image(), false, now());
  EXPECT_TRUE(log.records().empty());
  readable = true;
  now_ms_ = first.wake_time();
  first.tick(now());
  Replay replay;
  for (const std::string& value : log.records()) ASSERT_TRUE(replay.builder().apply(as_bytes(value)));
  const ImagePtr image = replay.image();
  EXPECT_EQ(image->features().at("metadata.version"), 29);
  EXPECT_EQ(image->kept_records().size(), 1u);
  EXPECT_EQ(*image->find_config(ResourceType::kBroker, ""),
            (ConfigMap{{"balance.mode", "heal"}, {"min.insync.replicas", "1"}}))
      << "eligible leaders need one number for all brokers";
}

// ---- the rest

TEST_F(QuorumControllerTest, ProducerIds_GoToKnownBrokersOnly) {
  start_brokers(1);
  wire::AllocateProducerIdsRequest request;
  request.broker_id = 1;
  request.broker_epoch = epochs_[1];
  const int64_t first = ask<wire::AllocateProducerIdsResponse>(request)->producer_id_start;
  EXPECT_EQ(ask<wire::AllocateProducerIdsResponse>(request)->producer_id_start, first + 1000);
  request.broker_epoch = 1;
  EXPECT_EQ(ask<wire::AllocateProducerIdsResponse>(request)->error_code, ErrorCode::kStaleBrokerEpoch);
}

TEST_F(QuorumControllerTest, Controllers_AreKnownByTheirLatestProcess) {
  wire::ControllerRegistrationRequest request;
  request.controller_id = 5;
  request.listeners = {{"CONTROLLER", "host", 9093, 0, {}}};
  EXPECT_EQ(registered_controller(*image(), NodeId{5}), std::nullopt);
  for (const uint8_t process : {1, 2}) {
    request.incarnation_id = test_id(process);
    EXPECT_EQ(ask<wire::ControllerRegistrationResponse>(request)->error_code, ErrorCode::kNone);
    EXPECT_EQ(registered_controller(*image(), NodeId{5}), test_id(process));
  }
}

TEST_F(QuorumControllerTest, OfferedNodeIds_AreNeverRepeated) {
  start_brokers(2);
  const wire::FindFoundersRequest request;
  EXPECT_EQ(ask<wire::FindFoundersResponse>(request)->offered_node_id, 4) << "3 is a voter";
  EXPECT_EQ(ask<wire::FindFoundersResponse>(request)->offered_node_id, 5);
  wire::ControllerRegistrationRequest controller;
  controller.controller_id = 8;
  ask<wire::ControllerRegistrationResponse>(controller);
  EXPECT_EQ(ask<wire::FindFoundersResponse>(request)->offered_node_id, 9) << "8 has left the voters";
}

TEST_F(QuorumControllerTest, Leaders_GoBackToThePreferredReplica) {
  start_brokers(3);
  create("t");
  kill_brokers({1});
  beat(1);
  altered(alter(2, "t", {2, 3, 1}));
  ASSERT_EQ(partition("t").leader, NodeId{2});
  for (int i = 0; i < 301; ++i) {
    now_ms_ += 1000;
    beat(1), beat(2), beat(3);
  }
  controller_.tick(now());
  EXPECT_EQ(partition("t").leader, NodeId{1});
}

TEST_F(QuorumControllerTest, FailedDirectory_TakesItsReplicasOutOfTheIsr) {
  auto request = registration(1);
  request.log_dirs = {directory_of(1), directory_of(8)};
  ASSERT_EQ(register_broker(request), ErrorCode::kNone);
  beat(1);
  for (const int32_t id : {2, 3}) {
    register_broker(registration(id));
    beat(id);
  }
  create("t");
  wire::AssignReplicasToDirsRequest assign;
  assign.broker_id = 1;
  assign.broker_epoch = epochs_[1];
  assign.directories = {{directory_of(8), {{image()->find_topic("t")->id, {{0, {}}}, {}}}, {}}};
  ASSERT_EQ(ask<wire::AssignReplicasToDirsResponse>(assign)->error_code, ErrorCode::kNone);
  EXPECT_EQ(partition("t").directories[0], directory_of(8));
  EXPECT_EQ(partition("t").leader, NodeId{1});
  wire::BrokerHeartbeatRequest failed;
  failed.broker_id = 1;
  failed.broker_epoch = epochs_[1];
  failed.current_metadata_offset = log_.end_offset();
  failed.offline_log_dirs = {directory_of(8)};
  ask<wire::BrokerHeartbeatResponse>(failed);
  EXPECT_EQ(partition("t").leader, NodeId{2});
  EXPECT_EQ(partition("t").isr, nodes({2, 3}));
  EXPECT_EQ(image()->find_broker(NodeId{1})->log_directories, std::vector<Uuid>{directory_of(1)});
}

}  // namespace
}  // namespace tributary::control
