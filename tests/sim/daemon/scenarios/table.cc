#include "runs.h"
#include "scenarios/site.h"

namespace tributary::sim::daemon {
namespace {

std::map<std::string, Scenario>& all_scenarios() {
  static std::map<std::string, Scenario> all;
  return all;
}

}  // namespace

Subject::Subject(const char* subject, std::initializer_list<Scenario> scenarios) {
  for (const Scenario& one : scenarios) {
    std::string name = fmt::format("{}/{}", subject, one.name);
    std::ranges::replace(name, '_', '-');
    all_scenarios()[name] = {name, one.play};
  }
}

void play_scenario(const Scenario& scenario) {
  Site site;
  try {
    scenario.play(site);
  } catch (const std::exception& error) {
    found("unmet", "{}", error.what());
  }
  pass();
}

int run_scenarios(const std::string& wanted, uint64_t first_seed, uint64_t seeds, uint64_t jobs,
                  bool goes_on) {
  std::deque<Job> waiting;
  for (const auto& [name, scenario] : all_scenarios()) {
    if (wanted != "all" && wanted != name && !name.starts_with(wanted + "/")) continue;
    for (uint64_t seed = first_seed; seed < first_seed + seeds; ++seed)
      waiting.push_back({{seed, {}, {}, {}}, wanted == name && seeds == 1, false, &scenario});
  }
  if (waiting.empty()) {
    for (const auto& [name, scenario] : all_scenarios()) fmt::print("  {}\n", name);
    fmt::print("there is no scenario '{}'; choose one of those above, or its subject\n", wanted);
    return 2;
  }
  size_t count = 0, failed = 0;
  double cpu_seconds = 0;
  for (Runs runs; (!waiting.empty() || runs.size() > 0) && (failed == 0 || goes_on); ++count) {
    for (; !waiting.empty() && runs.size() < jobs; waiting.pop_front()) runs.start(waiting.front());
    const Ending ending = runs.wait_for_one();
    const std::string& name = ending.job.scenario->name;
    cpu_seconds += ending.cpu_seconds;
    fmt::print("{} {}: {} virtual s, {:.2f} CPU s\n", ending.finding.empty() ? "passed" : "FAILED", name,
               ending.verdict.time / kSecond, ending.cpu_seconds);
    if (ending.finding.empty()) continue;
    ++failed;
    fmt::print("  {}\n  again: daemon_sim --scenario {} --first {}\n", ending.finding, name,
               ending.job.plan.seed);
  }
  fmt::print("daemon_sim: {} runs of scenarios, {} failed, in {:.0f} CPU seconds\n", count, failed,
             cpu_seconds);
  return failed > 0 ? 1 : 0;
}

}  // namespace tributary::sim::daemon
