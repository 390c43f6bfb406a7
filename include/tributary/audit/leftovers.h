// `tributary platform leftovers`: reads the records that a cluster has lost, but other clusters had already
// copied.
#pragma once
#include <functional>

#include "tributary/audit/audit.h"
#include "tributary/ops/record.h"

namespace tributary::audit {

// The record has the topic, the partition and the offset that it had in the cluster that lost it.
using TakeLeftover = std::function<Status(const std::string& topic, const ops::Record& record)>;

// Passes each record once, even if several clusters have it, and returns their number. A cluster that cannot
// be read makes the report fail.
Result<int64_t> read_leftovers(const std::vector<Place>& places, const Place& lost, ops::Report& report,
                               const TakeLeftover& take);

}  // namespace tributary::audit
