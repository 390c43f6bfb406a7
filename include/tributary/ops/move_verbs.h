// Declares the verbs of `tributary topic` that move replicas and leaders.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "tributary/ops/session.h"
#include "tributary/ops/topic_verbs.h"
#include "tributary/ops/topics.h"

namespace tributary::ops {

// The first replica is the preferred leader.
struct ReplicaMove {
  std::string topic;
  int32_t partition = 0;
  std::vector<int32_t> from;  // if a move is under way, its target
  std::vector<int32_t> to;
  bool is_under_way = false;
};

// What the command wants, besides the targets that it has planned.
struct MoveGoal {
  int32_t leaving = -1;       // any target without this broker will do, for example that of another command
  bool needs_topics = false;  // it has failed if a topic is deleted meanwhile
};

struct MoveOutcome {
  ReplicaMove move;
  wire::ErrorCode error{};
  std::string message;
};
// The moves that a verb has started or cancelled. In a dry run, those that it has planned.
struct MoveChanges {
  std::vector<MoveOutcome> outcomes;      // by topic and partition
  std::vector<ReplicaMove> awaited = {};  // the accepted ones, and those that were under way already
  MoveGoal goal = {};
};
Json to_json(const MoveOutcome& outcome);
Json to_json(const MoveChanges& changes);
// Returns when the moves have ended, or when those that are left can never end. That can take any time, so no
// operation waits by itself: with the option `wait`, its caller does. Reports each partition that has not
// reached its target as a failure.
Status await_moves(Session& session, const MoveChanges& changes);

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
Result<MoveChanges> topic_reassign(Session& session, const TopicReassignOptions& options);

struct TopicMovesOptions {
  TopicNames topics;  // none: all
  bool wait = false;
};
struct RunningMove {
  ReplicaMove move;  // from the replicas that the partition had before
  int64_t copied_bytes = 0, total_bytes = 0;
  std::string state;
  std::string reason;  // what it waits for; empty while it copies
};
Json to_json(const RunningMove& running);
// Lists the moves of replicas that are under way, with their progress and what they wait for.
Result<std::vector<RunningMove>> topic_moves(Session& session, const TopicMovesOptions& options);
Status await_moves(Session& session, const std::vector<RunningMove>& moves);

struct TopicCancelMovesOptions {
  TopicNames topics;
  bool all = false;
  std::string partitions;  // empty: all
  bool dry_run = false;
};
// The partitions keep the replicas that they had before.
Result<MoveChanges> topic_cancel_moves(Session& session, const TopicCancelMovesOptions& options);

struct TopicElectOptions {
  TopicNames topics;
  bool all = false;  // internal topics, too
  std::string partitions;
  bool unclean = false;
  bool dry_run = false;
};
struct ElectedLeader {
  PartitionId partition;
  std::optional<int32_t> old_leader, new_leader;
  wire::ErrorCode error{};
};
struct ElectionCandidate {
  int32_t broker = -1;
  std::string log;  // its state, such as OK or LOST-END
  bool was_in_sync = false;
  std::optional<int64_t> last_epoch, start_offset, end_offset;
};
struct UncleanPreview {
  PartitionId partition;
  std::optional<int32_t> winner;
  bool may_lose_records = false;
  std::vector<int32_t> waits_for;
  std::vector<ElectionCandidate> replicas;
};
// A dry run of unclean elections has only previews, and everything else has only leaders.
struct Elections {
  std::vector<ElectedLeader> leaders = {};
  std::vector<UncleanPreview> previews = {};
};
Json to_json(const ElectedLeader& leader);
Json to_json(const ElectionCandidate& candidate);
Json to_json(const UncleanPreview& preview);
Json to_json(const Elections& elections);
// Moves leaders back to the first replicas. With `unclean`, gives partitions without a leader the one with
// the most complete log.
Result<std::optional<Elections>> topic_elect(Session& session, const TopicElectOptions& options);

}  // namespace tributary::ops
