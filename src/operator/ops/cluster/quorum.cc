#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "cluster/brokers.h"
#include "cluster/quorum_facts.h"
#include "cluster/survey.h"
#include "tributary/base/parse_number.h"
#include "tributary/ops/configs.h"
#include "tributary/ops/quorum_verbs.h"
#include "tributary/wire/messages/add_raft_voter.h"
#include "tributary/wire/messages/remove_raft_voter.h"

namespace tributary::ops {
namespace {

using wire::DescribeQuorumResponse;
using Replica = DescribeQuorumResponse::ReplicaState;

constexpr auto kCodeOf = [](const auto& response) { return response.error_code; };

std::string endpoints_of(const DescribeQuorumResponse& response, int32_t id) {
  std::vector<std::string> endpoints;
  for (const auto& node : response.nodes) {
    if (node.node_id != id) continue;
    for (const auto& listener : node.listeners)
      endpoints.push_back(Address{std::string(listener.host), listener.port}.to_string());
  }
  return fmt::format("{}", fmt::join(endpoints, ","));
}

std::vector<QuorumNode> nodes_of(const Quorum& quorum) {
  const auto& log = quorum.log();
  // The clock of the node that answered told all times.
  int64_t now = 0;
  for (const Replica& voter : log.current_voters) now = std::max(now, voter.last_fetch_timestamp);
  std::vector<QuorumNode> nodes;
  const auto add = [&](const Replica& replica, const char* role) {
    QuorumNode node{replica.replica_id,           role, endpoints_of(*quorum.answer, replica.replica_id),
                    replica.replica_directory_id, {},   {}};
    if (replica.log_end_offset >= 0) node.end_offset = replica.log_end_offset;
    if (replica.last_fetch_timestamp >= 0)
      node.silent_ms = std::max<int64_t>(0, now - replica.last_fetch_timestamp);
    nodes.push_back(std::move(node));
  };
  for (const Replica& voter : log.current_voters)
    add(voter, voter.replica_id == log.leader_id ? "LEADER" : "VOTER");
  for (const Replica& observer : log.observers) add(observer, "OBSERVER");
  return nodes;
}

void note_missing_leader(Report& report, const Quorum& quorum) {
  const std::string_view cause = quorum.answer->error_message.value_or("");
  report.note(
      !cause.empty()
          ? cause
          : "there is no active controller that this broker can reach: start the unresponsive voters; if "
            "they are running, check this broker's network, or query another broker with -X");
}

// The leader lists a voter that runs as a mere broker once more, as an observer without a directory.
void note_false_voters(Report& report, const Quorum& quorum) {
  const auto& voters = quorum.log().current_voters;
  for (const Replica& node : quorum.log().observers) {
    const auto voter = std::ranges::find(voters, node.replica_id, &Replica::replica_id);
    if (voter == voters.end() || voter->last_fetch_timestamp >= node.last_fetch_timestamp) continue;
    if (!node.replica_directory_id.is_zero()) continue;
    report.note(
        fmt::format("node {0} cannot vote, because it is running without the controller role; set "
                    "process.roles=broker,controller, or run: tributary quorum remove {0}",
                    node.replica_id));
  }
}

VoterChange report_change(Session& session, VoterChange change, std::string_view done) {
  const std::string name = fmt::format("node {}", change.node);
  if (change.error != wire::ErrorCode::kNone) {
    session.report.failure(name, change.error, change.message);
  } else {
    session.report.note(fmt::format("{} {}", name, done));
  }
  return change;
}

template <typename Response, typename Request>
Result<VoterChange> change_voters(Session& session, const Request& request, std::string_view done) {
  TRIBUTARY_ASSIGN(const auto answer, session.cluster().ask_controller<Response>(request, kCodeOf));
  return report_change(
      session, {request.voter_id, answer->error_code, std::string(answer->error_message.value_or(""))}, done);
}

// The requests that change voters have no dry run, so these two foresee what the controller would answer.
VoterChange foresee_addition(const Quorum& quorum, int32_t node) {
  if (std::ranges::count(quorum.log().current_voters, node, &Replica::replica_id) == 0) return {node, {}, {}};
  return {node, wire::ErrorCode::kDuplicateVoter, "a voter with this ID exists; remove it first"};
}

Result<VoterChange> foresee_removal(Cluster& cluster, const Quorum& quorum, int32_t node, Uuid directory) {
  const auto& voters = quorum.log().current_voters;
  const auto is_meant = [&](const Replica& voter) {
    return voter.replica_id == node && voter.replica_directory_id == directory;
  };
  if (std::ranges::none_of(voters, is_meant))
    return VoterChange{node, wire::ErrorCode::kVoterNotFound, "no voter has this ID and directory ID"};
  if (directory.is_zero())
    return VoterChange{node, wire::ErrorCode::kUnsupportedVersion,
                       "the quorum is static; upgrade kraft.version to 1 first"};
  if (voters.size() == 1)
    return VoterChange{node, wire::ErrorCode::kInvalidRequest, "the last voter cannot be removed"};
  TRIBUTARY_ASSIGN(const Survey survey, take_survey(cluster));
  const bool keeps_a_vote = std::ranges::count(voters, node, &Replica::replica_id) > 1;
  if (has_majority_without(survey, keeps_a_vote ? -1 : node, voters.size() - 1))
    return VoterChange{node, {}, {}};
  return VoterChange{node, wire::ErrorCode::kInvalidRequest,
                     "too few of the other voters are running to keep a majority without this one; start "
                     "them, or first remove those that are lost"};
}

// `broker decommission` takes the vote, and scripts may remove the voter after it. A mistyped id is an error.
bool has_no_vote_already(Cluster& cluster, const Quorum& quorum, int32_t node) {
  const auto has = [node](const auto& nodes) {
    return std::ranges::count(nodes, node, &Replica::replica_id) > 0;
  };
  if (has(quorum.log().current_voters)) return false;
  if (has(quorum.log().observers)) return true;
  // A controller that was active until a moment ago has not fetched from its successor yet.
  if (find_broker(cluster, Metadata{}, node)) return true;
  const std::string last =
      read_config(cluster, {ConfigResource::Type::kBroker, ""}, "tributary.last.node.id").value_or("");
  return node >= 0 && node <= parse_number<int32_t>(last).value_or(-1);
}

// Without an active controller, the voters cannot be changed.
Result<Quorum> ask_active_quorum(Cluster& cluster) {
  TRIBUTARY_ASSIGN(Quorum quorum, ask_quorum(cluster));
  if (quorum.log().leader_id >= 0) return quorum;
  return fail(Errc::kBusy, "there is no active controller; see: tributary quorum describe");
}

Result<Uuid> directory_of_voter(const std::vector<Replica>& voters, const QuorumRemoveOptions& options) {
  if (!options.directory_id.empty()) {
    const auto given = Uuid::parse(options.directory_id);
    if (!given)
      return fail(Errc::kInvalidArgument, fmt::format("'{}' is not a directory ID", options.directory_id));
    return *given;
  }
  const auto found = std::ranges::find(voters, options.node, &Replica::replica_id);
  if (found == voters.end())
    return fail(Errc::kNotFound, fmt::format("node {} is not a voter", options.node));
  if (std::ranges::count(voters, options.node, &Replica::replica_id) > 1) {
    return fail(Errc::kInvalidArgument,
                fmt::format("node {} has two directories among the voters; choose one with --directory-id",
                            options.node));
  }
  return found->replica_directory_id;
}

}  // namespace

Json to_json(const QuorumNode& node) {
  return {{"id", node.id},
          {"role", node.role},
          {"endpoints", node.endpoints.empty() ? Json(nullptr) : Json(node.endpoints)},
          {"directory_id", node.directory_id.to_string()},
          {"end_offset", or_null(node.end_offset)},
          {"silent_ms", or_null(node.silent_ms)}};
}

Json to_json(const QuorumState& quorum) {
  return {{"leader", or_null(quorum.leader)},
          {"epoch", quorum.epoch},
          {"high_watermark", quorum.high_watermark},
          {"nodes", to_json(quorum.nodes)}};
}

Json to_json(const VoterChange& change) {
  Json row{{"id", change.node}};
  put_error(row, change.error, change.message);
  return Json::array({row});
}

Result<QuorumState> quorum_describe(Session& session, const QuorumDescribeOptions&) {
  TRIBUTARY_ASSIGN(const Quorum quorum, ask_quorum(session.cluster()));
  const auto& log = quorum.log();
  if (log.leader_id < 0) note_missing_leader(session.report, quorum);
  note_false_voters(session.report, quorum);
  return QuorumState{log.leader_id < 0 ? std::nullopt : std::optional(log.leader_id), log.leader_epoch,
                     log.high_watermark, nodes_of(quorum)};
}

Result<VoterChange> quorum_add(Session& session, const QuorumAddOptions& options) {
  TRIBUTARY_ASSIGN(const auto addresses, parse_addresses(options.address));
  if (addresses.size() != 1) return fail(Errc::kInvalidArgument, "expected one address, HOST:PORT");
  TRIBUTARY_ASSIGN(const Quorum quorum, ask_active_quorum(session.cluster()));
  const auto& observers = quorum.log().observers;
  const auto node = std::ranges::find(observers, options.node, &Replica::replica_id);
  if (node == observers.end()) {
    return fail(Errc::kNotFound,
                fmt::format("node {} is already a voter or is not running; see: tributary quorum describe",
                            options.node));
  }
  const auto& nodes = quorum.answer->nodes;
  if (nodes.empty() || nodes.front().listeners.empty())
    return fail(Errc::kUnsupported, "this cluster has a fixed set of voters (kraft.version 0)");
  if (options.dry_run) {
    return report_change(
        session, foresee_addition(quorum, options.node),
        fmt::format("would become a voter, if it responds as a controller at {}", options.address));
  }
  wire::AddRaftVoterRequest request;
  request.cluster_id = std::nullopt;
  request.timeout_ms = session.cluster().timeout_ms();
  request.voter_id = options.node;
  request.voter_directory_id = node->replica_directory_id;
  request.listeners.push_back(
      {nodes.front().listeners.front().name, addresses.front().host, addresses.front().port, {}});
  return change_voters<wire::AddRaftVoterResponse>(session, request, "is now a voter");
}

Result<VoterChange> quorum_remove(Session& session, const QuorumRemoveOptions& options) {
  TRIBUTARY_ASSIGN(const Quorum quorum, ask_active_quorum(session.cluster()));
  if (options.directory_id.empty() && has_no_vote_already(session.cluster(), quorum, options.node)) {
    return report_change(session, {options.node, {}, {}}, "is not a voter; nothing was changed");
  }
  wire::RemoveRaftVoterRequest request;
  request.cluster_id = std::nullopt;
  request.voter_id = options.node;
  TRIBUTARY_ASSIGN(request.voter_directory_id, directory_of_voter(quorum.log().current_voters, options));
  if (!options.dry_run)
    return change_voters<wire::RemoveRaftVoterResponse>(session, request, "is no longer a voter");
  TRIBUTARY_ASSIGN(VoterChange foreseen,
                   foresee_removal(session.cluster(), quorum, options.node, request.voter_directory_id));
  return report_change(session, std::move(foreseen),
                       fmt::format("would be removed from the quorum, which leaves {} voter(s)",
                                   quorum.log().current_voters.size() - 1));
}

}  // namespace tributary::ops
