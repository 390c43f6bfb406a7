// Moves of replicas under the active controller.
#include "quorum_controller_fixture.h"

namespace tributary::control {
namespace {

using wire::ErrorCode;

wire::AlterPartitionReassignmentsRequest reassign(std::string_view topic,
                                                  std::optional<std::vector<int32_t>> replicas) {
  wire::AlterPartitionReassignmentsRequest request;
  auto& one = request.topics.emplace_back();
  one.name = topic;
  one.partitions.push_back({0, std::move(replicas), {}});
  return request;
}

TEST_F(QuorumControllerTest, Reassignment_EndsWhenTheNewReplicasAreInSync) {
  start_brokers(4);
  create("t");
  const auto begun = ask<wire::AlterPartitionReassignmentsResponse>(reassign("t", {{4, 2, 3}}));
  ASSERT_EQ(begun->responses[0].partitions[0].error_code, ErrorCode::kNone);
  EXPECT_EQ(partition("t").replicas, nodes({4, 2, 3, 1}));
  EXPECT_EQ(partition("t").adding_replicas, nodes({4}));
  EXPECT_EQ(partition("t").removing_replicas, nodes({1}));
  EXPECT_EQ(partition("t").directories[0], directory_of(4));
  EXPECT_EQ(partition("t").leader, NodeId{1});
  const auto done = altered(alter(1, "t", {1, 2, 3, 4}));
  EXPECT_EQ(done.error_code, ErrorCode::kNewLeaderElected);
  EXPECT_EQ(partition("t").replicas, nodes({4, 2, 3}));
  EXPECT_EQ(partition("t").leader, NodeId{4});
  EXPECT_TRUE(partition("t").adding_replicas.empty());
  EXPECT_EQ(partition("t").directories,
            (std::vector<Uuid>{directory_of(4), directory_of(2), directory_of(3)}));
}

TEST_F(QuorumControllerTest, Reassignment_FromAnOutdatedPlanIsRefused) {
  start_brokers(6);
  create("t");
  const auto planned = [&](std::string_view from, std::vector<int32_t> to) {
    auto request = reassign("t", std::move(to));
    request.topics[0].partitions[0].unknown_tags.add(wire::kOwnTag, as_bytes(from));
    return ask<wire::AlterPartitionReassignmentsResponse>(request)->responses[0].partitions[0].error_code;
  };
  EXPECT_EQ(planned("1,2,3", {4, 2, 3}), ErrorCode::kNone);
  EXPECT_EQ(planned("1,2,3", {4, 2, 3}), ErrorCode::kNone) << "it was sent twice";
  EXPECT_EQ(planned("1,2,3", {1, 5, 3}), ErrorCode::kInvalidUpdateVersion);
  wire::IncrementalAlterConfigsRequest drain;
  drain.resources.push_back(
      {static_cast<int8_t>(ResourceType::kBroker), "5", {{"cordoned.log.dirs", 0, "*", {}}}, {}});
  ASSERT_EQ(ask<wire::IncrementalAlterConfigsResponse>(drain)->responses[0].error_code, ErrorCode::kNone);
  EXPECT_EQ(planned("4,2,3", {4, 5, 3}), ErrorCode::kInvalidUpdateVersion);
  EXPECT_EQ(planned("4,2,3", {4, 6, 3}), ErrorCode::kNone);
  EXPECT_EQ(partition("t").replicas, nodes({4, 6, 3, 1, 2}));
}

TEST_F(QuorumControllerTest, Reassignment_WaitsForAReplicaThatStaysOnlyIfThereWillBeFewer) {
  start_brokers(4);
  create("t");
  kill_brokers({2});
  ask<wire::AlterPartitionReassignmentsResponse>(reassign("t", {{1, 2, 4}}));
  altered(alter(1, "t", {1, 3, 4}));
  EXPECT_EQ(partition("t").replicas, nodes({1, 2, 4}));
  ask<wire::AlterPartitionReassignmentsResponse>(reassign("t", {{1, 2}}));
  EXPECT_EQ(partition("t").removing_replicas, nodes({4}));
}

TEST_F(QuorumControllerTest, CancelledReassignment_GoesBack) {
  start_brokers(4);
  create("t");
  const auto error = [&](auto replicas) {
    return ask<wire::AlterPartitionReassignmentsResponse>(reassign("t", std::move(replicas)))
        ->responses[0]
        .partitions[0]
        .error_code;
  };
  EXPECT_EQ(error(std::nullopt), ErrorCode::kNoReassignmentInProgress);
  EXPECT_EQ(error(std::optional(std::vector<int32_t>{4, 2})), ErrorCode::kNone);
  EXPECT_EQ(error(std::nullopt), ErrorCode::kNone);
  EXPECT_EQ(partition("t").replicas, nodes({2, 1, 3})) << "in the order of the reassignment";
  EXPECT_EQ(partition("t").isr, nodes({1, 2, 3}));
  EXPECT_EQ(error(std::optional(std::vector<int32_t>{4, 9})), ErrorCode::kInvalidReplicaAssignment);
}

TEST_F(QuorumControllerTest, RepeatedOrRedirectedReassignment_BeginsWithTheOriginalReplicas) {
  start_brokers(5);
  create("t");
  ask<wire::AlterPartitionReassignmentsResponse>(reassign("t", {{1, 2, 4}}));
  const PartitionImage moving = partition("t");
  ask<wire::AlterPartitionReassignmentsResponse>(reassign("t", {{1, 2, 4}}));
  EXPECT_EQ(partition("t"), moving);
  ask<wire::AlterPartitionReassignmentsResponse>(reassign("t", {{1, 2, 5}}));
  EXPECT_EQ(partition("t").replicas, nodes({1, 2, 5, 3}));
  ask<wire::AlterPartitionReassignmentsResponse>(reassign("t", std::nullopt));
  EXPECT_EQ(partition("t").replicas, nodes({1, 2, 3}));
}

TEST_F(QuorumControllerTest, RedirectedReassignment_KeepsANewReplicaThatStandsInForAnOldOne) {
  start_brokers(6);
  create("t");
  controller_.expire_broker(NodeId{3}, epochs_[3], now());
  ask<wire::AlterPartitionReassignmentsResponse>(reassign("t", {{1, 4, 5}}));
  altered(alter(1, "t", {1, 2, 4}));
  ask<wire::AlterPartitionReassignmentsResponse>(reassign("t", {{1, 6, 5}}));
  EXPECT_EQ(partition("t").isr, nodes({1, 2, 4}));
  EXPECT_EQ(partition("t").removing_replicas, nodes({2, 3, 4}));
}

TEST_F(QuorumControllerTest, RemovedReplicas_AreNotEligible) {
  start_brokers(3);
  create("t");
  ask<wire::AlterPartitionReassignmentsResponse>(reassign("t", {{3}}));
  ASSERT_EQ(partition("t").replicas, nodes({3}));
  EXPECT_TRUE(partition("t").eligible_leader_replicas.empty()) << "they have deleted their logs";
}

TEST_F(QuorumControllerTest, ReplicaThatIsBeingAdded_LeadsOnlyByHand) {
  start_brokers(2);
  wire::CreateTopicsRequest create_t = create_request("t", -1, -1);
  create_t.topics[0].assignments = {{0, {1}, {}}};
  create_t.topics[0].configs = {{"unclean.leader.election.enable", "true", {}}};
  ASSERT_EQ(ask<wire::CreateTopicsResponse>(create_t)->topics[0].error_code, ErrorCode::kNone);
  kill_brokers({1});
  ask<wire::AlterPartitionReassignmentsResponse>(reassign("t", {{2}}));
  ASSERT_EQ(partition("t").adding_replicas, nodes({2}));
  report(2, 0);
  for (int i = 0; i < 800; ++i) beat(2), pass(500);
  EXPECT_EQ(partition("t").leader, kNoNode) << "all records would be lost";
  wire::ElectLeadersRequest unclean;
  unclean.election_type = 1;
  unclean.topic_partitions = std::nullopt;
  ask<wire::ElectLeadersResponse>(unclean);
  EXPECT_EQ(partition("t").leader, NodeId{2});
}

}  // namespace
}  // namespace tributary::control
