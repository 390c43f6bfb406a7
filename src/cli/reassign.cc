#include "reassign.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <span>

#include "brokers.h"
#include "move_progress.h"
#include "spans.h"
#include "tributary/wire/messages/alter_partition_reassignments.h"
#include "tributary/wire/messages/elect_leaders.h"

namespace tributary::cli {
namespace {

using wire::AlterPartitionReassignmentsRequest;
using wire::AlterPartitionReassignmentsResponse;
using wire::ErrorCode;

constexpr size_t kMostAtOnce = 5000;  // partitions in one request

std::string list(const std::vector<int32_t>& ids) { return fmt::format("{}", fmt::join(ids, ",")); }

enum class MoveChange { kKeepFactor, kChangeFactor, kCancel };

AlterPartitionReassignmentsRequest request_of(std::span<const ReplicaMove> moves, MoveChange change,
                                              int32_t timeout_ms) {
  AlterPartitionReassignmentsRequest request;
  request.timeout_ms = timeout_ms;
  request.allow_replication_factor_change = change != MoveChange::kKeepFactor;
  for (const ReplicaMove& move : moves) {
    if (request.topics.empty() || request.topics.back().name != move.topic)
      request.topics.emplace_back().name = move.topic;
    request.topics.back().partitions.push_back(
        {move.partition, change == MoveChange::kCancel ? std::nullopt : std::optional(move.to), {}});
  }
  return request;
}

class MoveReport {
 public:
  explicit MoveReport(Output& out) : out_(out) {}

  void add(const ReplicaMove& move, std::string_view done, ErrorCode code, std::string_view message) {
    Json& row = json_.emplace_back(
        Json{{"topic", move.topic}, {"partition", move.partition}, {"from", move.from}, {"to", move.to}});
    put_error(row, code, message);
    if (code != ErrorCode::kNone)
      return out_.failure(fmt::format("{}-{}", move.topic, move.partition), code, message);
    table_.add(
        {move.topic, std::to_string(move.partition), list(move.from), list(move.to), std::string(done)});
    accepted_.push_back(move);
  }
  void show() { out_.show(table_, json_); }
  const std::vector<ReplicaMove>& accepted() const { return accepted_; }

 private:
  Output& out_;
  Table table_{{"TOPIC", "PARTITION", "FROM", "TO", "STATUS"}};
  Json json_ = Json::array();
  std::vector<ReplicaMove> accepted_;
};

Status send_moves(Session& session, std::span<const ReplicaMove> moves, MoveChange change,
                  MoveReport& report) {
  const auto request = request_of(moves, change, session.cluster().timeout_ms());
  const auto code_of = [](const auto& response) { return response.error_code; };
  TRIBUTARY_ASSIGN(const auto answer,
                   session.cluster().ask_controller<AlterPartitionReassignmentsResponse>(request, code_of));
  if (answer->error_code != ErrorCode::kNone) {
    session.out.failure("reassignment", answer->error_code, answer->error_message.value_or(""));
    return {};
  }
  const std::string_view done = change == MoveChange::kCancel ? "CANCELLED" : "STARTED";
  // The response has the same order.
  size_t next = 0;
  for (const auto& topic : answer->responses) {
    for (const auto& partition : topic.partitions) {
      if (next < moves.size())
        report.add(moves[next++], done, partition.error_code, partition.error_message.value_or(""));
    }
  }
  return {};
}

// Returns the moves that the controller has accepted.
Result<std::vector<ReplicaMove>> change_moves(Session& session, std::span<const ReplicaMove> moves,
                                              MoveChange change, bool dry_run) {
  MoveReport report(session.out);
  if (dry_run) {
    for (const ReplicaMove& move : moves) report.add(move, "PLANNED", ErrorCode::kNone, "");
  } else {
    for (size_t i = 0; i < moves.size(); i += kMostAtOnce)
      TRIBUTARY_TRY(
          send_moves(session, moves.subspan(i, std::min(kMostAtOnce, moves.size() - i)), change, report));
  }
  report.show();
  return report.accepted();
}

}  // namespace

Result<Metadata> choose_topics(Session& session, const Metadata& all, const TopicNames& names,
                               const std::string& partitions) {
  TRIBUTARY_ASSIGN(const auto indexes, parse_partitions(partitions));
  Metadata chosen = all;
  if (!names.names.empty()) {
    TRIBUTARY_ASSIGN(const Metadata named, find_topics(session, names.names, names.regex));
    std::erase_if(chosen.topics, [&](const TopicInfo& topic) { return named.find(topic.name) == nullptr; });
  }
  keep_partitions(session, chosen, indexes);
  return chosen;
}

ReplicaPlanner make_planner(Cluster& cluster, const Metadata& metadata, int32_t returning) {
  ReplicaPlanner planner(metadata);
  for (const int32_t broker : drained_brokers(cluster, metadata)) {
    if (broker != returning) planner.avoid(broker);
  }
  return planner;
}

Status reassign(Session& session, const std::vector<ReplicaMove>& all, const ReassignOptions& options) {
  std::vector<ReplicaMove> changed, under_way;
  for (const ReplicaMove& move : all) {
    if (move.from != move.to) {
      changed.push_back(move);
    } else if (move.is_under_way) {
      under_way.push_back(move);
    }
  }
  const MoveChange change = options.changes_factor ? MoveChange::kChangeFactor : MoveChange::kKeepFactor;
  TRIBUTARY_ASSIGN(auto awaited, change_moves(session, changed, change, options.dry_run));
  if (!under_way.empty()) {
    session.out.note(
        fmt::format("{} move(s) are under way already; see: tributary topic moves", under_way.size()));
  } else if (changed.empty()) {
    session.out.note("nothing to move");
  }
  if (options.dry_run || !options.wait) return {};
  awaited.insert(awaited.end(), under_way.begin(), under_way.end());
  std::ranges::sort(awaited, {},
                    [](const ReplicaMove& move) { return std::tie(move.topic, move.partition); });
  return wait_for_moves(session, awaited);
}

Status cancel_moves(Session& session, const std::vector<ReplicaMove>& moves, bool dry_run) {
  TRIBUTARY_TRY(change_moves(session, moves, MoveChange::kCancel, dry_run));
  if (moves.empty()) session.out.note("no move is under way");
  return {};
}

Status elect_preferred_leaders(Session& session, const std::vector<ReplicaMove>& partitions) {
  if (partitions.empty()) return {};
  wire::ElectLeadersRequest request;
  request.timeout_ms = session.cluster().timeout_ms();
  request.topic_partitions.emplace();
  std::map<std::string_view, std::vector<int32_t>> by_topic;
  for (const ReplicaMove& one : partitions) by_topic[one.topic].push_back(one.partition);
  for (const auto& [topic, indexes] : by_topic) request.topic_partitions->push_back({topic, indexes, {}});
  const auto code_of = [](const auto& response) { return response.error_code; };
  TRIBUTARY_ASSIGN(const auto answer,
                   session.cluster().ask_controller<wire::ElectLeadersResponse>(request, code_of));
  for (const auto& topic : answer->replica_election_results) {
    for (const auto& partition : topic.partition_result) {
      if (partition.error_code != ErrorCode::kNone && partition.error_code != ErrorCode::kElectionNotNeeded)
        session.out.failure(fmt::format("{}-{}", topic.topic, partition.partition_id), partition.error_code,
                            partition.error_message.value_or(""));
    }
  }
  return {};
}

}  // namespace tributary::cli
