// Collects the facts for judge_lag(). What cannot be had stays unknown, and is no failure.
#pragma once
#include "tributary/ops/group_verbs.h"

namespace tributary::ops {

// Both set the `reason` of each group.
void explain_lags(Session& session, std::vector<DescribedGroup>& groups);
// For groups whose offsets were not read: their coordinators' last measurement counts.
void explain_lags(Session& session, const std::vector<ListedGroup*>& groups);

}  // namespace tributary::ops
