// Declares the verbs of `tributary topic` that move replicas and leaders.
#pragma once
#include <string>

#include "tributary/ops/session.h"
#include "tributary/ops/topic_verbs.h"

namespace tributary::ops {

struct TopicReassignOptions {
  TopicNames topics;
  bool all = false;        // internal topics, too
  int32_t replicas = 0;    // 0: as many as now
  std::string partitions;  // empty: all
  std::string to;          // the brokers, such as 1,2,3; empty: the verb chooses them
  bool dry_run = false;
  bool wait = false;
};
// Spreads the replicas of partitions over racks and brokers, or changes their number.
Status topic_reassign(Session& session, const TopicReassignOptions& options);

struct TopicMovesOptions {
  TopicNames topics;  // none: all
  bool wait = false;
};
// Lists the moves of replicas that are under way, with their progress and what they wait for.
Status topic_moves(Session& session, const TopicMovesOptions& options);

struct TopicCancelMovesOptions {
  TopicNames topics;
  bool all = false;
  std::string partitions;  // empty: all
  bool dry_run = false;
};
// The partitions keep the replicas that they had before.
Status topic_cancel_moves(Session& session, const TopicCancelMovesOptions& options);

struct TopicElectOptions {
  TopicNames topics;
  bool all = false;  // internal topics, too
  std::string partitions;
  bool unclean = false;
  bool dry_run = false;
};
// Moves leaders back to the first replicas. With `unclean`, gives partitions without a leader the one with
// the most complete log.
Status topic_elect(Session& session, const TopicElectOptions& options);

}  // namespace tributary::ops
