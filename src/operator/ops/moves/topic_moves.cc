// Lists and cancels the moves of replicas that are under way.
#include "moves/move_progress.h"
#include "moves/reassign.h"
#include "tributary/ops/move_verbs.h"

namespace tributary::ops {

Json to_json(const RunningMove& running) {
  return {{"topic", running.move.topic},
          {"partition", running.move.partition},
          {"from", running.move.from},
          {"to", running.move.to},
          {"copied_bytes", running.copied_bytes},
          {"total_bytes", running.total_bytes},
          {"state", running.state},
          {"reason", running.reason.empty() ? Json(nullptr) : Json(running.reason)}};
}

Result<std::vector<RunningMove>> topic_moves(Session& session, const TopicMovesOptions& options) {
  TRIBUTARY_ASSIGN(const Metadata targets, read_targets(session.cluster()));
  TRIBUTARY_ASSIGN(const Metadata chosen, choose_topics(session, targets, options.topics));
  std::vector<MoveProgress> moves = moves_under_way(chosen);
  TRIBUTARY_TRY(measure_moves(session.cluster(), targets, moves));
  std::vector<RunningMove> running;
  running.reserve(moves.size());
  for (const MoveProgress& move : moves) {
    running.push_back({{move.id.first, move.id.second, origin_of(move.partition), move.partition.replicas},
                       move.copied_bytes,
                       move.total_bytes,
                       std::string(name_of(move.state.kind)),
                       move.state.reason});
  }
  if (moves.empty()) session.report.footnote("no move is in progress");
  return running;
}

Result<MoveChanges> topic_cancel_moves(Session& session, const TopicCancelMovesOptions& options) {
  if (options.all != options.topics.names.empty())
    return fail(Errc::kInvalidArgument, "specify either topics or --all");
  TRIBUTARY_ASSIGN(const Metadata targets, read_targets(session.cluster()));
  TRIBUTARY_ASSIGN(const Metadata chosen,
                   choose_topics(session, targets, options.topics, options.partitions));
  std::vector<ReplicaMove> ways_back;
  for (const MoveProgress& move : moves_under_way(chosen))
    ways_back.push_back({move.id.first, move.id.second, move.partition.replicas, origin_of(move.partition)});
  return cancel_moves(session, ways_back, options.dry_run);
}

}  // namespace tributary::ops
