// Reads and writes control records. A key has an int16 version and an int16 type. records/control.h has the
// values; an end-of-transaction marker's value begins with an int16 version. The functions are pure.
#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/ids.h"

namespace tributary::wire {

// Kafka numbers transaction markers (KIP-98) and records of the metadata log (KIP-595, KIP-630, KIP-853) from
// 0. Only this broker writes positions of links, so their number is far from Kafka's.
enum class ControlType : int16_t {
  kAbort = 0,
  kCommit = 1,
  kLeaderChange = 2,
  kSnapshotHeader = 3,
  kSnapshotFooter = 4,
  kKRaftVersion = 5,
  kVoters = 6,
  kLinkPosition = 1000,
};

inline constexpr size_t kControlKeySize = 4;

std::array<uint8_t, kControlKeySize> control_key(ControlType type);
// Returns nothing if the key is too short, or has a negative version or an unknown type. Readers skip such
// records.
std::optional<ControlType> parse_control_key(ByteView key);

// Write and read the value of an end-of-transaction marker. If it is malformed, reading returns nothing.
std::vector<uint8_t> end_txn_value(int32_t coordinator_epoch);
std::optional<int32_t> parse_end_txn_value(ByteView value);

class BatchView;
// Returns nothing unless it is a control batch with a record that this version knows.
std::optional<ControlType> control_type_of(const BatchView& batch);

// Returns how many records after this batch its link positions cover, or nothing for any other batch. If that
// is 0, the batch names every source of its partition, and earlier positions do not count any more.
std::optional<int32_t> records_of_position(const BatchView& batch);

// An EndTxnMarker ends a producer's transaction in a partition (KIP-98).
struct EndTxnMarker {
  ProducerId producer_id = kNoProducer;
  int16_t producer_epoch = -1;
  bool commit = false;
  int32_t coordinator_epoch = -1;
};
std::vector<uint8_t> end_txn_batch(const EndTxnMarker& marker, TimestampMs now);

}  // namespace tributary::wire
