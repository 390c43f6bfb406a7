// What must hold of each partition in a ControllerHistory.
#include <algorithm>

#include "core/control/image/replica_logs.h"
#include "core/control/plans/partition_changes.h"
#include "sim/controller/run.h"
#include "tributary/base/parse_number.h"
#include "tributary/control/supported_features.h"

namespace tributary::sim {

using control::contains;
using control::Image;
using control::PartitionImage;
using control::ResourceType;
using control::TopicImage;

namespace {

using Nodes = std::vector<NodeId>;

bool is_subset(const Nodes& part, const Nodes& all) {
  return std::ranges::all_of(part, [&](NodeId node) { return contains(all, node); });
}

bool is_distinct(const Nodes& nodes) { return std::set(nodes.begin(), nodes.end()).size() == nodes.size(); }

std::string setting(const Image& image, const TopicImage& topic, std::string_view name) {
  const auto* own = control::find_value(image.find_config(ResourceType::kTopic, topic.name), name);
  const auto* common = control::find_value(image.find_config(ResourceType::kBroker, ""), name);
  return own != nullptr ? *own : common != nullptr ? *common : std::string();
}

size_t min_isr(const Image& image, const TopicImage& topic, const PartitionImage& partition) {
  const auto configured = parse_number<size_t>(setting(image, topic, "min.insync.replicas")).value_or(1);
  return std::min(configured, partition.replicas.size());
}

// One change drops a replica, other than by cancelling a move, though a new one is not in sync. If fewer
// replicas stay than there were, all of them must be in sync.
bool drops_replica_early(const PartitionImage& before, const PartitionImage& after) {
  const auto is_old = [&](NodeId node) {
    return contains(before.replicas, node) && !contains(before.adding_replicas, node);
  };
  const bool fewer = after.replicas.size() < before.replicas.size() - before.adding_replicas.size();
  const auto is_dropped = [&](NodeId node) { return is_old(node) && !contains(after.replicas, node); };
  const auto is_missed = [&](NodeId node) { return (fewer || !is_old(node)) && !contains(after.isr, node); };
  return after.partition_epoch == before.partition_epoch + 1 &&
         std::ranges::any_of(before.replicas, is_dropped) && std::ranges::any_of(after.replicas, is_missed);
}

}  // namespace

std::string to_text(const PartitionImage& partition) {
  const auto ids = [](const Nodes& nodes) { return fmt::format("{}", fmt::join(raw_ids(nodes), ",")); };
  return fmt::format(
      "leader {} epoch {}.{} replicas [{}] ISR [{}] eligible [{}] last [{}] adding [{}] removing [{}]{}",
      raw(partition.leader), raw(partition.leader_epoch), partition.partition_epoch, ids(partition.replicas),
      ids(partition.isr), ids(partition.eligible_leader_replicas), ids(partition.last_known_elr),
      ids(partition.adding_replicas), ids(partition.removing_replicas),
      partition.recovering ? " recovering" : "");
}

void ControllerHistory::check_state(const Image& image, const TopicImage& topic, size_t index) {
  const PartitionImage& partition = topic.partitions[index];
  const auto bad = [&](std::string_view what) { fail(fmt::format("{}-{} {}", topic.name, index, what)); };
  const Nodes& isr = partition.isr;
  const Nodes& eligible = partition.eligible_leader_replicas;
  if (!is_distinct(partition.replicas) || !is_distinct(isr)) bad("names a replica twice");
  if (!is_subset(isr, partition.replicas)) bad("has an ISR member that is no replica");
  if (!is_subset(eligible, partition.replicas)) bad("has an eligible leader that is no replica");
  if (std::ranges::any_of(eligible, [&](NodeId node) { return contains(isr, node); }))
    bad("has an ISR member among the eligible leaders");
  for (const NodeId member : isr) {
    const auto broker = image.find_broker(member);
    if (!broker || !broker->active())
      bad(fmt::format("has broker {} in the ISR, which is fenced", raw(member)));
  }
  if (partition.leader == kNoNode && !isr.empty()) bad("has an ISR and no leader");
  if (partition.leader == kNoNode) return;
  if (!contains(isr, partition.leader)) bad("has a leader that is not in the ISR");
  const auto place = std::ranges::find(partition.replicas, partition.leader) - partition.replicas.begin();
  const auto leader = image.find_broker(partition.leader);
  if (!control::is_online(leader.get(), partition, static_cast<size_t>(place)))
    bad("has a leader whose directory is gone");
}

void ControllerHistory::check_change(const Image& image, const TopicImage& topic, size_t index,
                                     const PartitionImage& before) {
  const PartitionImage& after = topic.partitions[index];
  CompleteCopies& copies = copies_[{topic.id, static_cast<int32_t>(index)}];
  const bool is_new = before.replicas.empty();
  if (after != before)
    run_.trace(fmt::format("{} {}-{}: {}", image.offset(), topic.name, index, to_text(after)));
  if (!is_new && after != before) {
    if (after.partition_epoch <= before.partition_epoch || after.leader_epoch < before.leader_epoch ||
        (after.leader != before.leader && after.leader_epoch == before.leader_epoch))
      fail(fmt::format("{}-{} changes without a new epoch", topic.name, index));
    if (drops_replica_early(before, after))
      fail(fmt::format("{}-{} ends a move before its replicas are in sync", topic.name, index));
    check_members(image, topic, index, before);
    if (after.leader != before.leader && after.leader != kNoNode) check_election(image, topic, index, before);
  }
  // When min.insync.replicas is set, the controller forgets who else was eligible, as Kafka's does.
  const bool forgets = after.leader != kNoNode && after.isr == before.isr &&
                       after.eligible_leader_replicas.empty() && !before.eligible_leader_replicas.empty();
  copies.write(after.isr, forgets ? 0 : min_isr(image, topic, after));
  copies.keep(after.replicas);
}

// A replica joins the ISR because the leader found that it has everything, or because it is elected.
void ControllerHistory::check_members(const Image& image, const TopicImage& topic, size_t index,
                                      const PartitionImage& before) {
  const PartitionImage& after = topic.partitions[index];
  const auto number = static_cast<int32_t>(index);
  const auto& proposed = proposals_[{topic.id, number, before.partition_epoch}];
  for (const NodeId member : after.isr) {
    if (contains(before.isr, member)) continue;
    if (proposed.contains({raw(member), image.find_broker(member)->epoch})) {
      copies_[{topic.id, number}].add(member);
    } else if (after.isr != Nodes{after.leader}) {
      fail(
          fmt::format("broker {} joins the ISR of {}-{} without its leader", raw(member), topic.name, index));
    }
  }
}

void ControllerHistory::check_election(const Image& image, const TopicImage& topic, size_t index,
                                       const PartitionImage& before) {
  const PartitionImage& after = topic.partitions[index];
  CompleteCopies& copies = copies_[{topic.id, static_cast<int32_t>(index)}];
  run_.seen(ControllerSeen::kLeaders);
  if (copies.has(after.leader)) return;
  // This model knows no records. Where brokers report their logs, a ReplicationHistory checks the winner.
  if (before.leader == kNoNode && control::is_tributary(image, after.leader)) {
    if (!after.recovering && !contains(before.last_known_elr, after.leader))
      fail(fmt::format("{}-{} takes {} for complete, which was not in sync", topic.name, index,
                       raw(after.leader)));
    return after.recovering ? copies.make_valid(after.leader) : copies.add(after.leader);
  }
  run_.seen(ControllerSeen::kUncleanLeaders);
  const Nodes& last = before.last_known_elr;  // the last leader, and then those that can report their logs
  const bool is_last_leader =
      (!last.empty() && last.front() == after.leader) || before.leader == after.leader;
  const bool is_allowed = is_last_leader || unclean_elections_.contains(topic.name) ||
                          setting(image, topic, "unclean.leader.election.enable") == "true";
  if (!after.recovering || !is_allowed)
    fail(fmt::format("{}-{} gets leader {}, which may lack records", topic.name, index, raw(after.leader)));
  copies.make_valid(after.leader);
}

}  // namespace tributary::sim
