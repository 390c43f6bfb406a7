#include "moves/moves.h"

#include <fmt/format.h>

#include <algorithm>

#include "tributary/base/text.h"
#include "tributary/client/kafka_error.h"
#include "tributary/ops/topics.h"
#include "tributary/wire/messages/list_partition_reassignments.h"

namespace tributary::ops {
namespace {

using OngoingMove = wire::ListPartitionReassignmentsResponse::OngoingPartitionReassignment;
using OngoingMoves = std::map<PartitionId, OngoingMove>;

Status add_ongoing_moves(Cluster& cluster, OngoingMoves& moves) {
  TRIBUTARY_ASSIGN(const bool served, cluster.serves(wire::ApiKey::kListPartitionReassignments));
  if (!served) return {};
  wire::ListPartitionReassignmentsRequest request;
  request.timeout_ms = cluster.timeout_ms();
  request.topics = std::nullopt;
  const auto code_of = [](const auto& response) { return response.error_code; };
  TRIBUTARY_ASSIGN(const auto answer,
                   cluster.ask_controller<wire::ListPartitionReassignmentsResponse>(request, code_of));
  if (answer->error_code != wire::ErrorCode::kNone) {
    return fail(Errc::kBusy, "cannot list the moves in progress: " +
                                 describe(answer->error_code, answer->error_message.value_or("")));
  }
  for (const auto& topic : answer->topics) {
    for (const OngoingMove& move : topic.partitions)
      moves[{std::string(topic.name), move.partition_index}] = move;
  }
  return {};
}

std::vector<int32_t> all_but(std::vector<int32_t> ids, const std::vector<int32_t>& left_out) {
  std::erase_if(ids, [&](int32_t id) { return std::ranges::count(left_out, id) > 0; });
  return ids;
}

MoveState without_leader(const std::string& topic, const PartitionInfo& partition,
                         const std::vector<RegisteredBroker>& brokers) {
  const std::vector<int32_t> origin = origin_of(partition);
  const bool may_return = std::ranges::any_of(brokers, [&](const RegisteredBroker& broker) {
    return std::ranges::count(origin, broker.id) > 0 &&
           (broker.alive || std::ranges::count(partition.removing, broker.id) == 0);
  });
  if (may_return) {
    return {
        MoveState::Kind::kWaiting,
        fmt::format("waits for a leader to copy from; its records are on broker {}; see: tributary cluster "
                    "health",
                    join(origin, ","))};
  }
  return {MoveState::Kind::kStuck,
          fmt::format("cannot finish without broker {0}: no other broker has its records. Start the broker. "
                      "If it is lost, the records are lost too: continue without them (tributary topic elect "
                      "{1} --unclean), or run: tributary topic delete {1}",
                      join(origin, ","), topic)};
}

}  // namespace

// A move may begin or end while the metadata is read, so the moves are listed before and after that.
Result<Metadata> read_targets(Cluster& cluster) {
  OngoingMoves moves;
  TRIBUTARY_TRY(add_ongoing_moves(cluster, moves));
  TRIBUTARY_ASSIGN(Metadata metadata, cluster.whole_metadata());
  TRIBUTARY_TRY(add_ongoing_moves(cluster, moves));
  for (TopicInfo& topic : metadata.topics) {
    for (PartitionInfo& partition : topic.partitions) {
      const auto move = moves.find({topic.name, partition.index});
      if (move == moves.end()) continue;
      partition.adding = move->second.adding_replicas;
      partition.removing = move->second.removing_replicas;
      partition.replicas = all_but(move->second.replicas, partition.removing);
    }
  }
  return metadata;
}

std::vector<int32_t> origin_of(const PartitionInfo& partition) {
  std::vector<int32_t> origin = all_but(partition.replicas, partition.adding);
  origin.insert(origin.end(), partition.removing.begin(), partition.removing.end());
  return origin;
}

std::string_view name_of(MoveState::Kind kind) {
  if (kind == MoveState::Kind::kCopying) return "COPYING";
  return kind == MoveState::Kind::kWaiting ? "WAITING" : "STUCK";
}

// A move ends when its new replicas are in sync. If it leaves fewer replicas than there were, all must be.
MoveState state_of_move(const std::string& topic, const PartitionInfo& partition,
                        const std::vector<RegisteredBroker>& brokers) {
  if (partition.leader < 0) return without_leader(topic, partition, brokers);
  const bool shrinks = partition.adding.size() < partition.removing.size();
  MoveState state;
  for (const int32_t id : all_but(shrinks ? partition.replicas : partition.adding, partition.isr)) {
    const auto broker = std::ranges::find(brokers, id, &RegisteredBroker::id);
    if (broker != brokers.end() && broker->alive) continue;
    const std::string way_out = fmt::format(
        "choose another target (tributary broker decommission {}), or run: tributary topic cancel-moves {}",
        id, topic);
    // Brokers that have left the cluster are known only as replicas, without an address.
    if (broker == brokers.end() || broker->address.host.empty()) {
      return {MoveState::Kind::kStuck,
              fmt::format("cannot finish, because broker {} has left the cluster: {}", id, way_out)};
    }
    state = {MoveState::Kind::kWaiting,
             fmt::format("waits for broker {}, which is not running: start it, {}", id, way_out)};
  }
  return state;
}

}  // namespace tributary::ops
