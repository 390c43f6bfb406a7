#include "sim/controller/profile.h"

namespace tributary::sim {
namespace {

uint64_t rate(Random& random, uint64_t usual) {
  return random.one_in(4) ? 0 : usual / 2 + random.below(usual);
}

// Elections and power cuts are as in quorum_sim, but seldom enough for the controllers to work between them.
QuorumProfile quorum_profile(Random& random) {
  QuorumProfile profile(random);
  if (random.one_in(10)) profile.founders = 1;
  if (random.one_in(2)) profile.others = 0;
  profile.segment_bytes = 20'000 + static_cast<int64_t>(random.below(100'000));
  profile.snapshot_every = 20 + static_cast<Offset>(random.below(400));
  profile.max_fetch_bytes = 2000 + static_cast<int32_t>(random.below(20'000));
  for (uint64_t* fault : {&profile.kill, &profile.power_cut, &profile.power_of_all, &profile.cut_within_call,
                          &profile.link_cut, &profile.pause, &profile.full_disk, &profile.broken_disk,
                          &profile.resign, &profile.voter_change, &profile.move, &profile.disk_lost})
    *fault *= 3;
  return profile;
}

}  // namespace

ControllerProfile::ControllerProfile(Random& random)
    : quorum(quorum_profile(random)),
      brokers(3 + random.below(4)),
      racks(1 + random.below(3)),
      session_ms(random.one_in(2) ? 300 : 1200),
      moves_leaders_back(random.one_in(2)),
      replace_after_ms(random.one_in(2) ? 0 : 500),
      metadata_lag(1 + random.below(random.one_in(4) ? 100 : 10)),
      request(random.one_in(4) ? 300 : 5 + random.below(20)),
      isr_change(10 + random.below(40)),
      kill(rate(random, 2000)),
      pause(rate(random, 3000)),
      shut_down(rate(random, 3000)),
      lose_disk(rate(random, 8000)),
      lose_directory(rate(random, 5000)),
      lost(rate(random, 50)),
      late(rate(random, 30)),
      repeated(rate(random, 30)),
      wrong_node(rate(random, 20)) {}

}  // namespace tributary::sim
