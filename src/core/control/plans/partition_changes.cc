#include "plans/partition_changes.h"

#include "image/replica_logs.h"
#include "plans/full_disks.h"
#include "plans/update_features.h"
#include "tributary/base/assert.h"
#include "tributary/base/parse_number.h"
#include "tributary/control/supported_features.h"
#include "tributary/wire/own_tags.h"
#include "tributary/wire/records/metadata.h"

namespace tributary::control {
namespace {

using Nodes = std::vector<NodeId>;

void set_if_changed(const Nodes& before, const Nodes& next, std::optional<std::vector<int32_t>>& field) {
  if (before != next) field = raw_ids(next);
}

Nodes without(const Nodes& nodes, const Nodes& removed) {
  Nodes kept;
  std::ranges::copy_if(nodes, std::back_inserter(kept),
                       [&](NodeId node) { return !contains(removed, node); });
  return kept;
}

bool contains_all(const Nodes& nodes, const Nodes& wanted) {
  return std::ranges::all_of(wanted, [&](NodeId node) { return contains(nodes, node); });
}

// The replicas to remove stay until the new ones are in sync, so the ISR does not shrink. If the partition
// will have fewer replicas than before, all that remain must be in sync.
void complete_reassignment(const PartitionImage& before, PartitionImage& next, size_t min_insync) {
  if (next.adding_replicas.empty() && next.removing_replicas.empty()) return;
  Nodes isr = without(next.isr, next.removing_replicas);
  Nodes replicas = without(next.replicas, next.removing_replicas);
  const bool shrinks = next.adding_replicas.size() < next.removing_replicas.size();
  if (isr.empty() || !contains_all(isr, shrinks ? replicas : next.adding_replicas)) return;
  if (!can_do_without(next.removing_replicas, before, next, min_insync)) return;
  std::vector<Uuid> directories;
  for (size_t i = 0; i < next.replicas.size() && i < next.directories.size(); ++i) {
    if (!contains(next.removing_replicas, next.replicas[i])) directories.push_back(next.directories[i]);
  }
  next.isr = std::move(isr);
  next.replicas = std::move(replicas);
  next.directories = std::move(directories);
  next.adding_replicas.clear();
  next.removing_replicas.clear();
}

}  // namespace

bool contains(const Nodes& nodes, NodeId node) { return std::ranges::find(nodes, node) != nodes.end(); }

bool can_do_without(const Nodes& leaving, const PartitionImage& before, const PartitionImage& next,
                    size_t min_insync) {
  const auto may_be_complete = [&](NodeId node) {
    return contains(before.isr, node) || contains(next.isr, node) ||
           contains(before.eligible_leader_replicas, node) || contains(before.last_known_elr, node);
  };
  if (std::ranges::none_of(leaving, may_be_complete)) return true;
  const Nodes staying = without(next.replicas, leaving);
  const auto complete = std::ranges::count_if(staying, [&](NodeId node) {
    return contains(next.isr, node) || contains(next.eligible_leader_replicas, node);
  });
  return static_cast<size_t>(complete) >= std::min(min_insync, staying.size());
}

void PartitionRules::read(const TopicImage& topic) {
  if (std::exchange(topic_, &topic) == &topic) return;
  const ConfigMap* configs = image_.find_config(ResourceType::kTopic, topic.name);
  const auto number = view_.topic_value(kMinInsyncReplicas, configs);
  min_insync_ = parse_number<size_t>(number.value_or("")).value_or(1);
  unclean_election_ = view_.topic_value("unclean.leader.election.enable", configs) == "true";
}

size_t PartitionRules::min_insync(const TopicImage& topic, const PartitionImage& partition) {
  read(topic);
  return std::min(min_insync_, partition.replicas.size());
}

bool PartitionRules::allows_unclean_election(const TopicImage& topic) {
  read(topic);
  return unclean_election_;
}

PartitionChanges::PartitionChanges(const OperationContext& context, BrokersInChange brokers)
    : context_(context),
      brokers_(std::move(brokers)),
      versions_(record_versions(metadata_version(context.image))),
      elr_enabled_(elr_enabled(context.image)),
      rules_(context) {}

std::optional<PartitionImage> PartitionChanges::apply(const TopicImage& topic, size_t index,
                                                      PartitionImage wanted, Election election) {
  TRIBUTARY_ASSERT(index < topic.partitions.size());
  const PartitionImage& before = topic.partitions[index];
  PartitionImage next = std::move(wanted);
  complete_reassignment(before, next, rules_.min_insync(topic, next));
  const size_t min_insync = rules_.min_insync(topic, next);
  update_eligible(before, next, min_insync);
  elect(before, next, election);
  return finish(topic, index, std::move(next));
}

// A leader that may lack records begins a new history, in which no other replica is known to be complete.
void PartitionChanges::appoint(const TopicImage& topic, size_t index, NodeId leader, bool is_complete) {
  PartitionImage next = topic.partitions[index];
  TRIBUTARY_ASSERT(next.leader == kNoNode && may_lead(next, leader), "broker {} cannot lead {}-{}",
                   raw(leader), topic.name, index);
  TRIBUTARY_ASSERT(contains(next.replicas, leader), "broker {} has no replica of {}-{}", raw(leader),
                   topic.name, index);
  next.leader = leader;
  next.isr = {leader};
  std::erase(next.eligible_leader_replicas, leader);
  if (!is_complete) {
    next.eligible_leader_replicas.clear();
    next.last_known_elr.clear();
    next.recovering = true;
    // The leader may be the only replica that a move waits for, and no other is known to be complete.
    complete_reassignment(next, next, 1);
  }
  finish(topic, index, std::move(next));
}

std::optional<PartitionImage> PartitionChanges::finish(const TopicImage& topic, size_t index,
                                                       PartitionImage next) {
  const PartitionImage& before = topic.partitions[index];
  TRIBUTARY_ASSERT(next.leader_epoch == before.leader_epoch &&
                   next.partition_epoch == before.partition_epoch);
  TRIBUTARY_ASSERT(next.directories.size() == next.replicas.size(), "{}-{}", topic.name, index);
  // If min.insync.replicas was lowered meanwhile, the new leader commits without the other eligible replicas.
  // Without ELR, an old list of eligible replicas is used only until there is a leader.
  if (next.leader != kNoNode && (!elr_enabled_ || next.isr.size() >= rules_.min_insync(topic, next))) {
    next.eligible_leader_replicas.clear();
    next.last_known_elr.clear();
  }
  elr_enabled_ ? remember_last_leader(before, next) : keep_last_isr(before, next);
  TRIBUTARY_ASSERT(next.leader == kNoNode || contains(next.isr, next.leader),
                   "{}-{}: {} leads outside the ISR", topic.name, index, raw(next.leader));
  const bool new_epoch = brokers_.fences_fetches || next.leader != before.leader ||
                         !contains_all(next.replicas, before.replicas);
  if (!new_epoch && next == before) return std::nullopt;
  add_record(topic, index, next, new_epoch);
  if (new_epoch) next.leader_epoch = LeaderEpoch{raw(next.leader_epoch) + 1};
  ++next.partition_epoch;
  return next;
}

// While the ISR is smaller than min.insync.replicas, nothing can be committed, so a replica that leaves it
// still has all committed records. A broker that no longer has a replica has deleted its log.
void PartitionChanges::update_eligible(const PartitionImage& before, PartitionImage& next,
                                       size_t min_insync) const {
  Nodes& eligible = next.eligible_leader_replicas;
  std::erase_if(next.last_known_elr, [&](NodeId node) { return !stays_candidate(next, node); });
  const auto has_ended = [&](NodeId node) { return node == brokers_.crashed || node == brokers_.emptied; };
  if (!elr_enabled_) {
    std::erase_if(eligible, has_ended);
    return;
  }
  if (next.isr.size() >= min_insync) return eligible.clear();
  eligible.insert(eligible.end(), before.isr.begin(), before.isr.end());
  std::ranges::sort(eligible);
  eligible.erase(std::unique(eligible.begin(), eligible.end()), eligible.end());
  std::erase_if(eligible, [&](NodeId node) {
    return has_ended(node) || contains(next.isr, node) || !contains(next.replicas, node);
  });
  for (const NodeId node : {brokers_.crashed, brokers_.emptied}) {
    const bool was_complete = contains(before.isr, node) || contains(before.eligible_leader_replicas, node);
    if (was_complete && gives_evidence(next, node) && !contains(next.last_known_elr, node))
      next.last_known_elr.push_back(node);
  }
}

// A sole replica has no other log to be compared with.
bool PartitionChanges::gives_evidence(const PartitionImage& partition, NodeId node) const {
  if (partition.replicas.size() == 1 || !contains(partition.replicas, node)) return false;
  const bool has_ended = node == brokers_.crashed || node == brokers_.emptied;
  return has_ended ? brokers_.reports_loss : is_tributary(context_.image, node);
}

// An emptied replica cannot win, but its report shows that the other candidates are complete.
bool PartitionChanges::stays_candidate(const PartitionImage& partition, NodeId node) const {
  return contains(partition.replicas, node) && (node != brokers_.emptied || gives_evidence(partition, node));
}

bool PartitionChanges::may_lead(const PartitionImage& partition, NodeId node) const {
  if (contains(brokers_.leaving, node) || node == brokers_.crashed || node == brokers_.emptied) return false;
  const auto broker = context_.image.find_broker(node);
  if (!broker || (node != brokers_.returning && !broker->active())) return false;
  const auto place = std::ranges::find(partition.replicas, node) - partition.replicas.begin();
  const auto replica = static_cast<size_t>(place);
  return replica >= partition.directories.size() || broker->log_directories.empty() ||
         is_online(partition.directories[replica], broker->log_directories);
}

// Without ELR, the metadata does not say which members of a leaderless ISR have crashed.
void PartitionChanges::elect(const PartitionImage& before, PartitionImage& next, Election election) const {
  const auto is_clean = [&](NodeId node) {
    if (!may_lead(next, node)) return false;
    if (next.isr.empty()) return contains(next.eligible_leader_replicas, node);
    return contains(next.isr, node) && (before.leader != kNoNode || !gives_evidence(next, node));
  };
  const auto first = std::ranges::find_if(next.replicas, is_clean);
  const bool prefers = election == Election::kPreferred && first == next.replicas.begin();
  NodeId winner = first == next.replicas.end() ? kNoNode : *first;
  if (is_clean(before.leader) && !prefers) winner = before.leader;
  winner = prefer_room(context_, next, winner, is_clean);
  const NodeId sole = next.replicas.size() == 1 ? next.replicas.front() : kNoNode;
  if (winner == kNoNode && contains(next.last_known_elr, sole) && may_lead(next, sole)) {
    winner = sole;
    next.recovering = true;
  }
  TRIBUTARY_ASSERT(winner == kNoNode || may_lead(next, winner), "broker {}", raw(winner));
  next.leader = winner;
  if (winner == kNoNode || (before.leader != kNoNode && contains(next.isr, winner))) return;
  next.isr = {winner};
  std::erase(next.eligible_leader_replicas, winner);
}

// Without ELR, only the ISR says which replicas may lead, so it keeps its last members.
void PartitionChanges::keep_last_isr(const PartitionImage& before, PartitionImage& next) const {
  if (next.leader != kNoNode) return;
  Nodes kept = before.isr;
  std::erase_if(kept, [&](NodeId node) {
    if (contains(next.isr, node)) return false;
    const bool has_ended = node == brokers_.crashed || node == brokers_.emptied;
    return has_ended ? !gives_evidence(next, node) : !contains(next.replicas, node);
  });
  if (kept.empty()) kept = before.isr;
  next.isr = std::move(kept);
}

void PartitionChanges::remember_last_leader(const PartitionImage& before, PartitionImage& next) const {
  Nodes& known = next.last_known_elr;
  if (next.leader != kNoNode) {
    std::erase_if(known, [&](NodeId node) {
      return contains(next.isr, node) || contains(next.eligible_leader_replicas, node) ||
             !gives_evidence(next, node);
    });
  } else if (before.leader != kNoNode && stays_candidate(next, before.leader)) {
    std::erase(known, before.leader);
    known.insert(known.begin(), before.leader);
  }
}

void PartitionChanges::add_record(const TopicImage& topic, size_t index, const PartitionImage& next,
                                  bool new_epoch) {
  const PartitionImage& before = topic.partitions[index];
  TRIBUTARY_ASSERT(new_epoch || next.leader == before.leader, "{}-{}: two leaders in one epoch", topic.name,
                   index);
  wire::metadata::PartitionChangeRecord change;
  change.topic_id = topic.id;
  change.partition_id = static_cast<int32_t>(index);
  if (new_epoch) change.leader = raw(next.leader);
  set_if_changed(before.isr, next.isr, change.isr);
  set_if_changed(before.replicas, next.replicas, change.replicas);
  set_if_changed(before.removing_replicas, next.removing_replicas, change.removing_replicas);
  set_if_changed(before.adding_replicas, next.adding_replicas, change.adding_replicas);
  set_if_changed(before.eligible_leader_replicas, next.eligible_leader_replicas,
                 change.eligible_leader_replicas);
  set_if_changed(before.last_known_elr, next.last_known_elr, change.last_known_elr);
  if (before.recovering != next.recovering) change.leader_recovery_state = next.recovering ? 1 : 0;
  if (versions_.directories && before.directories != next.directories) change.directories = next.directories;
  if (change.replicas && next.may_spread) change.unknown_tags.add(wire::kOwnTag, {});
  records_.add(change, versions_.partition);
}

}  // namespace tributary::control
