// The images that real controllers have committed, as the revisions that the nodes of a ReplicationRun
// follow. Each of its partitions is the only one of a topic.
//
// It holds the manual's promise: with min.insync.replicas=2, an acknowledged record survives any number of
// dead processes, and the loss or rollback of one machine's disk. Only an election after more losses, or one
// that unclean.leader.election.enable allows, may lose records.
#pragma once
#include "cluster_counts.h"
#include "replication_controller.h"
#include "replication_profile.h"
#include "tributary/control/image.h"

namespace tributary::sim {

inline std::string topic_name_of(size_t partition) { return fmt::format("placed-{}", partition); }

class ClusterMetadata {
 public:
  ClusterMetadata(const Profile& topics, ClusterCounts& counts);

  void add(const control::Image& image);
  // The broker may have lost records that it had in this epoch or before.
  void note_loss(NodeId broker, int64_t epoch);
  bool has_losses_besides(NodeId broker) const;
  // More replicas have lost records than the partition can survive, so it may need an operator.
  bool is_beyond_promise(size_t at) const;

  const std::vector<Revision>& revisions() const { return revisions_; }
  size_t revision_at(Offset offset) const;
  Offset offset_of(size_t revision) const { return offsets_[revision]; }
  Offset last_offset() const { return offsets_.back(); }

 private:
  PartitionRevision revise(size_t at, const control::PartitionImage& partition);
  ClusterSeen kind_of_election(size_t at, const control::PartitionImage& partition) const;
  void forget_mended_losses(size_t at);

  const int min_isr_;
  const bool allows_unclean_;
  ClusterCounts& counts_;
  std::vector<Revision> revisions_;
  std::vector<Offset> offsets_{-1};                // of the revisions
  std::vector<std::map<NodeId, int64_t>> losses_;  // by partition, until the replica is in sync again
};

}  // namespace tributary::sim
