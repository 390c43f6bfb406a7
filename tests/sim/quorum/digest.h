// The state of a node in quorum_sim: all that was committed, as one number.
#pragma once
#include "sim/state_machine.h"

namespace tributary::sim {

class QuorumDigest final : public StateMachine {
 public:
  uint64_t digest() const override { return digest_; }
  Status write_snapshot(const std::function<Status(ByteView)>& take) const override;
  Status on_snapshot(const quorum::SnapshotContent& snapshot) override;
  Status on_commit(const quorum::CommittedBatch& batch) override;
  Status on_leader(quorum::LeaderAndEpoch) override { return {}; }

 private:
  uint64_t digest_ = 0;
};

}  // namespace tributary::sim
