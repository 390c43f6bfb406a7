// The part of the shared context that this folder adds: this node as one of the cluster's controllers.
#pragma once
#include "cluster/cluster_context.h"

namespace tributary::broker {

class QuorumNode;

struct ControllerContext : ClusterContext {
  // Null if this node is no controller. It is also the metadata source.
  QuorumNode* quorum_node = nullptr;

  using ClusterContext::ClusterContext;
};

}  // namespace tributary::broker
