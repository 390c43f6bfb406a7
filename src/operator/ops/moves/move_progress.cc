#include "moves/move_progress.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "cluster/brokers.h"
#include "cluster/replica_logs.h"
#include "tributary/base/text.h"
#include "tributary/ops/wait_notes.h"

namespace tributary::ops {
namespace {

using SteadyClock = std::chrono::steady_clock;

constexpr std::chrono::seconds kSizeTimeout{2};
// A broker that restarts is back after this time, and one that is behind has read the end of a move.
constexpr std::chrono::seconds kStuckTimeout{10};
// For a move that was cancelled. A broker that is behind by more than this still lists both sets of replicas.
constexpr std::chrono::seconds kChangeTimeout{2};
constexpr size_t kMostNamedMoves = 10;

std::string name_of_partition(const PartitionId& id) { return fmt::format("{}-{}", id.first, id.second); }

void add_sizes(Cluster& cluster, std::vector<MoveProgress>& moves) {
  std::map<int32_t, std::vector<PartitionId>> asked;
  for (const MoveProgress& move : moves) {
    if (move.partition.leader < 0) continue;
    for (const int32_t broker : move.partition.adding) {
      if (broker != move.partition.leader) asked[broker].push_back(move.id);
    }
    asked[move.partition.leader].push_back(move.id);
  }
  Cluster impatient = cluster.with_timeout(kSizeTimeout);
  std::map<std::pair<int32_t, PartitionId>, int64_t> sizes;
  for (const auto& [broker, partitions] : asked) {
    const auto logs = ask_replica_logs(impatient, broker, partitions);
    if (!logs) continue;
    for (const ReplicaLog& log : *logs) {
      if (!log.is_copy) sizes[{broker, log.partition}] = log.bytes;
    }
  }
  for (MoveProgress& move : moves) {
    const int64_t whole = sizes[{move.partition.leader, move.id}];
    for (const int32_t broker : move.partition.adding) {
      move.total_bytes += whole;
      move.copied_bytes += std::min(whole, sizes[{broker, move.id}]);
    }
  }
}

// Names a move that does not copy, if there is one.
std::string progress_text(const std::vector<MoveProgress>& left, size_t changed, size_t all) {
  constexpr double kMebibyte = 1 << 20;
  int64_t copied = 0, total = 0;
  for (const MoveProgress& move : left) {
    copied += move.copied_bytes;
    total += move.total_bytes;
  }
  const MoveProgress& worst =
      *std::ranges::max_element(left, {}, [](const MoveProgress& move) { return move.state.kind; });
  const std::string copying =
      fmt::format("waits until replicas {} are in sync", join(worst.partition.replicas, ","));
  return fmt::format("{} of {} move(s) done{}; of the others {:.1f} of {:.1f} MiB copied; {} {}",
                     all - left.size() - changed, all,
                     changed == 0 ? "" : fmt::format(", {} canceled or changed", changed),
                     static_cast<double>(copied) / kMebibyte, static_cast<double>(total) / kMebibyte,
                     name_of_partition(worst.id), worst.state.reason.empty() ? copying : worst.state.reason);
}

class MoveWait {
 public:
  MoveWait(Session& session, const std::vector<ReplicaMove>& moves, MoveGoal goal)
      : session_(session), moves_(moves), goal_(goal) {}

  // Goes on while brokers and controllers restart, as long as somebody answers within the timeout.
  Status run() {
    for (Deadline silent_until = session_.cluster().deadline();;) {
      const auto began = SteadyClock::now();
      const auto ended = look();
      if (ended && *ended) return {};
      if (ended) {
        silent_until = session_.cluster().deadline();
      } else if (is_final(ended.error()) || SteadyClock::now() > silent_until) {
        session_.report.close_with("the moves continue in the background; see: tributary topic moves");
        return tl::unexpected(ended.error());
      } else {
        notes_.say("waiting: " + ended.error().message);
      }
      // The metadata of a large cluster is costly, so the brokers get as long a rest as they have worked.
      const Deadline next =
          SteadyClock::now() + std::min<SteadyClock::duration>(SteadyClock::now() - began, kSizeTimeout);
      do {
        Cluster::pause(Deadline::max());
      } while (SteadyClock::now() < next);
    }
  }

