// Rebuilds the producer state at an offset, from the newest readable snapshot and the batches after it.
#pragma once

#include "log/log_impl.h"

namespace tributary::storage {

// Replaces `log.producers` with the state at `upto`, from snapshots at or below it and the log's segments,
// the active one included. Removes snapshots that cannot be read. With `believe_absence`, a log without any
// snapshot is taken to have no producers.
Status load_producers(Log::Impl& log, Offset upto, bool believe_absence);

}  // namespace tributary::storage
