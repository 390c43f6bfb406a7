#include "cluster/move_waits.h"

#include "cluster/move_tables.h"
#include "common/commands.h"

namespace tributary::cli {
namespace {

// Returns whether the verb goes on to wait.
template <typename Options>
bool show_started_moves(Session& session, const MoveChanges& changes, const Options& options) {
  show_result(session, changes, options, print_started_moves<Options>);
  return options.wait && !options.dry_run && !session.report.early_end();
}

}  // namespace

Status run_topic_reassign(Session& session, const TopicReassignOptions& options) {
  TRIBUTARY_ASSIGN(const MoveChanges changes, topic_reassign(session, options));
  return show_started_moves(session, changes, options) ? await_moves(session, changes) : Status{};
}

Status run_topic_moves(Session& session, const TopicMovesOptions& options) {
  TRIBUTARY_ASSIGN(const auto moves, topic_moves(session, options));
  show_result(session, moves, options, print_running_moves);
  return options.wait ? await_moves(session, moves) : Status{};
}

Status run_broker_replace(Session& session, const BrokerReplaceOptions& options) {
  TRIBUTARY_ASSIGN(const MoveChanges changes, broker_replace(session, options));
  return show_started_moves(session, changes, options) ? await_moves(session, changes) : Status{};
}

Status run_broker_decommission(Session& session, const BrokerMoveOptions& options) {
  TRIBUTARY_ASSIGN(const MoveChanges changes, broker_decommission(session, options));
  return show_started_moves(session, changes, options) ? finish_decommission(session, changes) : Status{};
}

}  // namespace tributary::cli
