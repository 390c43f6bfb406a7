// What can come to pass in a run of broker_life_sim.
#pragma once
#include "sim/branch_counts.h"

namespace tributary::sim {

enum class Life : size_t {
  // work
  kEvents,
  kMilliseconds,
  kQuestions,
  kStarts,
  kRunning,
  // registration
  kCleanRegistrations,
  kUncleanRegistrations,
  kRecordAfterEpoch,
  kDuplicateWaitedOut,
  kDuplicateAfterCleanStop,
  kAmended,
  kAmendedInShutdown,
  kStaleEpoch,
  kForgotten,
  kRegistrationLimit,
  kWrongCluster,
  kDoubledDirectory,
  kFeatureRefused,
  kFeatureRefusedRegistered,
  kTwins,
  kTwinSeenInImage,
  kTwinRefused,
  // heartbeats
  kNotCaughtUp,
  kFencedWhileRunning,
  kSessionsExpired,
  kFencedTwice,
  kUnfencedAgain,
  kOverloadedBeats,
  kOverloadedRegistrations,
  kNotController,
  kNoController,
  kFailovers,
  kOldControllerSilent,
  kFailoverInShutdown,
  kCordonsTold,
  kOfflineTold,
  kOfflineToldAgain,
  // shutdown
  kCleanStops,
  kStoppedAgain,
  kSlowGrants,
  kGrantsAtOnce,
  kGrantsAgain,
  kShutdownTimedOut,
  kShutdownUnregistered,
  kShutdownStale,
  kShutdownFencedBefore,
  // network and processes
  kCrashes,
  kMarkersWiped,
  kCuts,
  kStalls,
  kRequestsLost,
  kAnswersLost,
  kLostRegistrationAnswers,
  kDoubled,
  kTimeouts,
  kLateAnswers,
  kGhosts,
  kGhostRegistrations,
  // in-sync replicas
  kExpands,
  kShrinks,
  kIneligible,
  kRefusedProposals,
  kProposalsAgain,
  kCount
};

std::span<const std::string_view> branch_names(Life);
uint64_t seeds_for(Life one);
using LifeCounts = BranchCounts<Life>;

}  // namespace tributary::sim
