// The ReplicationRun within a ClusterRun: its metadata comes from real controllers, and its nodes are parts
// of machines.
#pragma once
#include "replication_run.h"

namespace tributary::sim {

class ClusterRun;

class ClusterReplicas final : public ReplicationRun {
 public:
  ClusterReplicas(ClusterRun& cluster, SimWorld& world, const Profile& profile)
      : ReplicationRun(world, profile), cluster_(cluster) {}

  using ReplicationRun::check_in_sync;
  void end_faults();

 private:
  const std::vector<Revision>& revisions() const override;
  size_t newest_known_to(NodeId id) const override;
  int64_t epoch_of_new_process(NodeId id, bool clean) override;
  void on_metadata(Node& node) override;
  void propose(Node& node, size_t partition, const replica::IsrProposal& proposal) override;
  void play_faults() override;
  void on_crash(Node& node, bool power) override;
  void on_failed_start(Node& node) override { on_crash(node, false); }
  bool is_cut(NodeId from, NodeId to) override;

  ClusterRun& cluster_;
};

}  // namespace tributary::sim
