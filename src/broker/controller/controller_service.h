// This node as one of the cluster's controllers, and the search for its cluster at the first start. Main
// thread.
#pragma once
#include "cluster/cluster_service.h"
#include "controller/founding_host.h"
#include "health/node_checks.h"

namespace tributary::broker {

class QuorumNode;

class ControllerService {
 public:
  // `on_waiting`: see BrokerOptions.
  ControllerService(ClusterService& cluster, NodeChecks& checks, std::function<void()> on_waiting)
      : node(cluster.node), health(checks), founding(std::move(on_waiting)) {}

  // Asks the other nodes who this one is. Called on the first start, before the listeners are open.
  Result<NodeIdentity> find_cluster(const NodeStart& start, const std::string& metadata_path,
                                    const NodeIdentity& configured);
  // The source of the metadata on a controller. It owns `quorum_node`.
  Result<std::unique_ptr<MetadataSource>> make_voter(const NodeStart& start);
  // Returns when the other controllers have elected a new leader, or after the time limit.
  void hand_over();

  Node& node;
  NodeChecks& health;
  FoundingHost founding;
  QuorumNode* quorum_node = nullptr;  // null if this node is no controller
};

}  // namespace tributary::broker
