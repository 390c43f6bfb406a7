// What can come to pass in a run of cluster_sim.
#pragma once
#include "branch_counts.h"

namespace tributary::sim {

enum class ClusterSeen : size_t {
  kAcknowledged,
  kTruncations,
  kReplicasRemoved,
  kInSyncLeaders,
  kEligibleLeaders,
  kLeadersByLogs,
  kLeadersAfterLoss,
  kUncleanLeaders,
  kControllers,
  kVotersAdded,
  kVotersRemoved,
  kSnapshots,
  kShutdowns,
  kPowerCuts,
  kDisksLost,
  kClockJumps,
  kAllKilled,
  kRollbacks,
  kMetadataRollbacks,
  kFilesDeleted,
  kCount
};

std::span<const std::string_view> branch_names(ClusterSeen);
uint64_t seeds_for(ClusterSeen one);
using ClusterCounts = BranchCounts<ClusterSeen>;

}  // namespace tributary::sim
