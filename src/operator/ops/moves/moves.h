// Reads the moves of replicas that are under way, and finds out what each of them waits for.
#pragma once
#include <string>
#include <vector>

#include "tributary/ops/client_names.h"
#include "tributary/ops/health.h"

namespace tributary::ops {

// Returns the metadata of all topics, but with the targets of moves as the replicas. Brokers list the old and
// the new replicas of a move together: a plan that began with these would add replicas.
Result<Metadata> read_targets(Cluster& cluster);

// Returns the replicas that the partition had before its move.
std::vector<int32_t> origin_of(const PartitionInfo& partition);

struct MoveState {
  enum class Kind {
    kCopying,
    kWaiting,  // for a broker that does not run
    kStuck,    // it needs a broker that the operator has given up
  };
  Kind kind = Kind::kCopying;
  std::string reason = {};  // with the next step; empty while it copies
};
std::string_view name_of(MoveState::Kind kind);
// Takes a partition of read_targets(). Pure.
MoveState state_of_move(const std::string& topic, const PartitionInfo& partition,
                        const std::vector<RegisteredBroker>& brokers);

}  // namespace tributary::ops
