// Reads the end of a log that is being deleted. These plans keep their files open, so they outlive the log
// and its folder. They read up to the log's end, and name aborted transactions also behind an open one.
#pragma once
#include "tributary/storage/log.h"

namespace tributary::storage {

struct LastRead {
  Offset from = 0;
  ReadPlan plan;
};
// Plans a read from `from` on, which must be below the log's end. It begins later if it would have to keep
// too many segments open. Call it on the log's thread; it opens files, but reads none.
Result<LastRead> plan_last_read(const Log& log, Offset from, size_t max_bytes);

// Plans another read of the same log, which does not begin before `earlier`. Any thread.
ReadPlan plan_next_read(const ReadPlan& earlier, const ReadRequest& request);

}  // namespace tributary::storage
