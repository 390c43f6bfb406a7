// Faults put into the simulator's own side, to show that its checks see them: what stands around the state
// machine goes wrong, what passes through it is changed on the way, or the controllers break a rule.
#pragma once
#include <array>
#include <cstddef>
#include <string_view>

namespace tributary::sim {

enum class Planted : size_t {
  kNothing,
  // of the caller
  kLateAnswersTaken,
  kTimeoutsNotTold,
  kDishonestMarker,
  kAppliedNotTold,
  // of the machine
  kTwoQuestions,
  kAsksUnready,
  kRunsTooEarly,
  kKeepsStaleEpoch,
  kTakesAnotherEpoch,
  kEndsWhereItMayWait,
  kGoesOnWhereItMustEnd,
  kStaysTooLong,
  kSpins,
  kSleeps,
  kForgetsOffline,
  kCordonsUnasked,
  // of the controllers
  kUnfencesBehind,
  kFencedLeads,
  kCount
};

inline constexpr std::array kPlantedNames = std::to_array<std::string_view>({
    "nothing",
    "late_answers_taken",
    "timeouts_not_told",
    "dishonest_marker",
    "applied_not_told",
    "two_questions",
    "asks_unready",
    "runs_too_early",
    "keeps_stale_epoch",
    "takes_another_epoch",
    "ends_where_it_may_wait",
    "goes_on_where_it_must_end",
    "stays_too_long",
    "spins",
    "sleeps",
    "forgets_offline",
    "cordons_unasked",
    "unfences_behind",
    "fenced_leads",
});
static_assert(kPlantedNames.size() == static_cast<size_t>(Planted::kCount));

inline Planted planted_of(std::string_view name) {
  for (size_t i = 0; i < kPlantedNames.size(); ++i) {
    if (kPlantedNames[i] == name) return static_cast<Planted>(i);
  }
  return Planted::kCount;
}

}  // namespace tributary::sim
