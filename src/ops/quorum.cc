#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "brokers.h"
#include "quorum_facts.h"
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

// Lists the nodes that have a copy of the metadata log.
class QuorumReport {
 public:
  explicit QuorumReport(const Quorum& quorum) : quorum_(quorum) {
    const auto& log = quorum.log();
    for (const Replica& voter : log.current_voters) now_ = std::max(now_, voter.last_fetch_timestamp);
    for (const Replica& voter : log.current_voters)
      add(voter, voter.replica_id == log.leader_id ? "LEADER" : "VOTER");
    for (const Replica& observer : log.observers) add(observer, "OBSERVER");
  }

  void print(Output& out, Report& remarks) const {
    const auto& log = quorum_.log();
    const std::string cause(quorum_.answer->error_message.value_or(""));
    if (log.leader_id < 0 && !cause.empty()) {
      remarks.note(cause);
    } else if (log.leader_id < 0) {
      remarks.note(
          "there is no active controller that this broker can reach: start the voters that are silent; if "
          "they run, check this broker's network, or ask another broker with -X");
    }
    note_false_voters(remarks);
    if (out.json()) {
      return out.print_json({{"leader", log.leader_id < 0 ? Json(nullptr) : Json(log.leader_id)},
                             {"epoch", log.leader_epoch},
                             {"high_watermark", log.high_watermark},
                             {"nodes", json_}});
    }
    out.print(to_lines({{"LEADER", log.leader_id < 0 ? "-" : std::to_string(log.leader_id)},
                        {"EPOCH", std::to_string(log.leader_epoch)},
                        {"HIGH-WATERMARK", std::to_string(log.high_watermark)}}));
    out.print("\n");
    out.print(table_);
  }

 private:
  // The leader lists a voter that runs as a mere broker once more, as an observer without a directory.
  void note_false_voters(Report& remarks) const {
    const auto& voters = quorum_.log().current_voters;
    for (const Replica& node : quorum_.log().observers) {
      const auto voter = std::ranges::find(voters, node.replica_id, &Replica::replica_id);
      if (voter == voters.end() || voter->last_fetch_timestamp >= node.last_fetch_timestamp) continue;
      if (!node.replica_directory_id.is_zero()) continue;
      remarks.note(
          fmt::format("node {0} cannot vote, because it runs without the role controller; set "
                      "process.roles=broker,controller, or run: tributary quorum remove {0}",
                      node.replica_id));
    }
  }

  void add(const Replica& node, std::string_view role) {
    const std::string endpoints = endpoints_of(*quorum_.answer, node.replica_id);
    const std::string directory = node.replica_directory_id.to_string();
    const bool copies = node.log_end_offset >= 0, seen = node.last_fetch_timestamp >= 0;
    // The clock of the node that answered told both times.
    const int64_t silent_ms = std::max<int64_t>(0, now_ - node.last_fetch_timestamp);
    table_.add({std::to_string(node.replica_id), std::string(role), endpoints.empty() ? "-" : endpoints,
                directory, copies ? std::to_string(node.log_end_offset) : "-",
                seen ? std::to_string(silent_ms) : "-"});
    json_.push_back({{"id", node.replica_id},
                     {"role", role},
                     {"endpoints", endpoints.empty() ? Json(nullptr) : Json(endpoints)},
                     {"directory_id", directory},
                     {"end_offset", copies ? Json(node.log_end_offset) : Json(nullptr)},
                     {"silent_ms", seen ? Json(silent_ms) : Json(nullptr)}});
  }

  const Quorum& quorum_;
  int64_t now_ = 0;
  Table table_{{"ID", "ROLE", "ENDPOINTS", "DIRECTORY-ID", "END-OFFSET", "SILENT-MS"}};
  Json json_ = Json::array();
};

void show_change(Session& session, int32_t node, wire::ErrorCode code, std::string_view message,
                 std::string_view done) {
  const std::string name = fmt::format("node {}", node);
  if (code != wire::ErrorCode::kNone) {
    session.report.failure(name, code, message);
  } else {
    session.report.note(fmt::format("{} {}", name, done));
  }
  Json row{{"id", node}};
  put_error(row, code, message);
  if (session.out.json()) session.out.print_json(Json::array({row}));
}

template <typename Response, typename Request>
Status change(Session& session, int32_t node, const Request& request, std::string_view done) {
  TRIBUTARY_ASSIGN(const auto answer, session.cluster().ask_controller<Response>(request, kCodeOf));
  show_change(session, node, answer->error_code, answer->error_message.value_or(""), done);
  return {};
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
      return fail(Errc::kInvalidArgument, fmt::format("'{}' is not a directory id", options.directory_id));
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

Status quorum_describe(Session& session, const QuorumDescribeOptions&) {
  TRIBUTARY_ASSIGN(const Quorum quorum, ask_quorum(session.cluster()));
  QuorumReport(quorum).print(session.out, session.report);
  return {};
}

Status quorum_add(Session& session, const QuorumAddOptions& options) {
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
  wire::AddRaftVoterRequest request;
  request.cluster_id = std::nullopt;
  request.timeout_ms = session.cluster().timeout_ms();
  request.voter_id = options.node;
  request.voter_directory_id = node->replica_directory_id;
  request.listeners.push_back(
      {nodes.front().listeners.front().name, addresses.front().host, addresses.front().port, {}});
  return change<wire::AddRaftVoterResponse>(session, options.node, request, "is a voter now");
}

Status quorum_remove(Session& session, const QuorumRemoveOptions& options) {
  TRIBUTARY_ASSIGN(const Quorum quorum, ask_active_quorum(session.cluster()));
  if (options.directory_id.empty() && has_no_vote_already(session.cluster(), quorum, options.node)) {
    show_change(session, options.node, wire::ErrorCode::kNone, "", "has no vote; nothing was changed");
    return {};
  }
  wire::RemoveRaftVoterRequest request;
  request.cluster_id = std::nullopt;
  request.voter_id = options.node;
  TRIBUTARY_ASSIGN(request.voter_directory_id, directory_of_voter(quorum.log().current_voters, options));
  return change<wire::RemoveRaftVoterResponse>(session, options.node, request, "is no longer a voter");
}

}  // namespace tributary::ops
