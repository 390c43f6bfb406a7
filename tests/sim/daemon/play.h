// From a seed to a plan, and from a plan to a verdict.
#pragma once
#include "faults/faults.h"
#include "scenarios/table.h"

namespace tributary::sim::daemon {

const std::vector<Fault>& all_faults();
Plan plan_of(uint64_t seed);
std::string describe(const Plan& plan);

// Takes the process over, and ends it. Its directory gets the real files.
[[noreturn]] void play(const Plan& plan, const Scenario* instead, Verdict& verdict, bool prints);

}  // namespace tributary::sim::daemon
