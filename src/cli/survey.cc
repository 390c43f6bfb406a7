#include "survey.h"

#include <fmt/format.h>

#include <algorithm>

#include "brokers.h"
#include "configs.h"
#include "kafka_error.h"
#include "quorum_facts.h"
#include "tributary/base/parse_number.h"
#include "tributary/wire/messages/list_groups.h"

namespace tributary::cli {
namespace {

using QuorumLog = wire::DescribeQuorumResponse::PartitionData;
using QuorumReplica = wire::DescribeQuorumResponse::ReplicaState;

constexpr std::string_view kMinIsr = "min.insync.replicas";
// Without an active controller brokers answer late. An election takes less than this.
constexpr std::chrono::seconds kControllerPatience{5};
// A broker that hangs must not take the whole timeout of the command.
constexpr std::chrono::seconds kBrokerPatience{5};
// Voters fetch twice a second, also if there is nothing new.
constexpr std::chrono::milliseconds kVoterPatience{2000};

Result<MinInsyncReplicas> min_insync_replicas(Cluster& cluster, const Metadata& metadata) {
  MinInsyncReplicas needed;
  if (metadata.topics.empty()) return needed;
  wire::DescribeConfigsRequest request;
  for (const TopicInfo& topic : metadata.topics) {
    auto& resource = request.resources.emplace_back();
    resource.resource_type = static_cast<int8_t>(ConfigResource::Type::kTopic);
    resource.resource_name = topic.name;
    resource.configuration_keys = std::vector{kMinIsr};
  }
  TRIBUTARY_ASSIGN(const auto answer, cluster.ask<wire::DescribeConfigsResponse>(kAnyBroker, request));
  for (const auto& topic : answer->results) {
    if (topic.error_code == wire::ErrorCode::kUnknownTopicOrPartition) continue;  // it was just deleted
    if (topic.error_code != wire::ErrorCode::kNone) {
      return fail(Errc::kUnsupported,
                  fmt::format("topic {}: {}", topic.resource_name,
                              describe(topic.error_code, topic.error_message.value_or(""))));
    }
    for (const auto& entry : topic.configs) {
      if (entry.name == kMinIsr)
        needed[std::string(topic.resource_name)] = parse_number<size_t>(entry.value.value_or("")).value_or(1);
    }
  }
  return needed;
}

Status add_log_dirs(Cluster& cluster, int32_t broker, Survey& survey) {
  wire::DescribeLogDirsRequest request;
  request.topics.emplace();  // asks for no partitions
  TRIBUTARY_ASSIGN(const auto answer, cluster.ask<wire::DescribeLogDirsResponse>(broker, request));
  for (const auto& found : answer->results) survey.log_dirs.push_back(to_log_dir(broker, found));
  return {};
}

// Asks for groups that hardly exist, because only the error counts.
Status add_coordinator(Cluster& cluster, int32_t broker, Survey& survey) {
  wire::ListGroupsRequest request;
  request.states_filter = {"Dead"};
  request.types_filter = {"share"};
  const auto answer = cluster.ask<wire::ListGroupsResponse>(broker, request);
  if (!answer) return answer.error().code == Errc::kUnsupported ? Status{} : tl::unexpected(answer.error());
  if ((*answer)->error_code != wire::ErrorCode::kNone) survey.failed_coordinators.push_back(broker);
  return {};
}

Status add_running_broker(Cluster& cluster, int32_t broker, Survey& survey) {
  TRIBUTARY_ASSIGN(NodeReport report, ask_broker_report(cluster, broker));
  if ((survey.reports[broker] = std::move(report)).is_other_node) return {};
  TRIBUTARY_TRY(add_log_dirs(cluster, broker, survey));
  if (is_drained(cluster, broker)) survey.drained.push_back(broker);
  return add_coordinator(cluster, broker, survey);
}

// A broker that is fenced may still run and know why. Or another one has its address by now.
void add_brokers(Cluster& cluster, Survey& survey) {
  Cluster impatient = cluster.with_timeout(kBrokerPatience);
  for (const BrokerInfo& broker : survey.metadata.brokers) {
    const Status told = add_running_broker(impatient, broker.id, survey);
    if (!told) survey.silent_brokers[broker.id] = told.error().message;
  }
  for (const RegisteredBroker& broker : survey.brokers) {
    if (broker.alive || broker.address.host.empty()) continue;
    auto report = ask_node_report(cluster, broker.id, broker.address);
    if (report && !report->is_other_node) survey.reports[broker.id] = std::move(*report);
  }
}

void add_controller_reports(Cluster& cluster, const Quorum& quorum, Survey& survey) {
  for (const auto& node : quorum.answer->nodes) {
    if (node.listeners.empty()) continue;
    const int32_t id = node.node_id;
    const Address address{std::string(node.listeners.front().host), node.listeners.front().port};
    survey.voters_at[address.to_string()].push_back(id);
    if (survey.reports.contains(id) || survey.silent_brokers.contains(id)) continue;
    auto report = ask_node_report(cluster, id, address);
    if (report && !report->is_other_node) {
      survey.reports[id] = std::move(*report);
    } else {
      survey.silent_controllers[id] = report ? "another node answers at its address" : report.error().message;
    }
  }
}

// The leader's own entry has the time of its clock.
int64_t time_of(const QuorumLog& log) {
  int64_t now = -1;
  for (const QuorumReplica& voter : log.current_voters) now = std::max(now, voter.last_fetch_timestamp);
  return now;
}

// Compares two descriptions of the quorum. One alone cannot tell a voter that has just died from one that
// waits for news.
Voter::State state_of(const QuorumReplica& voter, const QuorumLog& first, const QuorumLog& last,
                      const NodeReport& report) {
  if (voter.replica_id == last.leader_id) return Voter::State::kWorking;
  if (!report.is_controller.value_or(true)) return Voter::State::kNoRole;
  const int64_t began = time_of(first);
  // Old servers tell no times.
  if (began < 0 || voter.last_fetch_timestamp > began)
    return voter.log_end_offset >= first.high_watermark ? Voter::State::kWorking : Voter::State::kBehind;
  const bool has_new_disk = std::ranges::any_of(last.observers, [&](const QuorumReplica& observer) {
    return observer.replica_id == voter.replica_id && observer.last_fetch_timestamp > began &&
           observer.replica_directory_id != voter.replica_directory_id;
  });
  return has_new_disk ? Voter::State::kNewDisk : Voter::State::kSilent;
}

// Asks again until all voters have shown that they work, or have had time to.
Status watch_voters(Cluster& cluster, const Quorum& first, Survey& survey) {
  const Deadline end = std::chrono::steady_clock::now() + kVoterPatience;
  const auto works = [](const Voter& voter) { return voter.state == Voter::State::kWorking; };
  do {
    TRIBUTARY_ASSIGN(const Quorum last, ask_quorum(cluster));
    if (last.log().leader_id < 0) return fail(Errc::kBusy, "the broker that was asked cannot reach one");
    survey.controller = last.log().leader_id;
    survey.voters.clear();
    for (const QuorumReplica& voter : last.log().current_voters) {
      const int32_t id = voter.replica_id;
      survey.voters.push_back({id, state_of(voter, first.log(), last.log(), survey.report_of(id)),
                               voter.replica_directory_id == Uuid{}});
    }
  } while (!std::ranges::all_of(survey.voters, works) && Cluster::pause(end));
  return {};
}

Status add_controllers(Cluster& cluster, Survey& survey) {
  Cluster impatient = cluster.with_timeout(kControllerPatience);
  TRIBUTARY_ASSIGN(const Quorum first, ask_quorum(impatient));
  add_controller_reports(cluster, first, survey);
  return watch_voters(impatient, first, survey);
}

}  // namespace

const RegisteredBroker* Survey::find_broker(int32_t id) const {
  const auto found = std::ranges::find(brokers, id, &RegisteredBroker::id);
  return found == brokers.end() ? nullptr : &*found;
}

const NodeReport& Survey::report_of(int32_t node) const {
  static const NodeReport kNone;
  const auto found = reports.find(node);
  return found == reports.end() ? kNone : found->second;
}

Result<Survey> take_survey(Cluster& cluster) {
  Survey survey;
  TRIBUTARY_ASSIGN(survey.metadata, cluster.metadata(std::nullopt));
  TRIBUTARY_ASSIGN(survey.needed, min_insync_replicas(cluster, survey.metadata));
  TRIBUTARY_ASSIGN(survey.brokers, registered_brokers(cluster, survey.metadata));
  add_brokers(cluster, survey);
  TRIBUTARY_ASSIGN(const bool has_quorum, cluster.serves(wire::ApiKey::kDescribeQuorum));
  const Status asked = has_quorum ? add_controllers(cluster, survey) : Status{};
  if (asked) return survey;
  if (asked.error().code == Errc::kCancelled) return tl::unexpected(asked.error());
  survey.controller.reset();
  survey.voters.clear();
  survey.controller_fault = asked.error().message;
  return survey;
}

bool has_majority_without(const std::vector<Voter>& voters, int32_t node, size_t of) {
  const auto others = std::ranges::count_if(
      voters, [&](const Voter& voter) { return voter.id != node && voter.state == Voter::State::kWorking; });
  return 2 * static_cast<size_t>(others) > of;
}

}  // namespace tributary::cli
