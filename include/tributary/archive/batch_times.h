// Finds the earliest time in a batch. Its header has only the latest one: the base timestamp is that of the
// first record, or one that the broker has overruled, or the time when tombstones may go.
#pragma once
#include "tributary/wire/record_batch.h"

namespace tributary::archive {

// Returns the least timestamp that consumers see. Of a batch
// whose records cannot be read, it returns what the header suggests.
TimestampMs min_timestamp(const wire::BatchView& batch);

}  // namespace tributary::archive
