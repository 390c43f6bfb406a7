// The controller of a node in controller_sim: the image of what is committed, and the QuorumController that
// is active while the node leads the quorum. Wired as in the broker (src/broker/controller/quorum_node.h).
#pragma once
#include "sim/state_machine.h"
#include "tributary/control/metadata_follower.h"
#include "tributary/control/quorum_controller.h"

namespace tributary::sim {

class ControllerRun;
class QuorumNode;

class ControllerProcess final : public StateMachine {
 public:
  ControllerProcess(ControllerRun& run, QuorumNode& node, uint64_t seed);

  control::QuorumController& controller() { return *controller_; }
  const control::ImagePtr& image() const { return follower_.image(); }

  void open(quorum::RaftNode& raft) override;
  void run(quorum::Moment now) override;
  int64_t wake_time() const override { return controller_->wake_time(); }
  uint64_t digest() const override;
  Status write_snapshot(const std::function<Status(ByteView)>& take) const override;

  Status on_snapshot(const quorum::SnapshotContent& snapshot) override;
  Status on_commit(const quorum::CommittedBatch& batch) override;
  Status on_leader(quorum::LeaderAndEpoch leader) override;

 private:
  void follow_leadership(quorum::Moment now);

  ControllerRun& run_;
  QuorumNode& node_;
  const NodeId id_;
  Random random_;
  control::MetadataFollower follower_{{}, 0};
  std::unique_ptr<control::QuorumController> controller_;
  quorum::LeaderAndEpoch leader_;
  LeaderEpoch active_epoch_{-1};
};

}  // namespace tributary::sim
