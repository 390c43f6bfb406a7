#include "operator/ops/cluster/problems.h"

#include "operator/ops/cluster/stop_check.h"
#include "operator/ops/moves/moves.h"

namespace tributary::ops {
namespace {

using Kinds = std::vector<std::string>;

// Three brokers that are also the voters, and topic t with a replica on each.
Survey sound_cluster() {
  Survey survey;
  for (int32_t id = 1; id <= 3; ++id) {
    survey.brokers.push_back({id, "", true, {"host", 9092}});
    survey.voters.push_back({id});
    survey.reports[id].default_replication_factor = 3;
    survey.reports[id].quorum_size = 3;
  }
  survey.controller = 1;
  TopicInfo& topic = survey.metadata.topics.emplace_back();
  topic.name = "t";
  PartitionInfo& partition = topic.partitions.emplace_back();
  partition.leader = 1;
  partition.replicas = partition.isr = {1, 2, 3};
  survey.needed["t"] = 2;
  return survey;
}

Kinds kinds_of(const Survey& survey, Severity severity) {
  Kinds kinds;
  for (const Problem& problem : find_problems(survey)) {
    if (problem.severity == severity) kinds.push_back(problem.kind);
  }
  return kinds;
}

TEST(Problems, SoundCluster_HasNoneAndLetsAnyBrokerStop) {
  const Survey survey = sound_cluster();
  EXPECT_TRUE(find_problems(survey).empty());
  for (int32_t id = 1; id <= 3; ++id) EXPECT_TRUE(check_stop(survey, id).reasons.empty());
}

TEST(Problems, ClocksThatDiffer_AreAWarningUnlessTheRoundTripExplainsIt) {
  Survey survey = sound_cluster();
  survey.reports[1].clock_offset = {5'000, 5'010};
  survey.reports[2].clock_offset = {5'110, 9'000};
  EXPECT_TRUE(find_problems(survey).empty());
  survey.reports[2].clock_offset->least_ms += 1;
  EXPECT_EQ(kinds_of(survey, Severity::kWarning), Kinds{"clock_skew"});
}

TEST(Problems, VoterThatDoesNotWork_KeepsTheOthersFromStopping) {
  using enum Voter::State;
  for (const Voter::State state : {kBehind, kSilent, kNewDisk, kNoRole}) {
    Survey survey = sound_cluster();
    survey.voters[2].state = state;
    EXPECT_EQ(kinds_of(survey, Severity::kUnhealthy), Kinds{"voter_not_working"});
    const StopCheck check = check_stop(survey, 1);
    ASSERT_EQ(check.voters.size(), 1U);
    EXPECT_EQ(check.voters[0].id, 3);
    EXPECT_TRUE(check_stop(survey, 3).reasons.empty());
  }
}

TEST(Problems, DoubtAboutTheStart_StopsOnlyThatNode) {
  for (const char* kind : {"start_check", "start_not_checked"}) {
    Survey survey = sound_cluster();
    survey.reports[1].problems.push_back({1, kind, Severity::kWarning, "why"});
    EXPECT_EQ(check_restart(survey, 1).reasons, Kinds{"node 1: why"});
    EXPECT_TRUE(check_stop(survey, 1).reasons.empty());
    EXPECT_TRUE(check_restart(survey, 2).reasons.empty());
  }
}

TEST(Problems, ControllerThatCannotBeAsked_MayNotRestart) {
  Survey survey = sound_cluster();
  survey.voters.push_back({4});
  survey.silent_controllers[4] = "refused";
  EXPECT_EQ(check_restart(survey, 4).reasons.size(), 1U);
  EXPECT_TRUE(check_stop(survey, 4).reasons.empty());
}

TEST(Problems, VotersWithOneAddress_AreNotHealthy) {
  Survey survey = sound_cluster();
  survey.voters_at = {{"a:9093", {1}}, {"b:9093", {2, 3}}};
  EXPECT_EQ(kinds_of(survey, Severity::kUnhealthy), Kinds{"wrong_address"});
}

TEST(Problems, MissingVoter_IsAWarningOnlyIfAnotherMayFail) {
  Survey survey = sound_cluster();
  survey.reports[1].quorum_size = 5;
  EXPECT_EQ(kinds_of(survey, Severity::kWarning), Kinds{"too_few_voters"});
  survey.voters.pop_back();
  EXPECT_EQ(kinds_of(survey, Severity::kUnhealthy), Kinds{"too_few_voters"});
  EXPECT_FALSE(check_stop(survey, 2).reasons.empty());
}

TEST(Problems, DefaultReplicationFactor_IsThatOfTheActiveController) {
  Survey survey = sound_cluster();
  survey.reports[2].default_replication_factor = 4;
  survey.drained = {3};
  EXPECT_EQ(kinds_of(survey, Severity::kWarning), Kinds{"too_many_drained"});
  survey.controller = 2;
  EXPECT_EQ(kinds_of(survey, Severity::kUnhealthy), Kinds{"too_few_brokers"});
}

TEST(Problems, NewCluster_IsUnhealthyUntilEnoughBrokersRun) {
  Survey survey = sound_cluster();
  survey.reports[1].default_replication_factor = 3;
  survey.metadata.topics.clear();
  EXPECT_EQ(kinds_of(survey, Severity::kUnhealthy), Kinds{});
  survey.brokers.back().alive = false;
  EXPECT_EQ(kinds_of(survey, Severity::kUnhealthy), Kinds{"too_few_brokers"});
}

TEST(StopCheck, NamesPartitionsThatWouldSuffer) {
  Survey survey = sound_cluster();
  survey.metadata.topics[0].partitions[0].isr = {1, 2};
  EXPECT_EQ(check_stop(survey, 2).partitions.at(0).state, PartitionState::kUnderMinIsr);
  EXPECT_TRUE(check_stop(survey, 3).reasons.empty());
  survey.metadata.topics[0].partitions[0].isr = {1};
  EXPECT_EQ(check_stop(survey, 1).partitions.at(0).state, PartitionState::kLeaderless);
  EXPECT_FALSE(check_stop(survey, 3).reasons.empty()) << "writes wait until it has caught up";
}

TEST(StopCheck, DoesNotCountOnBrokersThatAreSilentOrUnhealthy) {
  Survey survey = sound_cluster();
  survey.reports[2].problems = {{2, "any", Severity::kWarning, "text"}};
  EXPECT_TRUE(check_stop(survey, 1).reasons.empty());
  survey.reports[2].problems[0].severity = Severity::kUnhealthy;
  EXPECT_EQ(check_stop(survey, 1).partitions.size(), 1U);
  survey = sound_cluster();
  survey.silent_brokers[2] = "refused";
  EXPECT_EQ(check_stop(survey, 1).partitions.size(), 1U);
}

TEST(StopCheck, WithoutAnActiveController_SaysNo) {
  Survey survey = sound_cluster();
  survey.voters.clear();
  survey.controller_fault = "none";
  EXPECT_FALSE(check_stop(survey, 1).reasons.empty());
}

TEST(StopCheck, WithACut_LetsOnlyItsEndsStop) {
  for (const bool to_controller : {true, false}) {
    Survey survey = sound_cluster();
    survey.cuts = {{2, 3, to_controller}, {3, 2, to_controller}};
    EXPECT_EQ(kinds_of(survey, Severity::kUnhealthy), Kinds{"network_cut"});
    EXPECT_FALSE(check_stop(survey, 1).reasons.empty());
    EXPECT_TRUE(check_stop(survey, 2).reasons.empty());
    EXPECT_TRUE(check_stop(survey, 3).reasons.empty());
  }
}

TEST(StopCheck, FiveVoters_NeedOneThatReachesTwoOthers) {
  Survey survey;
  for (int32_t id = 1; id <= 5; ++id) survey.voters.push_back({id});
  survey.cuts = {{2, 4, true}, {2, 5, true}, {3, 4, true}};
  EXPECT_TRUE(check_stop(survey, 1).reasons.empty());
  survey.cuts.push_back({5, 3, true});
  EXPECT_FALSE(check_stop(survey, 1).reasons.empty());
}

TEST(Problems, OfflineBroker_NamesTheBrokerThatCanTakeOver) {
  Survey survey = sound_cluster();
  survey.brokers[2] = {3, "c", false, {"third", 9092}};
  const auto advises = [&](std::string_view step) {
    return find_problems(survey).at(0).text.find(step) != std::string::npos;
  };
  EXPECT_TRUE(advises("start an empty broker"));
  survey.brokers.push_back({4, "d", true, {"fourth", 9092}});
  EXPECT_TRUE(advises("start an empty broker"));
  survey.brokers.push_back({5, "c", true, {"fifth", 9092}});
  EXPECT_TRUE(advises("broker replace 3 5"));
  survey.brokers[3].address = survey.brokers[2].address;
  EXPECT_TRUE(advises("broker replace 3 4"));
}

TEST(NodeReport, SkipsCutsThatItDoesNotUnderstand) {
  wire::DescribeConfigsResponse response;
  auto& entries = response.results.emplace_back().configs;
  for (const std::string_view text :
       {"", "[1", "[]", "7", R"({"node":"x"})", R"({"node":2,"role":"controller","address":7})"}) {
    entries.emplace_back().name = "tributary.cuts";
    entries.back().value = text;
  }
  const std::vector<NetworkCut> cuts = to_cuts(4, response);
  ASSERT_EQ(cuts.size(), 1U);
  EXPECT_TRUE(cuts[0].separates(2, 4) && cuts[0].to_controller);
}

TEST(NodeReport, SkipsEntriesThatItDoesNotUnderstand) {
  wire::DescribeConfigsResponse response;
  auto& entries = response.results.emplace_back().configs;
  for (const std::string_view text :
       {"", "[1", "7", R"({"kind":1,"quorum_size":"x"})", R"({"quorum_size":5})",
        R"({"kind":"k","severity":"later","text":"t"})"}) {
    entries.emplace_back().name = "tributary.health";
    entries.back().value = text;
  }
  const NodeReport report = to_node_report(4, response);
  EXPECT_EQ(report.quorum_size, 5U);
  ASSERT_EQ(report.problems.size(), 1U);
  EXPECT_TRUE(report.problems[0].is_unhealthy()) << "an unknown severity is no reason to go on";
}

using TurnStep = StopTurn::Step;

Survey with_intents(const std::map<int32_t, std::string_view>& intents) {
  Survey survey = sound_cluster();
  for (const auto& [id, kind] : intents)
    survey.reports[id].problems.push_back({id, std::string(kind), Severity::kWarning, ""});
  return survey;
}

TEST(StopTurn, BrokerStopsOnlyAfterItsClaimWasVisible) {
  EXPECT_EQ(decide_stop_turn(with_intents({{2, kWaitsToStop}}), 2).step, TurnStep::kClaim);
  EXPECT_EQ(decide_stop_turn(with_intents({{2, kStopsNext}}), 2).step, TurnStep::kStop);
}

TEST(StopTurn, OfTwoClaims_TheHigherIdGivesWayBeforeTheOtherStops) {
  const Survey both = with_intents({{1, kStopsNext}, {2, kStopsNext}});
  EXPECT_EQ(decide_stop_turn(both, 1).step, TurnStep::kClaim);
  EXPECT_EQ(decide_stop_turn(both, 2).reason, "broker 1 stops first");
  EXPECT_EQ(decide_stop_turn(with_intents({{1, kStopsNext}, {2, kWaitsToStop}}), 1).step, TurnStep::kStop);
}

TEST(StopTurn, WaitsOnlyForReplicasThatCanHelp) {
  Survey survey = with_intents({{1, kStopsNext}});
  PartitionInfo& partition = survey.metadata.topics[0].partitions[0];
  partition.isr = {1, 2};
  EXPECT_EQ(decide_stop_turn(survey, 1).step, TurnStep::kWait);
  partition.replicas = {1, 2};
  EXPECT_EQ(decide_stop_turn(survey, 1).step, TurnStep::kStop);
}

TEST(StopTurn, SilentBroker_StaysUntilItIsFenced) {
  Survey survey = with_intents({{1, kWaitsToStop}, {2, kWaitsToStop}});
  survey.reports.erase(3);
  EXPECT_EQ(decide_stop_turn(survey, 1).step, TurnStep::kWait);
  survey.brokers[2].alive = false;
  EXPECT_EQ(decide_stop_turn(survey, 1).step, TurnStep::kStop);
}

TEST(StopTurn, BrokerThatDoesNotAnswerItself_LearnsThat) {
  Survey survey = sound_cluster();
  survey.reports.erase(1);
  EXPECT_FALSE(decide_stop_turn(survey, 1).reaches_itself);
  EXPECT_TRUE(decide_stop_turn(survey, 2).reaches_itself);
}

TEST(MoveState, SaysWhetherTheMoveCanEnd) {
  using enum MoveState::Kind;
  std::vector<RegisteredBroker> brokers = sound_cluster().brokers;
  PartitionInfo partition;
  partition.leader = 1;
  partition.isr = partition.removing = {1};
  partition.replicas = partition.adding = {3};
  const auto kind = [&] { return state_of_move("t", partition, brokers).kind; };
  EXPECT_EQ(kind(), kCopying);
  brokers[2].alive = false;
  EXPECT_EQ(kind(), kWaiting);
  brokers.pop_back();
  EXPECT_EQ(kind(), kStuck);
  partition.leader = -1;
  EXPECT_EQ(kind(), kWaiting) << "broker 1 runs, and may be elected";
  brokers[0].alive = false;
  EXPECT_EQ(kind(), kStuck);
}

}  // namespace
}  // namespace tributary::ops
