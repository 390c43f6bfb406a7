// Changes a batch before it is appended to a log. Any thread may call these functions.
#pragma once
#include <vector>

#include "tributary/wire/record_batch.h"

namespace tributary::storage {

struct RebuildPlan {
  wire::Codec codec;
  int level;
  bool keep_offsets;  // else the records get new deltas 0, 1, 2, ...
};

// Writes the batch to `out` with the codec of `plan`. `plain` holds the batch's uncompressed records.
Status rebuild_batch(const wire::BatchView& batch, ByteView plain, const RebuildPlan& plan,
                     std::vector<uint8_t>& out);

// Updates the header's timestamps and the CRC. LogAppendTime sets `now`; CreateTime sets the largest
// timestamp of the records if the header has another one.
void stamp_timestamps(MutableBytes batch, wire::TimestampType type, TimestampMs max_timestamp,
                      TimestampMs now);

}  // namespace tributary::storage
