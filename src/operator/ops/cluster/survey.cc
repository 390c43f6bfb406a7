#include "cluster/survey.h"

#include <fmt/format.h>

#include <algorithm>
#include <future>

#include "cluster/brokers.h"
#include "cluster/quorum_facts.h"
#include "tributary/base/parse_number.h"
#include "tributary/client/kafka_error.h"
#include "tributary/ops/configs.h"
#include "tributary/ops/rights.h"
#include "tributary/wire/messages/list_groups.h"
#include "tributary/wire/messages/list_transactions.h"

namespace tributary::ops {
namespace {

using QuorumLog = wire::DescribeQuorumResponse::PartitionData;
using QuorumReplica = wire::DescribeQuorumResponse::ReplicaState;

constexpr std::string_view kMinIsr = "min.insync.replicas";
// Without an active controller brokers answer late. An election takes less than this.
constexpr std::chrono::seconds kControllerTimeout{5};
// A node that hangs must not take the whole timeout of the command.
constexpr std::chrono::seconds kNodesTimeout{5};
constexpr std::chrono::milliseconds kShortestSurvey{3000};
// Voters fetch twice a second, also if there is nothing new.
constexpr std::chrono::milliseconds kVoterTimeout{2000};
constexpr int64_t kFetchIsDueMs = 600;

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
      return fail(
          topic.error_code == wire::ErrorCode::kTopicAuthorizationFailed ? Errc::kDenied : Errc::kUnsupported,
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
  if (answer->error_code == wire::ErrorCode::kClusterAuthorizationFailed)
    return fail(Errc::kDenied, describe(answer->error_code, "this principal lacks DESCRIBE on the cluster"));
  for (const auto& found : answer->results) survey.log_dirs.push_back(to_log_dir(broker, found));
  return {};
}

template <typename Response, typename Request>
Result<wire::ErrorCode> error_of_listing(Cluster& cluster, int32_t broker, const Request& request) {
  const auto answer = cluster.ask<Response>(broker, request);
  if (!answer && answer.error().code != Errc::kUnsupported) return tl::unexpected(answer.error());
  return answer ? (*answer)->error_code : wire::ErrorCode::kNone;
}

// Asks for groups and transactions that hardly exist, because only the error counts.
Status add_coordinator(Cluster& cluster, int32_t broker, Survey& survey) {
  const wire::ListGroupsRequest groups{.states_filter = {"Dead"}, .types_filter = {"share"}};
  const wire::ListTransactionsRequest transactions{.state_filters = {"Dead"}};
  TRIBUTARY_ASSIGN(auto error, error_of_listing<wire::ListGroupsResponse>(cluster, broker, groups));
  if (error == wire::ErrorCode::kNone) {
    TRIBUTARY_ASSIGN(error, error_of_listing<wire::ListTransactionsResponse>(cluster, broker, transactions));
  }
  if (error != wire::ErrorCode::kNone) survey.failed_coordinators.push_back(broker);
  return {};
}

Status add_check(int32_t node, Result<NodeCheck> told, Survey& survey) {
  TRIBUTARY_ASSIGN(NodeCheck check, std::move(told));
  check.report.clock_offset = survey.reports[node].clock_offset;  // a check takes too long to measure it
  survey.reports[node] = std::move(check.report);
  survey.cuts = std::move(check.cuts);
  return {};
}

Status add_running_broker(Cluster& cluster, const BrokerInfo& broker, Survey& survey) {
  TRIBUTARY_ASSIGN(NodeReport report, ask_broker_report(cluster, broker.id));
  if ((survey.reports[broker.id] = std::move(report)).is_other_node) return {};
  TRIBUTARY_TRY(add_log_dirs(cluster, broker.id, survey));
  if (is_drained(cluster, broker.id)) survey.drained.push_back(broker.id);
  TRIBUTARY_TRY(add_coordinator(cluster, broker.id, survey));
  return add_check(broker.id, ask_broker_check(cluster, broker.id), survey);
}

Status add_node_at(Cluster& cluster, int32_t node, const Address& address, Survey& survey) {
  TRIBUTARY_ASSIGN(NodeReport report, ask_node_report(cluster, node, address));
  if (report.is_other_node) return fail(Errc::kNotFound, "another node responds at its address");
  survey.reports[node] = std::move(report);
  return {};
}

Status add_controller(const Cluster& brokers, int32_t node, const Address& address, Survey& survey) {
  Cluster cluster = brokers.for_controllers();
  TRIBUTARY_TRY(add_node_at(cluster, node, address, survey));
  return add_check(node, ask_node_check(cluster, node, address), survey);
}

// Returns when a step must end, so that it leaves time for those after it.
Deadline end_of_step(std::chrono::milliseconds timeout, Deadline end) {
  const auto now = std::chrono::steady_clock::now();
  return std::min<Deadline>(now + timeout, now + (end - now) * 2 / 3);
}

// Asks each node on a thread of its own.
class NodeQuestions {
 public:
  NodeQuestions(const Cluster& cluster, Deadline end) : cluster_(cluster), end_(end) {}

