// Chooses the rule by which the records of a replay get their partitions, and says it in the report.
#pragma once
#include "tributary/ops/batches.h"
#include "tributary/ops/link_verbs.h"

namespace tributary::ops {

Status check_placement_options(const ReplayOptions& options);

// `source` has all its partitions; `ranges` are what the replay reads of them.
Result<link::Placement> choose_placement(Session& session, const ReplayOptions& options,
                                         const TopicInfo& source, const std::vector<BatchRange>& ranges);

}  // namespace tributary::ops
