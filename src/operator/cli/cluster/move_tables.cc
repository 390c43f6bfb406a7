#include "cluster/move_tables.h"

#include "common/table_cells.h"
#include "tributary/base/text.h"

namespace tributary::cli {
namespace {

void print_unclean_previews(Output& out, const std::vector<UncleanPreview>& previews) {
  Table table({"TOPIC", "PARTITION", "BROKER", "LOG", "WAS-IN-SYNC", "LAST-EPOCH", "START-OFFSET",
               "END-OFFSET", "WINS"});
  for (const UncleanPreview& preview : previews) {
    for (const ElectionCandidate& replica : preview.replicas) {
      table.add({preview.partition.first, std::to_string(preview.partition.second),
                 std::to_string(replica.broker), replica.log, replica.was_in_sync ? "yes" : "no",
                 cell_of(replica.last_epoch), cell_of(replica.start_offset), cell_of(replica.end_offset),
                 replica.broker == preview.winner ? "yes" : "-"});
    }
  }
  print_rows(out, table);
}

}  // namespace

void print_move_changes(Output& out, const MoveChanges& changes, const std::string& done) {
  Table table({"TOPIC", "PARTITION", "FROM", "TO", "STATUS"});
  for (const auto& [move, error, message] : changes.outcomes) {
    if (error == wire::ErrorCode::kNone)
      table.add({move.topic, std::to_string(move.partition), join(move.from, ","), join(move.to, ","), done});
  }
  print_rows(out, table);
}

void print_cancelled_moves(Output& out, const MoveChanges& changes, const TopicCancelMovesOptions& options) {
  print_move_changes(out, changes, options.dry_run ? "PLANNED" : "CANCELLED");
}

void print_running_moves(Output& out, const std::vector<RunningMove>& moves, const TopicMovesOptions&) {
  Table table({"TOPIC", "PARTITION", "FROM", "TO", "COPIED-BYTES", "TOTAL-BYTES", "STATE", "REASON"});
  for (const RunningMove& running : moves) {
    const ReplicaMove& move = running.move;
    table.add({move.topic, std::to_string(move.partition), join(move.from, ","), join(move.to, ","),
               std::to_string(running.copied_bytes), std::to_string(running.total_bytes), running.state,
               cell_of(running.reason)});
  }
  print_rows(out, table);
}

void print_elections(Output& out, const Elections& elections, const TopicElectOptions&) {
  if (!elections.previews.empty()) return print_unclean_previews(out, elections.previews);
  Table table({"TOPIC", "PARTITION", "OLD-LEADER", "NEW-LEADER"});
  for (const ElectedLeader& leader : elections.leaders) {
    if (leader.error == wire::ErrorCode::kNone)
      table.add({leader.partition.first, std::to_string(leader.partition.second), cell_of(leader.old_leader),
                 cell_of(leader.new_leader)});
  }
  print_rows(out, table);
}

}  // namespace tributary::cli
