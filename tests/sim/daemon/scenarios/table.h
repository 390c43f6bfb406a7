// Scenarios: stories with fixed steps, and with the exact answers that the manual promises. The seed only
// chooses the order of threads and the delays.
#pragma once
#include <cstdint>
#include <initializer_list>
#include <string>

namespace tributary::sim::daemon {

class Site;

struct Scenario {
  std::string name;
  void (*play)(Site&);
};
#define SCENARIO(function) \
  Scenario { #function, function }

// Each file has one. It makes its scenarios known as SUBJECT/NAME, with hyphens for underscores.
struct Subject {
  Subject(const char* subject, std::initializer_list<Scenario> scenarios);
};

// In a simulated world, which it ends.
[[noreturn]] void play_scenario(const Scenario& scenario);
// `wanted` is the name of a scenario, a subject, or "all". Returns the exit code.
int run_scenarios(const std::string& wanted, uint64_t first_seed, uint64_t seeds, uint64_t jobs,
                  bool goes_on);

}  // namespace tributary::sim::daemon
