#include "sim/broker_life/profile.h"

namespace tributary::sim {

namespace {

// About one in `usual`; in some seeds never.
uint64_t odds(Random& random, uint64_t usual, uint64_t never = 4) {
  return random.one_in(never) ? 0 : usual / 2 + random.below(usual);
}

}  // namespace

LifeProfile::LifeProfile(Random& random)
    : nodes(3 + static_cast<int>(random.below(3))),
      eligible_leaders(!random.one_in(4)),
      opening_ms(1 + static_cast<int64_t>(random.below(random.one_in(3) ? 8'000 : 1'500))),
      registration_timeout_ms(random.one_in(3) ? 15'000 : 60'000),
      shutdown_timeout_ms(random.one_in(2) ? 6'000 : 300'000),
      crash(odds(random, 300)),
      stop(odds(random, 250)),
      twin(odds(random, 1'000, 2)),
      cut(odds(random, 400)),
      stall(odds(random, 400)),
      failover(odds(random, 500, 3)),
      overload(odds(random, 500, 3)),
      forgotten(odds(random, 700, 2)),
      feature(odds(random, 1'000, 2)),
      offline(odds(random, 800)),
      cordon(odds(random, 400)),
      wrong_start(odds(random, 20, 2)),
      wiped_marker(odds(random, 6)),
      lost(odds(random, 30)),
      late(odds(random, 20)),
      doubled(odds(random, 20)) {}

}  // namespace tributary::sim
