// Finds the problems that a survey shows, apart from those of partitions and log directories. Pure.
#pragma once
#include <vector>

#include "survey.h"

namespace tributary::ops {

// Includes what the nodes have reported. Those that make the cluster unhealthy come first.
std::vector<Problem> find_problems(const Survey& survey);

// Returns what keeps the voter from voting, and the next step. Empty if it works.
std::string fault_of(const Voter& voter, const Survey& survey);

// Returns one problem for each pair of nodes.
std::vector<Problem> explain_cuts(const std::vector<NetworkCut>& cuts);

}  // namespace tributary::ops
