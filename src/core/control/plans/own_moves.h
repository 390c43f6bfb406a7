// The moves of replicas that the controller plans by itself. It keeps no plan: each step looks at the image
// again.
#pragma once
#include "plans/operation.h"

namespace tributary::control {

// Moves all replicas of one broker to another, except those that are already moving away.
RecordList move_replicas(const OperationContext& context, NodeId from, NodeId to);

struct MoveStep {
  RecordList records;
  bool goes_on = false;       // moves are under way, and others may follow
  std::string obstacle = {};  // why a replica cannot move
};
// Moves replicas that had to share a rack to racks that were added later, a few at a time.
MoveStep spread_replicas(const OperationContext& context);
// Moves the replicas of a lost broker to the other brokers of its rack, a few at a time.
MoveStep heal_replicas(const OperationContext& context, const BrokerImage& lost);

}  // namespace tributary::control
