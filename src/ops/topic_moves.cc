// Lists and cancels the moves of replicas that are under way.
#include <fmt/format.h>

#include "move_progress.h"
#include "reassign.h"
#include "tributary/base/text.h"
#include "tributary/ops/move_verbs.h"

namespace tributary::ops {

Status topic_moves(Session& session, const TopicMovesOptions& options) {
  TRIBUTARY_ASSIGN(const Metadata targets, read_targets(session.cluster()));
  TRIBUTARY_ASSIGN(const Metadata chosen, choose_topics(session, targets, options.topics));
  std::vector<MoveProgress> moves = moves_under_way(chosen);
  TRIBUTARY_TRY(measure_moves(session.cluster(), targets, moves));
  Table table({"TOPIC", "PARTITION", "FROM", "TO", "COPIED-BYTES", "TOTAL-BYTES", "STATE", "REASON"});
  Json json = Json::array();
  std::vector<ReplicaMove> awaited;
  for (const MoveProgress& move : moves) {
    const auto& [topic, index] = move.id;
    const std::vector<int32_t> from = origin_of(move.partition), &to = move.partition.replicas;
    const std::string state(name_of(move.state.kind)), &reason = move.state.reason;
    table.add({topic, std::to_string(index), join(from, ","), join(to, ","),
               std::to_string(move.copied_bytes), std::to_string(move.total_bytes), state,
               reason.empty() ? "-" : reason});
    json.push_back({{"topic", topic},
                    {"partition", index},
                    {"from", from},
                    {"to", to},
                    {"copied_bytes", move.copied_bytes},
                    {"total_bytes", move.total_bytes},
                    {"state", state},
                    {"reason", reason.empty() ? Json(nullptr) : Json(reason)}});
    awaited.push_back({topic, index, from, to});
  }
  session.out.show(table, json);
  if (moves.empty()) session.report.note("no move is under way");
  return options.wait ? wait_for_moves(session, awaited) : Status{};
}

Status topic_cancel_moves(Session& session, const TopicCancelMovesOptions& options) {
  if (options.all != options.topics.names.empty())
    return fail(Errc::kInvalidArgument, "give either topics or --all");
  TRIBUTARY_ASSIGN(const Metadata targets, read_targets(session.cluster()));
  TRIBUTARY_ASSIGN(const Metadata chosen,
                   choose_topics(session, targets, options.topics, options.partitions));
  std::vector<ReplicaMove> ways_back;
  for (const MoveProgress& move : moves_under_way(chosen))
    ways_back.push_back({move.id.first, move.id.second, move.partition.replicas, origin_of(move.partition)});
  return cancel_moves(session, ways_back, options.dry_run);
}

}  // namespace tributary::ops
