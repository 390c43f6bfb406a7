// Finds the reason for a group's lag in what is known of it. It names no cause that the facts do not show.
// Pure.
#pragma once
#include "tributary/ops/group_verbs.h"
#include "tributary/reports/activity.h"

namespace tributary::ops {

struct LagFacts {
  struct Transaction {
    int64_t producer_id = -1;
    std::optional<std::string> id;
  };

  std::string state;
  std::optional<GroupLagTotal> total = {};              // if it was measured just now
  std::optional<reports::GroupProgress> progress = {};  // as its coordinator has last measured it
  std::optional<Transaction> transaction = {};          // an open one that begins at the standstill
  std::string dead_letter_fault = {};                   // of a share group
};

// Returns whether the group has stood still for so long that a transaction there would be its reason.
bool may_be_held(const LagFacts& facts);
LagReason judge_lag(const LagFacts& facts);

}  // namespace tributary::ops
