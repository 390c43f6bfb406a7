// broker_life_sim [--ms T] [--trace 1] [--planted NAME], and what seeds.h says. A seed that fails is run once
// more for the end of its trace. Enough seeds that never reached a branch fail, too. With a planted fault
// (planted.h) it should fail; with `all` of them it tells for each which seed finds it, and fails
// if none does.
#include <fmt/ranges.h>

#include "sim/broker_life/run.h"
#include "sim/seeds.h"

namespace {

using namespace tributary::sim;

int milliseconds_of(const Arguments& arguments) {
  return static_cast<int>(arguments.number("--ms", 180'000));
}

void show_end(uint64_t seed, const Arguments& arguments, Planted planted) {
  LifeRun again(seed, planted, LifeRun::Trace::kKept);
  again.run(milliseconds_of(arguments));
  for (const std::string& line : again.lines()) fmt::print(stderr, "{}\n", line);
  fmt::print(stderr, "{}\n", again.failure());
}

bool find(Planted fault, const Arguments& arguments) {
  const std::string_view name = kPlantedNames[static_cast<size_t>(fault)];
  const uint64_t first = arguments.number("--first", 1);
  for (uint64_t seed = first; seed < first + arguments.number("--seeds", 200); ++seed) {
    LifeRun run(seed, fault, LifeRun::Trace::kNone);
    if (run.run(milliseconds_of(arguments))) continue;
    fmt::print("found   {}: {:.140}\n", name, run.failure());
    return true;
  }
  fmt::print("MISSED  {}\n", name);
  return false;
}

int find_all(const Arguments& arguments) {
  bool found = true;
  for (size_t i = 1; i < kPlantedNames.size(); ++i) found &= find(static_cast<Planted>(i), arguments);
  return found ? 0 : 1;
}

int run_all(const Arguments& arguments, Planted planted) {
  const auto trace = arguments.number("--trace", 0) > 0 ? LifeRun::Trace::kPrinted : LifeRun::Trace::kNone;
  LifeCounts all;
  const uint64_t seeds = run_seeds(arguments, 200, [&](uint64_t seed) {
    LifeRun run(seed, planted, trace);
    const bool good = run.run(milliseconds_of(arguments));
    if (!good) show_end(seed, arguments, planted);
    all.add(run.counts());
    return good;
  });
  return seeds > 0 ? report(all, seeds) : 1;
}

}  // namespace

int main(int argc, char** argv) {
  const Arguments arguments(argc, argv);
  const std::string_view name = arguments.text("--planted");
  if (name == "all") return find_all(arguments);
  const Planted planted = name.empty() ? Planted::kNothing : planted_of(name);
  if (planted != Planted::kCount) return run_all(arguments, planted);
  fmt::print(stderr, "planted can be: all, {}\n", fmt::join(kPlantedNames, ", "));
  return 2;
}
