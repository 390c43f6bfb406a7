// Finds the problems that a survey shows, apart from those of partitions and log directories. Pure.
#pragma once
#include <vector>

#include "cluster/survey.h"

namespace tributary::ops {

// Includes what the nodes have reported. Those that make the cluster unhealthy come first.
std::vector<Problem> find_problems(const Survey& survey);

// Returns what keeps the voter from voting, and the next step. Empty if it works.
std::string fault_of(const Voter& voter, const Survey& survey);

// Returns what most likely lies behind the other findings: nodes that refuse each other, or brokers that are
// down. Empty if there is neither.
std::string find_cause(const Survey& survey, const std::vector<Problem>& problems);
// Returns one problem for each pair of nodes.
std::vector<Problem> explain_cuts(const std::vector<NetworkCut>& cuts);

}  // namespace tributary::ops