 private:
  // Returns true if there is nothing more to wait for.
  Result<bool> look() {
    TRIBUTARY_ASSIGN(const Metadata targets, read_targets(session_.cluster()));
    std::vector<MoveProgress> left;
    std::vector<std::pair<PartitionId, std::string>> failures;
    bool may_be_behind = false;
    for (const ReplicaMove& move : moves_) {
      const TopicInfo* topic = targets.find(move.topic);
      const PartitionInfo* partition = topic == nullptr ? nullptr : topic->find(move.partition);
      const PartitionId id{move.topic, move.partition};
      if (partition == nullptr) {
        note_deleted(move.topic);
      } else if (partition->is_moving()) {
        left.push_back({id, *partition});
      } else if (!has_arrived(move, *partition)) {
        may_be_behind |= std::ranges::all_of(move.to, [&](int32_t to) { return partition->involves(to); });
        failures.emplace_back(id, fmt::format("the move was canceled or changed: the replicas are {}, not {}",
                                              join(partition->replicas, ","), join(move.to, ",")));
      }
    }
    if (left.empty() && failures.empty()) return true;
    if (!left.empty() || may_be_behind) unsettled_at_ = SteadyClock::now();
    if (!left.empty() && !notes_.is_due()) return false;
    TRIBUTARY_TRY(measure_moves(session_.cluster(), targets, left));
    if (!left.empty()) notes_.say(progress_text(left, failures.size(), moves_.size()));
    for (const MoveProgress& move : left) {
      if (move.state.kind != MoveState::Kind::kStuck) hopeful_at_ = SteadyClock::now();
      failures.emplace_back(move.id, "the move " + move.state.reason);
    }
    const bool is_settled = left.empty() && SteadyClock::now() >= unsettled_at_ + kChangeTimeout;
    if (!is_settled && SteadyClock::now() < hopeful_at_ + kStuckTimeout) return false;
    report(failures);
    return true;
  }

  bool has_arrived(const ReplicaMove& move, const PartitionInfo& partition) const {
    return std::ranges::is_permutation(partition.replicas, move.to) ||
           (goal_.leaving >= 0 && !partition.involves(goal_.leaving));
  }

  void note_deleted(const std::string& topic) {
    if (!deleted_.insert(topic).second) return;
    if (goal_.needs_topics)
      return session_.report.failure(topic, "the topic was deleted before its replicas had moved");
    session_.report.note(fmt::format("the topic {} was deleted, so its replicas do not move", topic));
  }

  void report(const std::vector<std::pair<PartitionId, std::string>>& failures) {
    for (size_t i = 0; i < std::min(failures.size(), kMostNamedMoves); ++i)
      session_.report.failure(name_of_partition(failures[i].first), failures[i].second);
    session_.report.close_with(
        fmt::format("{} of {} move(s) have not reached their target; see: tributary topic moves",
                    failures.size(), moves_.size()));
  }

  Session& session_;
  const std::vector<ReplicaMove>& moves_;
  const MoveGoal goal_;
  WaitNotes notes_{session_.report};
  std::set<std::string> deleted_;  // topics
  SteadyClock::time_point hopeful_at_ = SteadyClock::now(), unsettled_at_ = hopeful_at_;
};

}  // namespace

std::vector<MoveProgress> moves_under_way(const Metadata& targets) {
  std::vector<MoveProgress> moves;
  for (const TopicInfo& topic : targets.topics) {
    for (const PartitionInfo& partition : topic.partitions) {
      if (partition.is_moving()) moves.push_back({{topic.name, partition.index}, partition});
    }
  }
  return moves;
}

Status measure_moves(Cluster& cluster, const Metadata& targets, std::vector<MoveProgress>& moves) {
  if (moves.empty()) return {};
  TRIBUTARY_ASSIGN(const auto brokers, registered_brokers(cluster, targets));
  for (MoveProgress& move : moves) move.state = state_of_move(move.id.first, move.partition, brokers);
  add_sizes(cluster, moves);
  return {};
}

Status await_moves(Session& session, const MoveChanges& changes) {
  return changes.awaited.empty() ? Status{} : MoveWait(session, changes.awaited, changes.goal).run();
}

Status await_moves(Session& session, const std::vector<RunningMove>& moves) {
  MoveChanges changes;
  std::ranges::transform(moves, std::back_inserter(changes.awaited), &RunningMove::move);
  return await_moves(session, changes);
}

}  // namespace tributary::ops
