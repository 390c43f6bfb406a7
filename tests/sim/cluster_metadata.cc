#include "cluster_metadata.h"

#include <algorithm>

#include "control/partition_changes.h"

namespace tributary::sim {

ClusterMetadata::ClusterMetadata(size_t partitions, ClusterCounts& counts)
    : counts_(counts), losses_(partitions) {
  revisions_.emplace_back().partitions.resize(partitions);
}

size_t ClusterMetadata::revision_at(Offset offset) const {
  return static_cast<size_t>(std::ranges::upper_bound(offsets_, offset) - offsets_.begin()) - 1;
}

void ClusterMetadata::add(const control::Image& image) {
  Revision next;
  for (const auto& [id, broker] : image.brokers()) {
    if (broker->active()) next.active[id] = broker->epoch;
  }
  for (size_t at = 0; at < losses_.size(); ++at) {
    const control::TopicPtr topic = image.find_topic(topic_name_of(at));
    next.partitions.push_back(topic ? revise(at, topic->partitions[0]) : PartitionRevision{});
  }
  revisions_.push_back(std::move(next));
  offsets_.push_back(image.offset());
  for (size_t at = 0; at < losses_.size(); ++at) forget_mended_losses(at);
}

PartitionRevision ClusterMetadata::revise(size_t at, const control::PartitionImage& partition) {
  const PartitionRevision& before = revisions_.back().partitions[at];
  PartitionRevision next{
      .leader = partition.leader,
      .state = {partition.replicas, partition.isr, partition.leader_epoch, partition.partition_epoch},
      .adding = partition.adding_replicas,
      .removing = partition.removing_replicas,
      .eligible = partition.eligible_leader_replicas,
      .last_leader = partition.leader == kNoNode ? before.last_leader : partition.leader,
      .unclean = before.unclean};
  if (before.state.replicas.empty() || next.leader == kNoNode || next.leader == before.leader) return next;
  // The last replica that a move waits for joins the ISR, and may lead, in one step.
  const bool has_joined = before.is_moving() && !partition.recovering && before.leader != kNoNode;
  const ClusterSeen kind = has_joined ? ClusterSeen::kInSyncLeaders : kind_of_election(at, next.leader);
  counts_.hit(kind);
  if (kind == ClusterSeen::kUncleanLeaders) next.unclean.push_back(partition.leader_epoch);
  return next;
}

// Only an unclean one excuses a loss, and ControllerHistory checks that it was allowed. A controller does not
// trust a last leader that has crashed, but it must have all records unless its disk has lost some.
ClusterSeen ClusterMetadata::kind_of_election(size_t at, NodeId leader) const {
  const PartitionRevision& before = revisions_.back().partitions[at];
  if (control::contains(before.state.isr, leader)) return ClusterSeen::kInSyncLeaders;
  if (control::contains(before.eligible, leader)) return ClusterSeen::kEligibleLeaders;
  const bool is_complete = leader == before.last_leader && !losses_[at].contains(leader);
  return is_complete ? ClusterSeen::kLastLeaders : ClusterSeen::kUncleanLeaders;
}

void ClusterMetadata::note_loss(NodeId broker, int64_t epoch) {
  for (auto& losses : losses_) losses[broker] = epoch;
}

void ClusterMetadata::forget_mended_losses(size_t at) {
  const Revision& now = revisions_.back();
  std::erase_if(losses_[at], [&](const auto& loss) {
    const auto active = now.active.find(loss.first);
    return active != now.active.end() && active->second > loss.second &&
           control::contains(now.partitions[at].state.isr, loss.first);
  });
}

}  // namespace tributary::sim
