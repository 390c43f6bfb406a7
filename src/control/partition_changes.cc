#include "partition_changes.h"

#include "full_disks.h"
#include "tributary/base/parse_number.h"
#include "tributary/wire/own_tags.h"
#include "tributary/wire/records/metadata.h"
#include "update_features.h"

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
void complete_reassignment(PartitionImage& next) {
  if (next.adding_replicas.empty() && next.removing_replicas.empty()) return;
  Nodes isr = without(next.isr, next.removing_replicas);
  Nodes replicas = without(next.replicas, next.removing_replicas);
  const bool shrinks = next.adding_replicas.size() < next.removing_replicas.size();
  if (isr.empty() || !contains_all(isr, shrinks ? replicas : next.adding_replicas)) return;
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

std::vector<int32_t> raw_ids(const Nodes& nodes) {
  std::vector<int32_t> ids;
  ids.reserve(nodes.size());
  for (const NodeId node : nodes) ids.push_back(raw(node));
  return ids;
}

bool contains(const Nodes& nodes, NodeId node) { return std::ranges::find(nodes, node) != nodes.end(); }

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
      brokers_(brokers),
      versions_(record_versions(metadata_version(context.image))),
      elr_enabled_(elr_enabled(context.image)),
      rules_(context) {}

std::optional<PartitionImage> PartitionChanges::apply(const TopicImage& topic, size_t index,
                                                      PartitionImage wanted,
                                                      std::optional<Election> election) {
  const PartitionImage& before = topic.partitions[index];
  PartitionImage next = std::move(wanted);
  complete_reassignment(next);
  const size_t min_insync = rules_.min_insync(topic, next);
  update_eligible(before, next, min_insync);
  elect(before, next, election, rules_.allows_unclean_election(topic));
  // If min.insync.replicas was lowered meanwhile, the new leader commits without the other eligible replicas.
  if (!next.isr.empty() && next.isr.size() >= min_insync) next.eligible_leader_replicas.clear();
  if (!elr_enabled_) {
    // Without ELR, only the ISR says which replicas may lead, so it keeps its last members. If it was already
    // empty when ELR was disabled, the old list of eligible replicas is used until there is a leader.
    if (next.isr.empty()) next.isr = before.isr;
    if (!next.isr.empty()) next.eligible_leader_replicas.clear();
  }
  remember_last_leader(before, next);
  const bool new_epoch = next.leader != before.leader || !contains_all(next.replicas, before.replicas);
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
  if (!elr_enabled_) return;
  if (next.isr.size() >= min_insync) return eligible.clear();
  eligible.insert(eligible.end(), before.isr.begin(), before.isr.end());
  std::ranges::sort(eligible);
  eligible.erase(std::unique(eligible.begin(), eligible.end()), eligible.end());
  std::erase_if(eligible, [&](NodeId node) {
    return node == brokers_.crashed || node == brokers_.emptied || contains(next.isr, node) ||
           !contains(next.replicas, node);
  });
}

bool PartitionChanges::may_lead(const PartitionImage& partition, NodeId node) const {
  if (node == brokers_.leaving || node == brokers_.crashed || node == brokers_.emptied) return false;
  const auto broker = context_.image.find_broker(node);
  if (!broker || (node != brokers_.returning && !broker->active())) return false;
  const auto place = std::ranges::find(partition.replicas, node) - partition.replicas.begin();
  const auto replica = static_cast<size_t>(place);
  return replica >= partition.directories.size() || broker->log_directories.empty() ||
         is_online(partition.directories[replica], broker->log_directories);
}

NodeId PartitionChanges::find_last_resort(const PartitionImage& next, std::optional<Election> asked,
                                          bool unclean_allowed) const {
  const auto is_there = [&](NodeId node) { return may_lead(next, node); };
  // The last leader has all records that were ever acknowledged, unless it crashed.
  const bool none_known = elr_enabled_ && next.isr.empty() && next.eligible_leader_replicas.empty();
  if (none_known && next.last_known_elr.size() == 1 && is_there(next.last_known_elr[0]))
    return next.last_known_elr[0];
  const bool by_hand = asked == Election::kUnclean;
  if (!by_hand && (asked || !unclean_allowed)) return kNoNode;
  const auto has_copy = [&](NodeId node) { return is_there(node) && !contains(next.adding_replicas, node); };
  auto found = std::ranges::find_if(next.replicas, has_copy);
  if (found == next.replicas.end() && by_hand) found = std::ranges::find_if(next.replicas, is_there);
  return found == next.replicas.end() ? kNoNode : *found;
}

void PartitionChanges::elect(const PartitionImage& before, PartitionImage& next,
                             std::optional<Election> asked, bool unclean_allowed) const {
  const auto is_there = [&](NodeId node) { return may_lead(next, node); };
  const auto is_clean = [&](NodeId node) {
    const Nodes& in_sync = next.isr.empty() ? next.eligible_leader_replicas : next.isr;
    return contains(in_sync, node) && is_there(node);
  };
  const auto first = [&](const auto& condition) {
    const auto found = std::ranges::find_if(next.replicas, condition);
    return found == next.replicas.end() ? kNoNode : *found;
  };
  const bool prefers = asked == Election::kPreferred && is_clean(next.replicas.front());
  NodeId winner = is_clean(before.leader) && !prefers ? before.leader : first(is_clean);
  winner = prefer_room(context_, next, winner, is_clean);
  if (winner == kNoNode) {
    winner = find_last_resort(next, asked, unclean_allowed);
    if (winner != kNoNode) {
      next.eligible_leader_replicas.clear();
      next.isr = {winner};
      next.recovering = true;
    }
  }
  next.leader = winner;
  if (winner == kNoNode || contains(next.isr, winner)) return;
  next.isr = {winner};
  std::erase(next.eligible_leader_replicas, winner);
}

// Like Kafka, keeps the last leader in last_known_elr while the partition has no leader.
void PartitionChanges::remember_last_leader(const PartitionImage& before, PartitionImage& next) const {
  if (!elr_enabled_) return;
  if (next.leader != kNoNode) {
    next.last_known_elr.clear();
  } else if (next.isr.empty() && !before.isr.empty() && before.leader != kNoNode &&
             before.leader != brokers_.emptied) {
    next.last_known_elr = {before.leader};
  }
}

void PartitionChanges::add_record(const TopicImage& topic, size_t index, const PartitionImage& next,
                                  bool new_epoch) {
  const PartitionImage& before = topic.partitions[index];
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
