// group_sim [--steps K] [--trace 1], and what seeds.h says.
#include "sim/group/run.h"
#include "sim/seeds.h"

int main(int argc, char** argv) {
  const tributary::sim::Arguments arguments(argc, argv);
  const auto steps = static_cast<int>(arguments.number("--steps", 400));
  const bool trace = arguments.number("--trace", 0) != 0;
  uint64_t crashes = 0;
  const uint64_t seeds = run_seeds(arguments, 1000, [&](uint64_t seed) {
    tributary::sim::GroupRun run(seed, trace);
    const bool good = run.run(steps);
    crashes += run.crashes();
    return good;
  });
  if (seeds > 0)
    fmt::print("{} seeds, {} crashes, every client served, nothing taken back\n", seeds, crashes);
  return seeds > 0 ? 0 : 1;
}
