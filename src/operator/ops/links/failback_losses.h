// Finds the records that a failback takes away from a partition's consumers.
#pragma once
#include "tributary/ops/link_verbs.h"

namespace tributary::ops {

// Reads the partition. If that succeeds, it sets `cut.records` and `cut.aborted`.
Status count_losses(Session& session, FailbackCut& cut);
void note_aborted_records(Session& session, const FailbackCut& cut);

}  // namespace tributary::ops
