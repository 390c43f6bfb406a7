// Counts the records that a link's filter would keep.
#pragma once
#include "tributary/link/filter.h"
#include "tributary/link/time_span.h"
#include "tributary/ops/batches.h"
#include "tributary/ops/session.h"

namespace tributary::ops {

struct FilterCount {
  uint64_t kept = 0;
  Offset first_kept = -1;
  link::UnparsableRecords unparsable = {};  // they are not kept
  Offset end = 0;                           // below the end of the range if a transaction is open there
};

Result<FilterCount> count_kept(Session& session, const BatchRange& range, const link::Filter& filter,
                               const link::TimeSpan& times);

}  // namespace tributary::ops
