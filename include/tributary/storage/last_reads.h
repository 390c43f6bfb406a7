// Reads on in a log as it was when an earlier read was planned.
#pragma once
#include "tributary/storage/log.h"

namespace tributary::storage {

// Plans another read of the same log, which does not begin before `earlier`, and has its bound. Any thread.
ReadPlan plan_next_read(const ReadPlan& earlier, const ReadRequest& request);

}  // namespace tributary::storage
