#include "cluster_metadata.h"

#include <algorithm>

#include "control/partition_changes.h"

namespace tributary::sim {

ClusterMetadata::ClusterMetadata(const Profile& topics, ClusterCounts& counts)
    : min_isr_(topics.min_isr), allows_unclean_(topics.unclean), counts_(counts), losses_(topics.partitions) {
  revisions_.emplace_back().partitions.resize(topics.partitions);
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
  const ClusterSeen kind = has_joined ? ClusterSeen::kInSyncLeaders : kind_of_election(at, partition);
  counts_.hit(kind);
  if (kind == ClusterSeen::kUncleanLeaders) next.unclean.push_back(partition.leader_epoch);
  return next;
}

// Only the last kind excuses a loss.
ClusterSeen ClusterMetadata::kind_of_election(size_t at, const control::PartitionImage& partition) const {
  const PartitionRevision& before = revisions_.back().partitions[at];
  if (control::contains(before.state.isr, partition.leader)) return ClusterSeen::kInSyncLeaders;
  if (control::contains(before.eligible, partition.leader) && !partition.recovering)
    return ClusterSeen::kEligibleLeaders;
  if (is_beyond_promise(at) || (allows_unclean_ && partition.recovering)) return ClusterSeen::kUncleanLeaders;
  return losses_[at].empty() ? ClusterSeen::kLeadersByLogs : ClusterSeen::kLeadersAfterLoss;
}

bool ClusterMetadata::is_beyond_promise(size_t at) const {
  const PartitionRevision& now = revisions_.back().partitions[at];
  const size_t replicas = now.state.replicas.size() - now.adding.size();
  return losses_[at].size() >= std::clamp(replicas, size_t{1}, static_cast<size_t>(min_isr_));
}

bool ClusterMetadata::has_losses_besides(NodeId broker) const {
  return std::ranges::any_of(losses_,
                             [&](const auto& losses) { return losses.size() > losses.count(broker); });
}

void ClusterMetadata::note_loss(NodeId broker, int64_t epoch) {
  for (size_t at = 0; at < losses_.size(); ++at) {
    // A new partition can be placed on a disk whose loss the controller does not know yet.
    const PartitionRevision& partition = revisions_.back().partitions[at];
    if (partition.is_replica(broker) || partition.state.replicas.empty()) losses_[at][broker] = epoch;
  }
}

void ClusterMetadata::forget_mended_losses(size_t at) {
  const Revision& now = revisions_.back();
  std::erase_if(losses_[at], [&](const auto& loss) {
    const PartitionRevision& partition = now.partitions[at];
    const auto active = now.active.find(loss.first);
    const bool is_back = active != now.active.end() && active->second > loss.second;
    if (partition.state.replicas.empty()) return is_back;
    return !partition.is_replica(loss.first) ||
           (is_back && control::contains(partition.state.isr, loss.first));
  });
}

}  // namespace tributary::sim
