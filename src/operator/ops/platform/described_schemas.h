// Compares the schemas of a description with a cluster's registry, and registers them.
#pragma once
#include "tributary/ops/described.h"

namespace tributary::ops {

// A subject must have the schema as one of its versions. Later versions may come from its producers.
std::vector<Deviation> compare_schemas(Session& session,
                                       const std::vector<platform::DescribedSchema>& schemas);
// What the registry refuses goes into the report.
std::vector<AppliedDifference> apply_schemas(Session& session,
                                             const std::vector<platform::DescribedSchema>& schemas,
                                             bool dry_run);

}  // namespace tributary::ops
