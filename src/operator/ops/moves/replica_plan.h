// Turns what the tool knows of a cluster into moves, with the planner of placement/planner.h. Does no IO.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "tributary/ops/client_names.h"
#include "tributary/ops/move_verbs.h"
#include "tributary/placement/planner.h"

namespace tributary::ops {

struct ClusterView {
  const Metadata& targets;                    // as read_targets() returns it
  std::vector<placement::Broker> brokers;     // also the stopped ones; without loads
  std::map<PartitionId, int64_t> sizes = {};  // of each partition's largest replica
  std::string why_no_sizes = {};              // a running broker has not told its sizes; empty if all have

  void set_drained(int32_t broker, bool is_drained);
};

ReplicaMove move_of(const TopicInfo& topic, const PartitionInfo& partition, std::vector<int32_t> to);

// The plans have a move for each partition that they have looked at, also if it stays as it is. If a move is
// under way to a broker that does not run, they choose another one.

struct BalancePlan {
  std::vector<ReplicaMove> moves;
  std::vector<int32_t> short_of_room;  // these brokers get less than their share
};
// Spreads the partitions of `chosen` over racks and brokers. A factor of 0 keeps their number of replicas.
Result<BalancePlan> plan_balance(const ClusterView& view, const Metadata& chosen, size_t factor,
                                 placement::Planner::Goal goal);
// Moves all replicas away from a broker. The successor, unless it is -1, gets those that it does not have.
Result<std::vector<ReplicaMove>> plan_leaving(ClusterView view, int32_t broker, int32_t successor = -1);
// Changes only the preferred leaders of a broker's partitions.
std::vector<ReplicaMove> plan_leaders(const ClusterView& view, int32_t broker);

// Returns a line for each broker, with its replicas and bytes before and after the moves. None if no replica
// changes its broker.
std::vector<std::string> describe_loads(const ClusterView& view, const std::vector<ReplicaMove>& moves);

}  // namespace tributary::ops
