// Finds the records that a failback takes away from a partition's consumers.
#pragma once
#include "tributary/ops/link_verbs.h"

namespace tributary::ops {

// Reads the partition. If that succeeds, it sets `cut.records` and `cut.aborted`, and warns about the latter.
Status count_losses(Session& session, FailbackCut& cut);

}  // namespace tributary::ops
