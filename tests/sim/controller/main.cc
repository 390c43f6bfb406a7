// controller_sim [--ms T] [--trace 1], and what seeds.h says. Enough seeds that never reached a branch fail,
// too.
#include "sim/controller/run.h"
#include "sim/seeds.h"

int main(int argc, char** argv) {
  const tributary::sim::Arguments arguments(argc, argv);
  const auto milliseconds = static_cast<int>(arguments.number("--ms", 6000));
  const auto trace = static_cast<int>(arguments.number("--trace", 0));
  tributary::sim::ControllerCounts all;
  const uint64_t seeds = run_seeds(arguments, 100, [&](uint64_t seed) {
    tributary::sim::SimWorld world(seed, trace);
    tributary::sim::ControllerRun run(world, tributary::sim::ControllerProfile(world.random));
    const bool good = run.run(milliseconds);
    all.add(run.counts());
    return good;
  });
  return seeds > 0 ? report(all, seeds) : 1;
}
