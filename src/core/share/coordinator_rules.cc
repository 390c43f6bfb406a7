#include "coordinator_rules.h"

#include <fmt/format.h>

#include <algorithm>

#include "tributary/share/coordinator_state.h"

namespace tributary::share {
namespace {

bool has_leader_epoch(Verb verb) { return verb == Verb::kRead || verb == Verb::kWrite; }
bool has_state_epoch(Verb verb) { return verb == Verb::kInitialize || verb == Verb::kWrite; }

// Returns an empty text if there is none.
std::string_view fault_of_command(const Command& command, bool is_known) {
  const auto& [verb, key, state] = command;
  if (key.group.empty() || key.group.size() > INT16_MAX) return "The group id is empty or too long.";
  if (key.partition < 0) return "The partition is negative.";
  if (has_leader_epoch(verb) && state.leader_epoch < 0) return "The leader epoch is negative.";
  if (has_state_epoch(verb) && state.state_epoch < 0) return "The state epoch is negative.";
  if (has_leader_epoch(verb) && !is_known) return "The group has not initialized this share partition.";
  if (verb == Verb::kWrite && !std::ranges::all_of(state.batches, is_possible))
    return "A state batch has no offsets, or an unknown delivery state.";
  return {};
}

}  // namespace

std::optional<Outcome> refusal_of(const Command& command, const State* known, bool partition_exists) {
  using enum wire::ErrorCode;
  const State& asked = command.state;
  if (const std::string_view fault = fault_of_command(command, known != nullptr); !fault.empty())
    return Outcome{kInvalidRequest, std::string(fault)};
  if (known != nullptr && has_leader_epoch(command.verb) && asked.leader_epoch < known->leader_epoch) {
    return Outcome{kFencedLeaderEpoch, fmt::format("Leader epoch {} is older than the stored one, {}.",
                                                   asked.leader_epoch, known->leader_epoch)};
  }
  if (known != nullptr && has_state_epoch(command.verb) && asked.state_epoch < known->state_epoch) {
    return Outcome{kFencedStateEpoch, fmt::format("State epoch {} is older than the stored one, {}.",
                                                  asked.state_epoch, known->state_epoch)};
  }
  if (!partition_exists)
    return Outcome{kUnknownTopicOrPartition, "The share coordinator knows no such topic or partition."};
  return std::nullopt;
}

}  // namespace tributary::share