  // A broker that is fenced may still run and know why. Or another one has its address by now.
  void ask_brokers(const Survey& survey) {
    for (const BrokerInfo& broker : survey.metadata.brokers) {
      begin([broker](Cluster& cluster, Survey& part) {
        const Status told = add_running_broker(cluster, broker, part);
        if (!told) part.silent_brokers[broker.id] = told.error().message;
        if (!told && lacks_a_right(cluster, broker.id, told.error())) part.denial = told.error();
      });
    }
    for (const RegisteredBroker& broker : survey.brokers) {
      if (broker.alive || broker.address.host.empty()) continue;
      begin([broker](Cluster& cluster, Survey& part) {
        (void)add_node_at(cluster, broker.id, broker.address, part);
      });
    }
  }

  void ask_controllers(const Quorum& quorum, Survey& survey) {
    for (const auto& node : quorum.answer->nodes) {
      if (node.listeners.empty()) continue;
      const int32_t id = node.node_id;
      const Address address{std::string(node.listeners.front().host), node.listeners.front().port};
      survey.voters_at[address.to_string()].push_back(id);
      if (std::ranges::count(survey.metadata.brokers, id, &BrokerInfo::id) > 0) continue;
      begin([id, address](Cluster& cluster, Survey& part) {
        const Status told = add_controller(cluster, id, address, part);
        if (!told) part.silent_controllers[id] = told.error().message;
      });
    }
  }

  void collect(Survey& survey) {
    const auto append = [](auto& to, const auto& from) { to.insert(to.end(), from.begin(), from.end()); };
    for (auto& answer : std::exchange(answers_, {})) {
      Survey part = answer.get();
      append(survey.drained, part.drained);
      append(survey.log_dirs, part.log_dirs);
      append(survey.failed_coordinators, part.failed_coordinators);
      append(survey.cuts, part.cuts);
      survey.silent_brokers.merge(part.silent_brokers);
      survey.silent_controllers.merge(part.silent_controllers);
      survey.reports.merge(part.reports);
      if (part.denial) survey.denial = part.denial;
    }
  }

 private:
  void begin(std::function<void(Cluster&, Survey&)> ask) {
    auto run = [ask = std::move(ask), cluster = cluster_.until(end_of_step(kNodesTimeout, end_))]() mutable {
      Survey part;
      ask(cluster, part);
      return part;
    };
    answers_.push_back(std::async(std::launch::async, std::move(run)));
  }

