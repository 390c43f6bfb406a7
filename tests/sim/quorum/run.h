// A metadata quorum: three or five voters and some observers, on disks that lose what was not synced, under
// clocks that differ, over a network that loses, delays, reorders and repeats messages and breaks in one
// direction. Voters come and go, and snapshots are written all the time. All in one thread, from one seed.
//
// After every event it is checked that an epoch has one leader, that nobody votes twice in an epoch, that
// what was committed is the same on every node and that each new leader has it, that no high watermark falls;
// at each start, that the disk has what messages said; at the end, all faults healed, that all nodes become
// alike and commit again.
#pragma once
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sim/quorum/counts.h"
#include "sim/quorum/node.h"
#include "sim/quorum/profile.h"
#include "sim/sim_world.h"

namespace tributary::sim {

class QuorumRun : public SimPart {
 public:
  QuorumRun(SimWorld& world, const QuorumProfile& profile);

  bool run(int milliseconds);
  const QuorumCounts& counts() const { return counts_; }

  void live() override;
  void check() override {}  // each node is checked after its own calls

  // For the nodes.
  const QuorumProfile& profile() const { return profile_; }
  int64_t now() const { return world_.now; }
  bool has_failed() const { return world_.failed; }
  void after(int64_t delay, SimWorld::Event event) { world_.after(delay, std::move(event)); }
  void seen(QuorumSeen what) { counts_.hit(what); }
  void fail(const std::string& why) { world_.fail(why); }
  void trace(const std::string& what) const { world_.trace(what); }
  std::vector<quorum::Voter> founders_for(const QuorumNode& node) const;
  std::vector<Endpoint> bootstrap_for(const QuorumNode& node) const;
  void send(QuorumNode& from, uint64_t id, const Endpoint& to, const quorum::Frame& request);
  int64_t latency();
  void cut(NodeId from, NodeId to, int64_t milliseconds) { cut_until_[{from, to}] = now() + milliseconds; }
  bool is_cut(NodeId from, NodeId to) const;
  bool is_lost(const QuorumNode& from, const QuorumNode& to);
  void end(QuorumNode& node, QuorumNode::End how);
  void restart(QuorumNode& node);
  void before_start(QuorumNode& node);
  // Restores the node's backup, unless another voter has lost data.
  void roll_back(QuorumNode& node);
  // The manual does not allow to restore a copy from before a change of the voters.
  void forget_backups();
  virtual std::unique_ptr<StateMachine> make_state(QuorumNode& node);

  // What the nodes do, to be held against what they did before: checks.cc.
  void note_vote(LeaderEpoch epoch, const QuorumNode& voter, NodeId candidate);
  void note_leader(QuorumNode& node);
  void note_committed(QuorumNode& node, const quorum::OffsetAndEpoch& end, uint64_t digest);
  void inspect(QuorumNode& node, const quorum::Frame& request, const quorum::RaftNode::Response& response);

 protected:
  QuorumNode& any_node() { return *nodes_[random_.below(nodes_.size())]; }
  QuorumNode* any_leader();
  bool happens(uint64_t one_in) { return one_in > 0 && random_.one_in(one_in); }
  virtual void produce();  // is called often until the faults end
  virtual bool is_healed();
  virtual void describe();  // why it does not heal
  // All nodes are up and have applied the whole log of the leader, which is returned; else null.
  QuorumNode* leader_of_equals();

  SimWorld& world_;
  Random& random_;

 private:
  struct Leader {
    NodeId id;
    uint64_t incarnation;
  };
  struct Committed {
    uint64_t digest;
    LeaderEpoch epoch;
  };

  QuorumNode* find(const Endpoint& at);
  void deliver(QuorumNode& from, uint64_t incarnation, uint64_t id, QuorumNode& to,
               const quorum::Frame& request);

  // faults.cc
  void play_faults();
  void lose_files();
  bool somebody_lacks_records() const;
  void cut_link();
  void split(const std::vector<NodeId>& side);
  void disturb_new_leader(const QuorumNode& leader);
  void change_voters();
  void send_change(QuorumNode& leader, const quorum::Frame& request, bool removes, NodeId id);
  void send_lonely_change(QuorumNode& leader, const quorum::Frame& request, bool removes, NodeId id);
  bool may_lose_disk(const QuorumNode& node) const;
  std::optional<quorum::Voter> lost_voter(const std::vector<quorum::Voter>& voters) const;

  void heal();

  const QuorumProfile profile_;
  QuorumCounts counts_;
  int64_t disk_lost_at_ = 0, loss_seen_at_ = 0;  // seen by the operator
  std::vector<std::unique_ptr<QuorumNode>> nodes_;
  std::map<std::pair<NodeId, NodeId>, int64_t> cut_until_;

  std::map<LeaderEpoch, Leader> leaders_;
  std::map<std::pair<LeaderEpoch, Uuid>, NodeId> votes_;  // by epoch and directory
  std::map<Offset, Committed> committed_;                 // by the end offset of each batch
  Offset healed_at_ = 0;  // the end of the record that is to come to all nodes
};

}  // namespace tributary::sim
