#include "cluster_replicas.h"

#include "cluster_run.h"

namespace tributary::sim {

const std::vector<Revision>& ClusterReplicas::revisions() const { return cluster_.metadata().revisions(); }

size_t ClusterReplicas::newest_known_to(NodeId id) const {
  return cluster_.metadata().revision_at(cluster_.machine(id).image().offset());
}

int64_t ClusterReplicas::epoch_of_new_process(NodeId id, bool) { return cluster_.machine(id).epoch(); }

void ClusterReplicas::on_metadata(Node& node) {
  cluster_.machine(node.self()).note_applied(cluster_.metadata().offset_of(node.revision()));
}

void ClusterReplicas::propose(Node& node, size_t partition, const replica::IsrProposal& proposal) {
  cluster_.machine(node.self()).proposals().add(partition, proposal);
  cluster_.disturb_proposal(node.self(), proposal);
}

void ClusterReplicas::play_faults() {
  if (happens(random_, profile_.deletion)) delete_records();
  if (profile_.synced && happens(random_, profile_.kill)) cut_power_within_a_call(any_node());
  play_local_faults();
}

void ClusterReplicas::end_faults() {
  for (auto& node : nodes_) node->heal();
}

void ClusterReplicas::on_crash(Node& node, bool power) {
  cluster_.machine(node.self()).end(power ? QuorumNode::End::kPower : QuorumNode::End::kKilled);
}

bool ClusterReplicas::is_cut(NodeId from, NodeId to) { return cluster_.is_cut(from, to); }

}  // namespace tributary::sim
