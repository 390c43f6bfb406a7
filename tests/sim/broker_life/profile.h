// What one seed plays: which faults, and how often. Drawn so that many seeds lack some of the faults
// altogether, as one may hide what another would show.
#pragma once
#include <cstdint>

#include "tributary/base/random.h"

namespace tributary::sim {

struct LifeProfile {
  explicit LifeProfile(Random& random);

  int nodes;
  bool eligible_leaders;  // KIP-966
  int64_t opening_ms;     // what it takes at most to open the logs
  int64_t registration_timeout_ms;
  int64_t shutdown_timeout_ms;

  // One in so many tenths of a second; 0: never.
  uint64_t crash, stop, twin, cut, stall, failover, overload, forgotten, feature, offline, cordon;
  uint64_t wrong_start, wiped_marker;  // one in so many starts
  uint64_t lost, late, doubled;        // one in so many messages
};

inline bool happens(Random& random, uint64_t one_in) { return one_in > 0 && random.one_in(one_in); }

}  // namespace tributary::sim
