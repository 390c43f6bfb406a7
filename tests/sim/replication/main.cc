// replication_sim [--ms T] [--trace 1|2], and what seeds.h says. Enough seeds that never reached a branch
// fail, too.
#include "sim/replication/run.h"
#include "sim/seeds.h"

int main(int argc, char** argv) {
  const tributary::sim::Arguments arguments(argc, argv);
  const auto milliseconds = static_cast<int>(arguments.number("--ms", 3000));
  const auto trace = static_cast<int>(arguments.number("--trace", 0));
  tributary::sim::ReplicationCounts all;
  const uint64_t seeds = run_seeds(arguments, 200, [&](uint64_t seed) {
    tributary::sim::SimWorld world(seed, trace);
    tributary::sim::ReplicationRun run(world, tributary::sim::Profile(world.random));
    const bool good = run.run(milliseconds);
    all.add(run.counts());
    return good;
  });
  return seeds > 0 ? report(all, seeds) : 1;
}
