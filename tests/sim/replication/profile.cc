#include "sim/replication/profile.h"

namespace tributary::sim {

namespace {

// About one in `usual`; in some seeds never.
uint64_t odds(Random& random, uint64_t usual, uint64_t never = 4) {
  return random.one_in(never) ? 0 : usual / 2 + random.below(usual);
}

}  // namespace

Profile::Profile(Random& random)
    : synced(random.one_in(2)),
      eligible_leaders(random.one_in(2)),
      unclean(random.one_in(8)),
      sessions(!random.one_in(4)),
      foreign_leaders(random.one_in(2)),
      nodes(random.one_in(3) ? 3 : 4 + static_cast<int>(random.below(2))),
      partitions(1 + random.below(2)),
      min_isr(random.one_in(5) ? 1 : 2),
      segment_bytes(400 + static_cast<int64_t>(random.below(1200))),
      max_lag_ms(60 + static_cast<int64_t>(random.below(120))),
      fetch_timeout_ms(60 + static_cast<int64_t>(random.below(240))),
      kill(odds(random, 300, 8)),
      power_of_all(odds(random, 1500)),
      machine_lost(odds(random, 300)),
      clean_stop(odds(random, 700)),
      fenced_alive(odds(random, 400)),
      link_cut(odds(random, 300)),
      metadata_stall(odds(random, 400)),
      pause(odds(random, 500)),
      clock_jump(odds(random, 600)),
      broken_disk(odds(random, 800, 3)),
      full_disk(odds(random, 700, 3)),
      no_descriptors(odds(random, 1500, 3)),
      slow_disk(odds(random, 500)),
      reassignment(nodes > 3 ? odds(random, 200) : 0),
      deletion(unclean ? 0 : odds(random, 150)),
      move_leader(odds(random, 90, 8)),
      lost(odds(random, 60)),
      late(odds(random, 40)),
      slow_controller(odds(random, 6)) {}

}  // namespace tributary::sim
