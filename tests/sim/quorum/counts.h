// What can come to pass in a run of quorum_sim.
#pragma once
#include "sim/branch_counts.h"

namespace tributary::sim {

enum class QuorumSeen : size_t {
  kMilliseconds,
  kMessages,
  kAppends,
  kCommits,
  kLeaders,
  kSoleLeaders,
  kPreVotesRefused,
  kVotesGranted,
  kVotesRefused,
  kEpochsEnded,
  kTruncations,
  kDivergingAnswers,
  kParkedAnswers,
  kSnapshotsWritten,
  kSnapshotChunks,
  kSnapshotsAdopted,
  kVotersAdded,
  kVotersRemoved,
  kRemovalsRefused,
  kVotersMoved,
  kVoterChangesUndone,
  kLeadersRemoved,
  kDisksLost,
  kLogsLost,
  kBackupsRestored,
  kResignations,
  kMessagesLost,
  kMessagesRepeated,
  kLinksCut,
  kKills,
  kPowerCuts,
  kCutsWithinCalls,
  kPauses,
  kFullDisks,
  kBrokenDisks,
  kCount
};

std::span<const std::string_view> branch_names(QuorumSeen);
uint64_t seeds_for(QuorumSeen one);
using QuorumCounts = BranchCounts<QuorumSeen>;

}  // namespace tributary::sim
