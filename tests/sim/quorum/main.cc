// quorum_sim [--ms T] [--trace 1], and what seeds.h says. Enough seeds that never reached a branch fail, too.
#include "sim/quorum/run.h"
#include "sim/seeds.h"

int main(int argc, char** argv) {
  const tributary::sim::Arguments arguments(argc, argv);
  const auto milliseconds = static_cast<int>(arguments.number("--ms", 3000));
  const auto trace = static_cast<int>(arguments.number("--trace", 0));
  tributary::sim::QuorumCounts all;
  const uint64_t seeds = run_seeds(arguments, 200, [&](uint64_t seed) {
    tributary::sim::SimWorld world(seed, trace);
    tributary::sim::QuorumProfile profile(world.random);
    if (seed % 4 == 3) profile.aim_at_voter_changes();
    if (seed % 2 == 0) profile.log_lost = 150;
    if (seed % 3 == 0) profile.backup = 100;
    tributary::sim::QuorumRun run(world, profile);
    const bool good = run.run(milliseconds);
    all.add(run.counts());
    return good;
  });
  return seeds > 0 ? report(all, seeds) : 1;
}
