// Brings the ISRs that the leaders on a node propose to the controller, as src/broker/cluster/isr_proposals.h
// does.
#pragma once
#include "cluster_line.h"
#include "replication_node.h"

namespace tributary::sim {

class ClusterProposals {
 public:
  ClusterProposals(ControllerRun& run, QuorumNode& voter, ReplicationRun::Node& node)
      : run_(run), node_(node), line_(run, voter, run.setup().late > 0 ? 3 : 0) {}

  void add(size_t partition, const replica::IsrProposal& proposal) { waiting_[partition] = proposal; }
  void send(const control::Image& image);  // if there is something, and the line is free
  void close();

 private:
  void take(const wire::AlterPartitionResponse* response);
  void answer(size_t partition, const replica::IsrProposal& asked,
              const wire::AlterPartitionResponse::PartitionData& result);

  ControllerRun& run_;
  ReplicationRun::Node& node_;
  ClusterLine line_;
  std::map<size_t, replica::IsrProposal> waiting_, sent_;
};

}  // namespace tributary::sim
