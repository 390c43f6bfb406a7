// Decides whether a node may stop now: what would clients and the controllers lose? Pure.
#pragma once
#include <string>
#include <vector>

#include "cluster/survey.h"
#include "tributary/ops/stop_turn.h"

namespace tributary::ops {

struct StopCheck {
  std::vector<PartitionHealth> partitions;  // with the state that they would have
  std::vector<Voter> voters;                // the others that do not work, if the majority would be lost
  std::vector<std::string> reasons;         // empty: the node may stop
};

// Does not count on in-sync replicas whose brokers do not answer, or are not healthy themselves.
StopCheck check_stop(const Survey& survey, int32_t node);

// The same, and the node must come back: its files pass a start, and it and the others admit each other.
StopCheck check_restart(const Survey& survey, int32_t node);
// For a broker that was told to stop. If all that run were, the whole cluster stops, and nobody waits.
StopTurn decide_stop_turn(Survey survey, int32_t broker);

}  // namespace tributary::ops
