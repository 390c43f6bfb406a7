// The controllers, as far as replication sees them: registrations, fencing, leaders, in-sync and eligible
// leader replicas, reassignments, and the metadata log that tells the nodes. It is never wrong; what it
// decides may come late. By the order of Kafka's ReplicationControlManager and PartitionChangeBuilder.
#pragma once
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "sim/replication/counts.h"
#include "tributary/base/random.h"
#include "tributary/replica/in_sync_replicas.h"

namespace tributary::sim {

struct PartitionRevision {
  NodeId leader = kNoNode;
  replica::PartitionRegistration state;
  std::vector<NodeId> adding, removing;
  std::vector<NodeId> eligible;      // to lead when nobody is in sync (KIP-966)
  NodeId last_leader = kNoNode;      // before the in-sync replicas became none
  std::vector<LeaderEpoch> unclean;  // of the unclean elections

  bool is_replica(NodeId id) const;
  // The last unclean election that the leader of `epoch` knows of; kNoLeaderEpoch if there is none.
  LeaderEpoch unclean_before(LeaderEpoch epoch) const;
  bool is_moving() const { return !adding.empty() || !removing.empty(); }
};

struct Revision {
  std::vector<PartitionRevision> partitions;
  std::map<NodeId, int64_t> active;  // epochs of brokers that are neither gone nor fenced
};

struct ControllerOptions {
  int nodes = 3;
  size_t partitions = 1;
  size_t min_isr = 2;
  bool eligible_leaders = false;  // eligible.leader.replicas.version=1
  bool unclean = false;           // unclean.leader.election.enable
};

class SimController {
 public:
  SimController(ControllerOptions options, ReplicationCounts& counts);

  const std::vector<Revision>& log() const { return log_; }
  const Revision& now() const { return now_; }
  // Fenced; its epoch. `clean`: the process before it was shut down in order.
  int64_t register_broker(NodeId id, bool clean);
  void fence(NodeId id);
  void unfence(NodeId id, int64_t epoch);
  // Another of those in sync, if there is one.
  void move_leader(size_t partition, Random& random);
  void reassign(size_t partition, Random& random);
  void cancel_reassignment(size_t partition);
  std::pair<wire::ErrorCode, replica::PartitionRegistration> alter_partition(
      NodeId from, int64_t epoch, size_t partition, const replica::IsrProposal& proposal);

 private:
  // What a partition should become.
  struct Target {
    std::vector<NodeId> replicas, isr, adding, removing;
    NodeId unclean_shutdown = kNoNode;
    NodeId preferred = kNoNode;
  };
  static Target target_of(const PartitionRevision& partition);
  static void complete(Target& target);
  std::vector<NodeId> eligible_after(const PartitionRevision& before, const Target& target) const;
  NodeId choose(PartitionRevision& next, const PartitionRevision& before, NodeId preferred);
  NodeId choose_without_isr(PartitionRevision& next);
  bool change(PartitionRevision& partition, Target target);
  void note_election(const PartitionRevision& before, const PartitionRevision& after);
  bool is_active(NodeId id) const { return now_.active.contains(id); }
  std::optional<std::vector<NodeId>> checked_isr(const PartitionRevision& partition,
                                                 const replica::IsrProposal& proposal,
                                                 wire::ErrorCode& error) const;
  void commit() { log_.push_back(now_); }

  const ControllerOptions options_;
  ReplicationCounts& counts_;
  Revision now_;
  std::map<NodeId, int64_t> registered_;
  std::vector<Revision> log_;
};

}  // namespace tributary::sim
