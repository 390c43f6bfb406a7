// The file format of a log's producer state at an offset: {version i16 = 1, CRC-32C u32 of what follows,
// count i32, entries of 46 bytes}. Of the five remembered batches it keeps only the last one, as Kafka does.
#pragma once
#include <vector>

#include "segment/producer_state.h"

namespace tributary::storage {

// Encodes the state as it was before the `pending` batches were applied.
std::vector<uint8_t> encode_snapshot(const ProducerState& state,
                                     std::span<const ProducerState::Undo> pending);
// Adds the entries to `state`, except for producers idle for `idle_ms`. Returns kCorruption for a wrong CRC
// or size.
Status decode_snapshot(ByteView bytes, TimestampMs now, int64_t idle_ms, ProducerState& state);

}  // namespace tributary::storage
