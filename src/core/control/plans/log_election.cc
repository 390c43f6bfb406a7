#include "plans/log_election.h"

#include <algorithm>
#include <tuple>

#include "tributary/base/assert.h"

namespace tributary::control {
namespace {

using Basis = Verdict::Basis;
using LossKind = storage::LogLoss::Kind;

bool has_log(const ReplicaEvidence& replica) {
  return replica.log != nullptr && replica.log->end_offset >= 0;
}
bool has_lost(const ReplicaEvidence& replica, LossKind kind) {
  return replica.log->loss == static_cast<int8_t>(kind);
}
// Its disk has failed or was replaced. The old one may come back.
bool lacks_its_disk(const ReplicaEvidence& replica) {
  return !has_log(replica) || has_lost(replica, LossKind::kDisk);
}

class LogElection {
 public:
  LogElection(const std::vector<ReplicaEvidence>& replicas, size_t min_insync)
      : replicas_(replicas), min_insync_(min_insync) {
    for (const ReplicaEvidence& replica : replicas) {
      if (replica.is_candidate && has_log(replica))
        committed_ = std::max(committed_, replica.log->high_watermark);
    }
  }

  Verdict clean() const;
  Verdict unclean(Unclean kind) const;

 private:
  template <typename Condition>
  std::vector<NodeId> ids_where(Condition condition) const {
    std::vector<NodeId> ids;
    for (const ReplicaEvidence& replica : replicas_)
      if (condition(replica)) ids.push_back(replica.id);
    return ids;
  }
  template <typename Condition>
  const ReplicaEvidence* most_complete(Condition takes_part) const;
  template <typename Condition>
  const ReplicaEvidence* longest_of_its_epoch(const ReplicaEvidence* best, Condition takes_part) const;
  bool seems_complete(const ReplicaEvidence& replica) const {
    return replica.is_candidate && has_log(replica) && replica.log->loss == 0 &&
           replica.log->end_offset >= committed_;
  }
  const ReplicaEvidence* ahead_of(const ReplicaEvidence* best) const;
  bool is_contested(const ReplicaEvidence& best) const;
  Verdict last_leader() const;
  Verdict without_proof(bool has_loss) const;
  static Verdict elect(const ReplicaEvidence& winner, Basis basis) {
    TRIBUTARY_ASSERT(basis != Basis::kProven || (winner.is_candidate && has_log(winner)));
    return winner.may_lead ? Verdict{winner.id, basis, {}} : Verdict{.waits_for = {winner.id}};
  }

