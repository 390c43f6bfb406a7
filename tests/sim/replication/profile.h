// What one seed plays: which faults, how often, and how large things are. Drawn so that many seeds lack some
// of the faults altogether, as one may hide what another would show.
#pragma once
#include <cstdint>

#include "tributary/base/random.h"

namespace tributary::sim {

struct Profile {
  explicit Profile(Random& random);

  bool synced;            // flush.messages=1, and the power fails; else processes die, and single machines
  bool eligible_leaders;  // KIP-966
  bool unclean;           // anyone may lead when nobody in sync can: what was acknowledged may be lost then
  bool sessions;          // the leaders keep fetch sessions
  bool foreign_leaders;   // that read on when they do not lead any more
  int nodes;
  size_t partitions;
  int min_isr;
  int64_t segment_bytes;
  int64_t max_lag_ms;
  int64_t fetch_timeout_ms;

  // One in so many milliseconds; 0: never.
  uint64_t kill, power_of_all, machine_lost, clean_stop, fenced_alive, link_cut, metadata_stall, pause,
      clock_jump, broken_disk, full_disk, no_descriptors, slow_disk, reassignment, deletion;
  uint64_t move_leader;
  // One in so many messages; 0: never.
  uint64_t lost, late, slow_controller;
};

inline bool happens(Random& random, uint64_t one_in) { return one_in > 0 && random.one_in(one_in); }

}  // namespace tributary::sim
