// A cluster of three to five whole nodes: the quorum and the controllers of controller_sim, whose brokers
// have the replicas and logs of replication_sim. Clients write, and an operator moves leaders, replicas and
// voters. All in one thread, from one seed.
//
// What a QuorumRun, a ControllerRun and a ReplicationRun check is checked here, at each step and at the end.
#pragma once
#include "cluster_machine.h"
#include "cluster_metadata.h"
#include "cluster_profile.h"
#include "cluster_replicas.h"

namespace tributary::sim {

class ClusterRun final : public ControllerRun {
 public:
  ClusterRun(SimWorld& world, const ClusterProfile& profile);

  bool play(int milliseconds);
  ClusterCounts all_counts() const;
  void live() override;
  void check() override;
  void before_start(QuorumNode& node) override;

  // For its parts.
  ClusterMachine& machine(NodeId id) { return static_cast<ClusterMachine&>(broker_of(id)); }
  ClusterMetadata& metadata() { return metadata_; }
  const ClusterReplicas& replicas() const { return replicas_; }
  void hit(ClusterSeen what) { events_.hit(what); }
  void read_commits();
  void disturb_proposal(NodeId leader, const replica::IsrProposal& proposal);

 private:
  size_t partitions() const { return replicas_.profile().partitions; }
  void produce() override;
  void kill_all();
  void look_after(size_t partition);
  void create_topic_of(size_t partition);
  bool is_healed() override;
  void describe() override;

  const uint64_t kill_all_, damage_;
  ClusterCounts events_;
  ClusterMetadata metadata_;
  ClusterReplicas replicas_;
  int64_t healing_ms_ = 0;
};

}  // namespace tributary::sim