  const std::vector<ReplicaEvidence>& replicas_;
  const size_t min_insync_;
  Offset committed_ = 0;  // the highest high watermark of the candidates
};

// Of equal logs the first one wins. Returns null if no replica that takes part has a log.
template <typename Condition>
const ReplicaEvidence* LogElection::most_complete(Condition takes_part) const {
  const auto rank = [this](const ReplicaEvidence& replica) {
    const LogEnd& log = *replica.log;
    return std::tuple(seems_complete(replica), log.last_epoch, log.end_offset,
                      has_lost(replica, LossKind::kGap) ? -log.start_offset : 1,
                      !has_lost(replica, LossKind::kDisk), replica.may_lead);
  };
  const ReplicaEvidence* best = nullptr;
  for (const ReplicaEvidence& replica : replicas_) {
    if (has_log(replica) && takes_part(replica) && (best == nullptr || rank(replica) > rank(*best)))
      best = &replica;
  }
  return best;
}

// Logs that end in the same epoch are copies of the same leader's log, so the longer one has all of the
// other.
template <typename Condition>
const ReplicaEvidence* LogElection::longest_of_its_epoch(const ReplicaEvidence* best,
                                                         Condition takes_part) const {
  TRIBUTARY_ASSERT(best != nullptr && has_log(*best));
  for (const ReplicaEvidence& other : replicas_) {
    if (!has_log(other) || !takes_part(other) || has_lost(other, LossKind::kGap)) continue;
    const bool continues = other.log->last_epoch == best->log->last_epoch || best->log->end_offset == 0;
    if (continues && other.log->end_offset > best->log->end_offset) best = &other;
  }
  return best;
}

// A candidate may report a loss that it has made up for, while the one that seems complete was rolled back.
const ReplicaEvidence* LogElection::ahead_of(const ReplicaEvidence* best) const {
  for (const ReplicaEvidence& other : replicas_) {
    if (!other.is_candidate || !has_log(other) || has_lost(other, LossKind::kGap)) continue;
    if (other.log->last_epoch > best->log->last_epoch && other.log->end_offset > best->log->end_offset)
      best = &other;
  }
  return best;
}

// Another candidate has older records where the last epoch of this log begins. They may be uncommitted. Or a
// later leader has committed them, and a rollback has brought this log back. A third candidate can tell.
bool LogElection::is_contested(const ReplicaEvidence& best) const {
  const auto diverges = [&](const ReplicaEvidence& other) {
    return other.is_candidate && has_log(other) && other.log->last_epoch < best.log->last_epoch &&
           best.log->last_epoch_start >= 0 && other.log->end_offset > best.log->last_epoch_start;
  };
  const auto is_away = [](const ReplicaEvidence& other) {
    return other.is_candidate && other.reports && other.log == nullptr;
  };
  return std::ranges::any_of(replicas_, diverges) && std::ranges::any_of(replicas_, is_away);
}

Verdict LogElection::clean() const {
  const auto is_candidate = [](const ReplicaEvidence& replica) { return replica.is_candidate; };
  const auto witnesses = std::ranges::count_if(replicas_, [](const ReplicaEvidence& replica) {
    return replica.is_candidate && replica.log != nullptr;
  });
  const ReplicaEvidence* best = most_complete(is_candidate);
  if (witnesses >= 2 && best != nullptr && seems_complete(*best) && !is_contested(*best))
    return elect(*longest_of_its_epoch(ahead_of(best), is_candidate), Basis::kProven);
  if (!ids_where([](const auto& replica) { return replica.is_candidate && !replica.reports; }).empty())
    return last_leader();
  auto silent = ids_where([](const auto& replica) { return replica.is_candidate && replica.log == nullptr; });
  if (!silent.empty() || witnesses == 0) return {.waits_for = std::move(silent)};
  return without_proof(best == nullptr || !seems_complete(*best));
}

// The rule of Apache Kafka, for candidates that cannot report: the last leader leads again.
Verdict LogElection::last_leader() const {
  auto away = ids_where([](const auto& replica) {
    return replica.is_candidate && (replica.reports ? replica.log == nullptr : !replica.may_lead);
  });
  const auto last = std::ranges::find_if(replicas_, &ReplicaEvidence::was_last_leader);
  if (!away.empty() || last == replicas_.end() || (last->reports && !seems_complete(*last)))
    return {.waits_for = std::move(away)};
  return elect(*last, Basis::kUnproven);
}

// All candidates have reported. There is only one, or all have lost records. In the second case any other
// replica may have more, so the election waits also for those that do not run.
Verdict LogElection::without_proof(bool has_loss) const {
  const auto has_copy = [](const ReplicaEvidence& replica) {
    return replica.is_candidate || !replica.is_being_added;
  };
  auto silent = ids_where([&](const ReplicaEvidence& replica) {
    return has_copy(replica) && replica.reports && replica.log == nullptr && (has_loss || replica.is_running);
  });
  if (!silent.empty()) return {.waits_for = std::move(silent)};
  const bool may_return = std::ranges::any_of(replicas_, [](const ReplicaEvidence& replica) {
    return replica.is_candidate && lacks_its_disk(replica);
  });
  // If each record was acknowledged by two replicas, those that have their disks can do without one.
  const size_t copies = ids_where(has_copy).size();
  const size_t disks =
      ids_where([&](const auto& replica) { return has_copy(replica) && !lacks_its_disk(replica); }).size();
  const bool can_do_without = std::min(min_insync_, copies) >= 2 && disks + 1 == copies;
  if (may_return && !can_do_without) return {};
  return elect(*longest_of_its_epoch(most_complete(has_copy), has_copy),
               has_loss ? Basis::kUnclean : Basis::kUnproven);
}

// A replica that cannot report is taken to have more than an empty log.
Verdict LogElection::unclean(Unclean kind) const {
  const auto takes_part = [&](const ReplicaEvidence& replica) {
    return replica.is_running && (kind == Unclean::kAsked || replica.is_candidate || !replica.is_being_added);
  };
  auto silent = ids_where(
      [&](const auto& replica) { return takes_part(replica) && replica.reports && replica.log == nullptr; });
  if (!silent.empty()) return {.waits_for = std::move(silent)};
  const ReplicaEvidence* best = most_complete(takes_part);
  if (best != nullptr) best = longest_of_its_epoch(best, takes_part);
  const auto unknown = ids_where(
      [&](const auto& replica) { return takes_part(replica) && !replica.reports && replica.may_lead; });
  if (!unknown.empty() && (best == nullptr || best->log->start_offset == best->log->end_offset))
    return {unknown.front(), Basis::kUnclean, {}};
  return best == nullptr ? Verdict{} : elect(*best, Basis::kUnclean);
}

}  // namespace

Verdict elect_by_logs(const std::vector<ReplicaEvidence>& replicas, size_t min_insync, Unclean unclean) {
  const LogElection election(replicas, min_insync);
  Verdict clean = election.clean();
  TRIBUTARY_ASSERT(clean.winner == kNoNode || clean.waits_for.empty());
  if (clean.winner != kNoNode || unclean == Unclean::kForbidden) return clean;
  Verdict forced = election.unclean(unclean);
  return forced.winner == kNoNode && forced.waits_for.empty() ? clean : forced;
}

}  // namespace tributary::control
