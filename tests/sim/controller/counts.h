// What can come to pass in a run of controller_sim.
#pragma once
#include "sim/branch_counts.h"

namespace tributary::sim {

enum class ControllerSeen : size_t {
  kRequests,
  kSuccesses,
  kRefusals,
  kActivations,
  kSnapshots,
  kRegistrations,
  kCleanRegistrations,
  kDuplicateRegistrations,
  kStaleBrokerEpochs,
  kControlledShutdowns,
  kBrokersKilled,
  kBrokersPaused,
  kDisksLost,
  kDirectoriesLost,
  kBrokersFoundDead,
  kBrokersReplaced,
  kDirectoriesAssigned,
  kProducerIds,
  kIsrChanges,
  kIsrChangesRefused,
  kLeaders,
  kUncleanLeaders,
  kTopicsCreated,
  kTopicsDeleted,
  kPartitionsAdded,
  kReassignments,
  kReassignmentsCancelled,
  kElections,
  kConfigChanges,
  kBrokersUnregistered,
  kNodeIds,
  kCount
};

std::span<const std::string_view> branch_names(ControllerSeen);
uint64_t seeds_for(ControllerSeen one);
using ControllerCounts = BranchCounts<ControllerSeen>;

}  // namespace tributary::sim
