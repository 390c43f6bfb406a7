// Prints moves of replicas and elections for people.
#pragma once
#include "common/session.h"
#include "tributary/ops/move_verbs.h"

namespace tributary::cli {

// `done` is the status of the moves that the controller has accepted.
void print_move_changes(Output& out, const MoveChanges& changes, const std::string& done);
template <typename Options>
void print_started_moves(Output& out, const MoveChanges& changes, const Options& options) {
  print_move_changes(out, changes, options.dry_run ? "PLANNED" : "STARTED");
}
void print_cancelled_moves(Output& out, const MoveChanges& changes, const TopicCancelMovesOptions& options);
void print_running_moves(Output& out, const std::vector<RunningMove>& moves,
                         const TopicMovesOptions& options);
void print_elections(Output& out, const Elections& elections, const TopicElectOptions& options);

}  // namespace tributary::cli