  const Cluster& cluster_;
  const Deadline end_;
  std::vector<std::future<Survey>> answers_;
};

// The leader's own entry has the time of its clock.
int64_t time_of(const QuorumLog& log) {
  int64_t now = -1;
  for (const QuorumReplica& voter : log.current_voters) now = std::max(now, voter.last_fetch_timestamp);
  return now;
}

// Only Tributary's nodes tell the size of the quorum, and only they look for cuts.
bool answers_and_is_connected(int32_t voter, const Survey& survey) {
  const NodeReport& report = survey.report_of(voter);
  return report.is_controller.value_or(false) && report.quorum_size &&
         !survey.silent_brokers.contains(voter) && !survey.silent_controllers.contains(voter) &&
         std::ranges::none_of(survey.cuts,
                              [&](const NetworkCut& cut) { return cut.from == voter || cut.to == voter; });
}

// Compares two descriptions of the quorum. One alone cannot tell a voter that has just died from one that
// waits for news.
Voter::State state_of(const QuorumReplica& voter, const QuorumLog& first, const QuorumLog& last,
                      const Survey& survey, VoterProof proof) {
  if (voter.replica_id == last.leader_id) return Voter::State::kWorking;
  if (!survey.report_of(voter.replica_id).is_controller.value_or(true)) return Voter::State::kNoRole;
  const int64_t began = time_of(first);
  // Old servers tell no times.
  if (began < 0 || voter.last_fetch_timestamp > began)
    return voter.log_end_offset >= first.high_watermark ? Voter::State::kWorking : Voter::State::kBehind;
  const bool has_new_disk = std::ranges::any_of(last.observers, [&](const QuorumReplica& observer) {
    return observer.replica_id == voter.replica_id && observer.last_fetch_timestamp > began &&
           observer.replica_directory_id != voter.replica_directory_id;
  });
  if (has_new_disk) return Voter::State::kNewDisk;
  const bool waits_for_news = voter.last_fetch_timestamp > time_of(last) - kFetchIsDueMs &&
                              voter.log_end_offset >= first.high_watermark;
  return proof == VoterProof::kAnswer && waits_for_news && answers_and_is_connected(voter.replica_id, survey)
             ? Voter::State::kWorking
             : Voter::State::kSilent;
}

// Asks again until all voters have shown that they work, or have had time to.
Status watch_voters(Cluster& cluster, const Quorum& first, Deadline end, VoterProof proof, Survey& survey) {
  const auto works = [](const Voter& voter) { return voter.state == Voter::State::kWorking; };
  do {
    TRIBUTARY_ASSIGN(const Quorum last, ask_quorum(cluster));
    if (last.log().leader_id < 0)
      return fail(Errc::kBusy, "the queried broker cannot reach an active controller");
    survey.controller = last.log().leader_id;
    survey.voters.clear();
    for (const QuorumReplica& voter : last.log().current_voters) {
      const int32_t id = voter.replica_id;
      survey.voters.push_back({id, state_of(voter, first.log(), last.log(), survey, proof),
                               voter.replica_directory_id == Uuid{}});
    }
  } while (!std::ranges::all_of(survey.voters, works) && Cluster::pause(end));
  return {};
}

Status add_controllers(Cluster& cluster, NodeQuestions& nodes, Deadline end, VoterProof proof,
                       Survey& survey) {
  Cluster impatient = cluster.with_timeout(kControllerTimeout);
  TRIBUTARY_ASSIGN(const Quorum first, ask_quorum(impatient));
  const Deadline fetched = std::chrono::steady_clock::now() + kVoterTimeout;
  nodes.ask_controllers(first, survey);
  nodes.collect(survey);
  return watch_voters(impatient, first, std::min(fetched, end_of_step(kVoterTimeout, end)), proof, survey);
}

// The broker that was asked first may have been cut off until a moment ago. So a replica counts as in sync
// only if the broker with the newest metadata agrees.
void confirm_replicas(Cluster& cluster, Survey& survey) {
  const auto age = [&](const BrokerInfo& broker) {
    return survey.silent_brokers.contains(broker.id) ? -1 : survey.report_of(broker.id).metadata_offset;
  };
  const auto newest = std::ranges::max_element(survey.metadata.brokers, {}, age);
  if (survey.brokers.size() < 2 || newest == survey.metadata.brokers.end() || age(*newest) < 0) return;
  wire::MetadataRequest request;
  request.topics = std::nullopt;
  const auto answer = cluster.ask<wire::MetadataResponse>(newest->id, request);
  // The search for a controller may have taken all the time.
  if (!answer && survey.controller_fault.empty()) survey.silent_brokers[newest->id] = answer.error().message;
  if (!answer) return;
  std::map<std::string, TopicInfo> later;
  for (TopicInfo& topic : client::to_metadata(**answer).topics) later[topic.name] = std::move(topic);
  for (TopicInfo& topic : survey.metadata.topics) {
    const std::vector<PartitionInfo>& partitions = later[topic.name].partitions;
    for (size_t i = 0; i < std::min(topic.partitions.size(), partitions.size()); ++i) {
      PartitionInfo& first = topic.partitions[i];
      std::erase_if(first.isr, [&](int32_t id) { return std::ranges::count(partitions[i].isr, id) == 0; });
      if (partitions[i].leader < 0) first.leader = -1;
    }
  }
}

// Nobody can connect to a node that is down, but the network is not the cause.
bool leads_to_working_node(const NetworkCut& cut, const Survey& survey) {
  if (cut.to_controller) {
    const auto voter = std::ranges::find(survey.voters, cut.to, &Voter::id);
    return voter != survey.voters.end() && voter->state == Voter::State::kWorking;
  }
  const RegisteredBroker* broker = survey.find_broker(cut.to);
  return broker != nullptr && broker->alive && !survey.silent_brokers.contains(cut.to);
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

Result<Survey> take_survey(const Cluster& asked, VoterProof proof) {
  const Deadline end =
      std::max<Deadline>(asked.deadline(), std::chrono::steady_clock::now() + kShortestSurvey);
  Cluster cluster = asked.until(end);
  Survey survey;
  TRIBUTARY_ASSIGN(survey.metadata, cluster.whole_metadata());
  TRIBUTARY_ASSIGN(survey.needed, min_insync_replicas(cluster, survey.metadata));
  TRIBUTARY_ASSIGN(survey.brokers, registered_brokers(cluster, survey.metadata));
  TRIBUTARY_ASSIGN(const bool has_quorum, cluster.serves(wire::ApiKey::kDescribeQuorum));
  NodeQuestions nodes(cluster, end);
  nodes.ask_brokers(survey);
  const Status told = has_quorum ? add_controllers(cluster, nodes, end, proof, survey) : Status{};
  nodes.collect(survey);
  if (survey.denial) return tl::unexpected(*survey.denial);
  if (!told) {
    if (told.error().code == Errc::kCancelled || lacks_a_right(cluster, kAnyBroker, told.error()))
      return tl::unexpected(told.error());
    survey.controller.reset();
    survey.voters.clear();
    survey.controller_fault = told.error().message;
  }
  confirm_replicas(cluster, survey);
  std::erase_if(survey.cuts, [&](const NetworkCut& cut) { return !leads_to_working_node(cut, survey); });
  return survey;
}

bool has_majority_without(const Survey& survey, int32_t node, size_t of) {
  const auto remains = [&](const Voter& voter) {
    return voter.id != node && voter.state == Voter::State::kWorking;
  };
  return std::ranges::any_of(survey.voters, [&](const Voter& leader) {
    const auto votes = std::ranges::count_if(survey.voters, [&](const Voter& voter) {
      return remains(voter) && std::ranges::none_of(survey.cuts, [&](const NetworkCut& cut) {
               return cut.to_controller && cut.separates(leader.id, voter.id);
             });
    });
    return remains(leader) && 2 * static_cast<size_t>(votes) > of;
  });
}

}  // namespace tributary::ops
