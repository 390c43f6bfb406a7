// gather_sim [--steps K], and what seeds.h says. Enough seeds that never reached a branch fail, too.
#include "sim/gather/run.h"
#include "sim/seeds.h"

int main(int argc, char** argv) {
  const tributary::sim::Arguments arguments(argc, argv);
  const auto steps = static_cast<int>(arguments.number("--steps", 600));
  tributary::sim::GatherCounts all;
  const uint64_t seeds = run_seeds(arguments, 1000, [&](uint64_t seed) {
    tributary::sim::GatherRun run(seed);
    const bool good = run.run(steps);
    all.add(run.counts());
    return good;
  });
  return seeds > 0 ? report(all, seeds) : 1;
}
