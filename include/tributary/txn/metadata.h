// The state of a transactional id, and its record in __transaction_state. Keys and values are Kafka's, so a
// coordinator can move between both kinds of brokers. Plain values and pure functions.
#pragma once
#include <set>
#include <string>

#include "tributary/base/ids.h"
#include "tributary/base/result.h"
#include "tributary/coordinator/record.h"

namespace tributary::txn {

// From this transaction.version on, each transaction has an epoch of its own (KIP-890).
inline constexpr int16_t kEpochBumpVersion = 2;

struct Producer {
  ProducerId id = kNoProducer;
  int16_t epoch = -1;
  bool operator==(const Producer&) const = default;
};

struct TopicPartition {
  std::string topic;
  int32_t partition = 0;
  auto operator<=>(const TopicPartition&) const = default;
};
using Partitions = std::set<TopicPartition>;

// With the numbers that records have.
enum class State : int8_t {
  kEmpty,
  kOngoing,
  kPrepareCommit,
  kPrepareAbort,
  kCompleteCommit,
  kCompleteAbort
};
std::string_view state_name(State state);
// Also true for the two states that Kafka names, but never stores.
bool is_state_name(std::string_view name);

struct Metadata {
  Producer producer;                     // no id: the transactional id does not exist
  ProducerId previous_id = kNoProducer;  // its epochs have run out, or an operator has fenced it
  ProducerId next_id = kNoProducer;      // takes over when this transaction is complete
  int16_t last_epoch = -1;               // who names it may have missed the response with the present one
  int32_t timeout_ms = 0;
  State state = State::kEmpty;
  Partitions partitions = {};
  TimestampMs started = kNoTimestamp;
  TimestampMs updated = kNoTimestamp;
  int16_t client_version = 0;  // the transaction.version by which the transaction runs or has ended

  bool exists() const { return producer.id != kNoProducer; }
  bool is_prepared() const { return state == State::kPrepareCommit || state == State::kPrepareAbort; }
  bool is_unfinished() const { return state == State::kOngoing || is_prepared(); }
  bool operator==(const Metadata&) const = default;
};

// Returns a tombstone for an id that does not exist. `level` is the cluster's transaction.version.
coordinator::Record to_record(std::string_view id, const Metadata& metadata, int16_t level);
// Both fail with kCorruption if the bytes are malformed, and with kUnsupported for a newer type or version.
Result<std::string_view> parse_key(ByteView key);
Result<Metadata> parse_value(ByteView value);

}  // namespace tributary::txn
