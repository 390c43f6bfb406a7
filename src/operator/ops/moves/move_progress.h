// Measures how far moves of replicas are, and waits for their end.
#pragma once
#include <vector>

#include "moves/moves.h"
#include "moves/replica_plan.h"
#include "tributary/ops/session.h"
#include "tributary/ops/topics.h"

namespace tributary::ops {

struct MoveProgress {
  PartitionId id;
  PartitionInfo partition;  // as read_targets() returns it
  MoveState state = {};
  // Of all new replicas together. A broker that does not answer counts as empty.
  int64_t copied_bytes = 0, total_bytes = 0;
};

// Returns the partitions of `targets` that move.
std::vector<MoveProgress> moves_under_way(const Metadata& targets);
// Fills in states and sizes.
Status measure_moves(Cluster& cluster, const Metadata& targets, std::vector<MoveProgress>& moves);

}  // namespace tributary::ops
