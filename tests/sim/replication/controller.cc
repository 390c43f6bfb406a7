#include "sim/replication/controller.h"

#include <algorithm>

namespace tributary::sim {

using replica::PartitionRegistration;
using wire::ErrorCode;

namespace {

using Ids = std::vector<NodeId>;

bool contains(const Ids& ids, NodeId id) { return std::ranges::find(ids, id) != ids.end(); }

bool contains_all(const Ids& ids, const Ids& wanted) {
  return std::ranges::all_of(wanted, [&](NodeId id) { return contains(ids, id); });
}

Ids without(const Ids& ids, const Ids& gone) {
  Ids left;
  std::ranges::copy_if(ids, std::back_inserter(left), [&](NodeId id) { return !contains(gone, id); });
  return left;
}

}  // namespace

bool PartitionRevision::is_replica(NodeId id) const { return contains(state.replicas, id); }

LeaderEpoch PartitionRevision::unclean_before(LeaderEpoch epoch) const {
  const auto after = std::ranges::upper_bound(unclean, epoch);
  return after == unclean.begin() ? kNoLeaderEpoch : *std::prev(after);
}

SimController::SimController(ControllerOptions options, ReplicationCounts& counts)
    : options_(options), counts_(counts) {
  for (size_t at = 0; at < options.partitions; ++at) {
    Ids replicas;
    for (int i = 0; i < 3; ++i) replicas.push_back(NodeId{(static_cast<int>(at) + i) % options.nodes + 1});
    auto& partition = now_.partitions.emplace_back();
    partition.state = {replicas, replicas, LeaderEpoch{0}, 0};
  }
  commit();
}

// ---- changes of a partition

SimController::Target SimController::target_of(const PartitionRevision& partition) {
  return {partition.state.replicas, partition.state.isr, partition.adding, partition.removing};
}

void SimController::complete(Target& target) {
  if (target.adding.empty() && target.removing.empty()) return;
  const Ids isr = without(target.isr, target.removing), replicas = without(target.replicas, target.removing);
  if (isr.empty() || !contains_all(isr, replicas)) return;
  target = {replicas, isr, {}, {}, target.unclean_shutdown, target.preferred};
}

Ids SimController::eligible_after(const PartitionRevision& before, const Target& target) const {
  if (!options_.eligible_leaders) return {};
  if (target.isr.size() >= std::min(options_.min_isr, target.replicas.size())) return {};
  Ids eligible = before.eligible;
  for (const NodeId id : before.state.isr) {
    if (!contains(eligible, id)) eligible.push_back(id);
  }
  // Not one that is no replica any more: it may come back with nothing.
  std::erase_if(eligible, [&](NodeId id) { return !contains(target.replicas, id); });
  return without(without(eligible, target.isr), {target.unclean_shutdown});
}

NodeId SimController::choose(PartitionRevision& next, const PartitionRevision& before, NodeId preferred) {
  const auto is_valid = [&](NodeId id) {
    const bool entitled =
        contains(next.state.isr, id) || (next.state.isr.empty() && contains(next.eligible, id));
    return entitled && is_active(id);
  };
  if (is_valid(preferred)) return preferred;
  if (is_valid(before.leader)) return before.leader;
  const auto first = std::ranges::find_if(next.state.replicas, is_valid);
  return first != next.state.replicas.end() ? *first : choose_without_isr(next);
}

NodeId SimController::choose_without_isr(PartitionRevision& next) {
  const bool nobody = options_.eligible_leaders && next.state.isr.empty() && next.eligible.empty();
  if (nobody && is_active(next.last_leader)) {
    counts_.hit(Seen::kLastLeaderElections);
    next.state.isr = {next.last_leader};
    return next.last_leader;
  }
  if (!options_.unclean) return kNoNode;
  const auto any = std::ranges::find_if(next.state.replicas, [&](NodeId id) { return is_active(id); });
  if (any == next.state.replicas.end()) return kNoNode;
  counts_.hit(Seen::kUncleanElections);
  next.state.isr = {*any};
  next.eligible.clear();
  next.unclean.push_back(LeaderEpoch{raw(next.state.leader_epoch) + 1});
  return *any;
}

bool SimController::change(PartitionRevision& partition, Target target) {
  complete(target);
  PartitionRevision next = partition;
  next.eligible = eligible_after(partition, target);
  next.state.replicas = target.replicas;
  next.state.isr = target.isr;
  next.adding = target.adding;
  next.removing = target.removing;
  next.leader = choose(next, partition, target.preferred);
  if (next.leader != kNoNode && !contains(next.state.isr, next.leader)) {
    counts_.hit(Seen::kEligibleElections);
    next.state.isr = {next.leader};
    std::erase(next.eligible, next.leader);
  }
  // The last one in sync stays so where nobody else may lead.
  if (next.state.isr.empty() && !options_.eligible_leaders) next.state.isr = partition.state.isr;
  const bool emptied = next.state.isr.empty() && !partition.state.isr.empty();
  if (emptied) next.last_leader = partition.leader;
  if (next.leader != kNoNode) next.last_leader = kNoNode;
  note_election(partition, next);
  const bool dropped = !contains_all(next.state.replicas, partition.state.replicas);
  if (next.leader != partition.leader || dropped) {
    next.state.leader_epoch = LeaderEpoch{raw(next.state.leader_epoch) + 1};
    counts_.hit(next.leader == partition.leader ? Seen::kEpochsOfSameLeader : Seen::kElections);
  }
  const bool changed = next.leader != partition.leader || next.state.isr != partition.state.isr ||
                       next.state.replicas != partition.state.replicas || next.adding != partition.adding ||
                       next.removing != partition.removing || next.eligible != partition.eligible;
  if (!changed) return false;
  ++next.state.partition_epoch;
  partition = next;
  return true;
}

void SimController::note_election(const PartitionRevision& before, const PartitionRevision& after) {
  if (before.is_moving() && !after.is_moving()) counts_.hit(Seen::kReassignmentsDone);
}

// ---- brokers

int64_t SimController::register_broker(NodeId id, bool clean) {
  const bool unclean = options_.eligible_leaders && !clean && registered_.contains(id);
  if (unclean) {
    now_.active.erase(id);
    counts_.hit(Seen::kUncleanShutdowns);
    for (PartitionRevision& partition : now_.partitions) {
      if (!contains(partition.state.isr, id) && !contains(partition.eligible, id)) continue;
      Target target = target_of(partition);
      std::erase(target.isr, id);
      target.unclean_shutdown = id;
      change(partition, target);
    }
  } else {
    fence(id);
  }
  registered_[id] = static_cast<int64_t>(log_.size());
  commit();
  return registered_[id];
}

void SimController::fence(NodeId id) {
  if (now_.active.erase(id) == 0) return;
  for (PartitionRevision& partition : now_.partitions) {
    if (!contains(partition.state.isr, id) && partition.leader != id) continue;
    Target target = target_of(partition);
    std::erase(target.isr, id);
    change(partition, target);
  }
  commit();
}

void SimController::unfence(NodeId id, int64_t epoch) {
  if (registered_[id] != epoch || is_active(id)) return;
  now_.active[id] = epoch;
  for (PartitionRevision& partition : now_.partitions) {
    if (partition.leader == kNoNode) change(partition, target_of(partition));
  }
  commit();
}

// ---- leaders and replicas

void SimController::move_leader(size_t at, Random& random) {
  PartitionRevision& partition = now_.partitions[at];
  Ids others = without(partition.state.isr, {partition.leader});
  std::erase_if(others, [&](NodeId id) { return !is_active(id); });
  if (partition.leader == kNoNode || others.empty()) return;
  Target target = target_of(partition);
  target.preferred = others[random.below(others.size())];
  if (change(partition, target)) commit();
}

void SimController::reassign(size_t at, Random& random) {
  PartitionRevision& partition = now_.partitions[at];
  Ids wanted;
  for (int i = 1; i <= options_.nodes; ++i) wanted.push_back(NodeId{i});
  for (size_t i = wanted.size(); i > 1; --i) std::swap(wanted[i - 1], wanted[random.below(i)]);
  wanted.resize(random.one_in(2) ? 3 : 1 + random.below(wanted.size()));
  const Ids& current = partition.state.replicas;
  Target target = target_of(partition);
  target.adding = without(wanted, current);
  target.removing = without(current, wanted);
  if (target.adding.empty() && target.removing.empty()) return;
  target.replicas = wanted;
  std::ranges::copy(target.removing, std::back_inserter(target.replicas));
  counts_.hit(Seen::kReassignmentsBegun);
  const bool at_once = change(partition, target) && !partition.is_moving();
  if (at_once) counts_.hit(Seen::kReassignmentsDone);
  commit();
}

void SimController::cancel_reassignment(size_t at) {
  PartitionRevision& partition = now_.partitions[at];
  Target target = target_of(partition);
  target.isr = without(target.isr, target.adding);
  target.replicas = without(target.replicas, target.adding);
  if (!partition.is_moving() || target.isr.empty() || target.replicas.empty()) return;
  target.adding.clear();
  target.removing.clear();
  counts_.hit(Seen::kReassignmentsCancelled);
  if (change(partition, target)) commit();
}

std::optional<Ids> SimController::checked_isr(const PartitionRevision& partition,
                                              const replica::IsrProposal& proposal, ErrorCode& error) const {
  Ids isr;
  for (const auto& member : proposal.isr) {
    const auto active = now_.active.find(member.id);
    const bool eligible =
        active != now_.active.end() && (member.broker_epoch == -1 || member.broker_epoch == active->second);
    error = !partition.is_replica(member.id) ? ErrorCode::kInvalidRequest
            : !eligible                      ? ErrorCode::kIneligibleReplica
                                             : ErrorCode::kNone;
    if (error != ErrorCode::kNone) return std::nullopt;
    isr.push_back(member.id);
  }
  return isr;
}

std::pair<ErrorCode, PartitionRegistration> SimController::alter_partition(
    NodeId from, int64_t epoch, size_t at, const replica::IsrProposal& proposal) {
  PartitionRevision& partition = now_.partitions[at];
  const PartitionRegistration& state = partition.state;
  if (registered_[from] != epoch) return {ErrorCode::kStaleBrokerEpoch, {}};
  if (proposal.leader_epoch > state.leader_epoch || proposal.partition_epoch > state.partition_epoch)
    return {ErrorCode::kNotController, {}};
  if (proposal.leader_epoch < state.leader_epoch) return {ErrorCode::kFencedLeaderEpoch, {}};
  if (partition.leader != from) return {ErrorCode::kInvalidRequest, {}};
  if (proposal.partition_epoch < state.partition_epoch) return {ErrorCode::kInvalidUpdateVersion, {}};
  ErrorCode error = ErrorCode::kNone;
  const auto isr = checked_isr(partition, proposal, error);
  if (!isr) return {error, {}};
  if (!contains(*isr, from)) return {ErrorCode::kInvalidRequest, {}};
  Target target = target_of(partition);
  target.isr = *isr;
  if (change(partition, target)) commit();
  // The end of a reassignment may take the leader along.
  if (partition.leader != from) return {ErrorCode::kNewLeaderElected, {}};
  return {ErrorCode::kNone, state};
}

}  // namespace tributary::sim
