// A whole node of a ClusterRun: a node of the quorum and a node with replicas in one process, and the real
// control::BrokerLifecycle between them. Both pause, end and lose their disks together. The replicas are
// opened when the process finds its registration in the metadata.
#pragma once
#include "cluster_disk.h"
#include "cluster_proposals.h"
#include "tributary/control/broker_lifecycle.h"

namespace tributary::sim {

class ClusterRun;

class ClusterMachine final : public ControlledBroker {
 public:
  ClusterMachine(ClusterRun& run, QuorumNode& voter, ReplicationRun::Node& replicas);

  void live() override;
  void play_faults() override;
  // What has happened to the node of the quorum happens to the broker.
  void follow_voter();
  void end(QuorumNode::End how);
  void damage_disk();  // before the process starts
  ClusterProposals& proposals() { return proposals_; }
  void note_applied(Offset offset) { life_->set_applied(offset, now_ms()); }
  // What its node of the quorum knows to be committed.
  const control::Image& image() const { return *ControllerRun::controller_of(voter_).image(); }

  NodeId id() const override { return voter_.id(); }
  int64_t epoch() const override { return life_->epoch(); }
  bool is_up() const override { return life_.has_value(); }
  bool is_paused() const override { return voter_.is_paused(); }
  bool serves() const override;
  bool has_applied(Offset offset) const override { return life_->applied() >= offset; }

 private:
  int64_t now_ms() const { return voter_.moment().monotonic_ms; }
  void start_broker();
  void stop_broker();
  void lose_disk();
  void note_loss();
  void open_replicas();
  void report_logs();
  void finish_shutdown();
  void keep_registered();
  template <typename Response>
  void take(const Response* response);
  void assign_directories();

  ClusterRun& run_;
  QuorumNode& voter_;
  ReplicationRun::Node& replicas_;
  const std::string rack_;
  Uuid directory_;
  int64_t clean_epoch_ = -1;  // what a clean shutdown left on the disk
  std::optional<control::BrokerLifecycle> life_;
  std::vector<control::LogEnd> reported_;
  ClusterDisk disk_;
  ClusterLine life_line_, directory_line_;
  ClusterProposals proposals_;
};

}  // namespace tributary::sim
