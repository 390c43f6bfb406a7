// The images that real controllers have committed, as the revisions that the nodes of a ReplicationRun
// follow. Each of its partitions is the only one of a topic.
#pragma once
#include "cluster_counts.h"
#include "replication_controller.h"
#include "tributary/control/image.h"

namespace tributary::sim {

inline std::string topic_name_of(size_t partition) { return fmt::format("placed-{}", partition); }

class ClusterMetadata {
 public:
  ClusterMetadata(size_t partitions, ClusterCounts& counts);

  void add(const control::Image& image);
  // The broker may have lost records that it had in this epoch or before.
  void note_loss(NodeId broker, int64_t epoch);

  const std::vector<Revision>& revisions() const { return revisions_; }
  size_t revision_at(Offset offset) const;
  Offset offset_of(size_t revision) const { return offsets_[revision]; }
  Offset last_offset() const { return offsets_.back(); }

 private:
  PartitionRevision revise(size_t at, const control::PartitionImage& partition);
  ClusterSeen kind_of_election(size_t at, NodeId leader) const;
  void forget_mended_losses(size_t at);

  ClusterCounts& counts_;
  std::vector<Revision> revisions_;
  std::vector<Offset> offsets_{-1};                // of the revisions
  std::vector<std::map<NodeId, int64_t>> losses_;  // by partition, until the replica is in sync again
};

}  // namespace tributary::sim
