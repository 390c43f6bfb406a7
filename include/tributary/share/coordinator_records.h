// Encodes and decodes the records of __share_group_state. Keys and values are Kafka's, so a coordinator can
// move between both kinds of brokers.
#pragma once
#include "tributary/base/result.h"
#include "tributary/coordinator/record.h"
#include "tributary/share/coordinator_state.h"

namespace tributary::share {

coordinator::Record to_record(const Key& key, const StateRecord& record);

// Both fail with kUnsupported for a newer type or version, and with kCorruption for other faults.
Result<Key> parse_key(ByteView key);
// The batches come back combined.
Result<StateRecord> parse_record(ByteView key, std::optional<ByteView> value);

}  // namespace tributary::share
