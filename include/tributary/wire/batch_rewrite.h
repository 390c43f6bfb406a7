// Writes a batch again without some of its records. Offsets, producer, epochs, codec and timestamp type stay
// the same. Any thread may call these functions.
#pragma once
#include <vector>

#include "tributary/wire/record_batch.h"

namespace tributary::wire {

// Appends the batch with only the records in `kept`. If a delete horizon is given, it becomes the base
// timestamp, and the records' deltas are adjusted.
Status rewrite_batch(const BatchView& batch, std::span<const RecordView> kept,
                     std::optional<TimestampMs> horizon, std::vector<uint8_t>& out);
// Appends the batch without records, to keep what its header says.
void write_empty_batch(const BatchView& batch, std::vector<uint8_t>& out);
// Does one of the two for an erasure. Unlike those, it leaves a batch whole that was.
Status erase_from_batch(const BatchView& batch, std::span<const RecordView> kept, std::vector<uint8_t>& out);
// Returns whether the batch has a record for each of its offsets, or lacks only erased ones. A copy that
// meets another batch may have missed a tombstone.
bool is_whole(const BatchView& batch);
// Appends a batch that only says that there are no records from `first` to `last`. `base_timestamp` is that
// of the first batch that it stands for.
void write_gap(Offset first, Offset last, LeaderEpoch epoch, std::vector<uint8_t>& out,
               TimestampMs base_timestamp = kNoTimestamp);
// Removes the positions of links from whole batches, and returns the size of the rest. If there is nothing
// else, a gap takes the reader past them.
size_t remove_positions(MutableBytes batches);

}  // namespace tributary::wire
