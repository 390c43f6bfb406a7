// Counts the records that a link's filter would keep.
#pragma once
#include "tributary/link/filter.h"
#include "tributary/link/time_span.h"
#include "tributary/ops/batches.h"

namespace tributary::ops {

struct FilterCount {
  uint64_t kept = 0;
  uint64_t unparsable = 0;  // not kept: the filter needs a JSON value, and they have none
  Offset end = 0;           // below the end of the range if a transaction is open there
};

Result<FilterCount> count_kept(Cluster& cluster, const BatchRange& range, const link::Filter& filter,
                               const link::TimeSpan& times);

}  // namespace tributary::ops
