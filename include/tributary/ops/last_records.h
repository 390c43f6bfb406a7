// Finds where the last records of a partition begin. Markers of transactions, positions of links and
// compacted records take offsets, too, so a distance in offsets does not tell.
#pragma once
#include "tributary/ops/batches.h"

namespace tributary::ops {

// Returns the offset of the first of the last `count` records in the range, or its start if it has fewer.
Result<Offset> find_last_records(Cluster& cluster, const BatchRange& range, int64_t count);

}  // namespace tributary::ops
