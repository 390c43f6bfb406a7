// Watches over this node's voter: keeps a copy of its disk from acting in its name, and reports a short log,
// a slow disk, and why there is no leader. Control thread.
#pragma once
#include "cluster/quorum_health.h"
#include "controller/seed_survey.h"
#include "tributary/quorum/raft_node.h"

namespace tributary::broker {

class VoterWatch {
 public:
  // `self` and `health` outlive the object. `on_checked` gets the outcome of the check in may_act().
  VoterWatch(const net::Peers& controllers, const quorum::RaftOptions& self, QuorumHealth& health,
             std::function<void(Status)> on_checked);

  // If the log lists this voter at another address, the node has moved or is a copy. Returns false until that
  // address has been asked. It is an error if the voter still runs there.
  bool may_act(const quorum::RaftNode& raft);
  // To be called regularly.
  void look(const quorum::RaftNode& raft, int64_t now_ms);
  void close();

 private:
  Status check_original(const std::vector<PeerAnswer>& answers) const;
  void look_for_leader(const quorum::RaftNode& raft, const quorum::VoterStatus& status, int64_t now_ms);
  void report(const MajorityVerdict& verdict);

  const quorum::RaftOptions& self_;
  QuorumHealth& health_;
  const std::function<void(Status)> on_checked_;
  SeedSurvey original_;
  std::optional<Endpoint> left_address_;  // this voter does not run there any more
  SeedSurvey peers_;
  std::optional<int64_t> surveyed_ms_;  // or when the leader was lost; null while there is one
};

}  // namespace tributary::broker
