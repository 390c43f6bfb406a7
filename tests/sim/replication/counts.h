// What can come to pass in a run of replication_sim.
#pragma once
#include "sim/branch_counts.h"

namespace tributary::sim {

enum class Seen : size_t {
  // work
  kEvents,
  kMilliseconds,
  kAppends,
  kAcknowledged,
  kRefused,
  kUnderMinIsr,
  kZombieAppends,
  kSyncs,
  kSegmentsRolled,
  kRecordsDeleted,
  kSegmentsDeleted,
  // controller
  kElections,
  kEligibleElections,
  kLastLeaderElections,
  kUncleanElections,
  kUncleanShutdowns,
  kEpochsOfSameLeader,
  kReassignmentsBegun,
  kReassignmentsDone,
  kReassignmentsCancelled,
  kReplicasAdded,
  kReplicasRemoved,
  // in-sync replicas
  kShrinks,
  kExpands,
  kRefusedProposals,
  kOvertakenAnswers,
  // fetches
  kTruncations,
  kCutRecords,
  kStartedAnew,
  kOutOfRange,
  kFencedEpochs,
  kUnknownEpochs,
  kEndedProcesses,
  kNewerBatches,
  kColdReadsCut,
  kFetchTimeouts,
  kLateRequests,
  kLateAnswers,
  kIncrementalFetches,
  kPartitionsAtRest,
  kSessionsLost,
  kSessionsEvicted,
  // faults
  kMessagesLost,
  kLinksCut,
  kKills,
  kPowerCuts,
  kCutsWithinCalls,
  kMachinesLost,
  kCleanStops,
  kTornTails,
  kBrokenDisks,
  kFailedSyncs,
  kSlowDisks,
  kFullDisks,
  kNoDescriptors,
  kRefusedWrites,
  kFailedOpenings,
  kFailedCuts,
  kPauses,
  kFencedAlive,
  kClockJumps,
  kMetadataStalls,
  kSyncsAcrossCuts,
  kSyncsOfGoneLogs,
  kCount
};

std::span<const std::string_view> branch_names(Seen);
uint64_t seeds_for(Seen one);
using ReplicationCounts = BranchCounts<Seen>;

}  // namespace tributary::sim
