#include "tributary/txn/metadata.h"

#include <fmt/format.h>

#include <algorithm>

#include "tributary/wire/records/transaction.h"

namespace tributary::txn {
namespace {

using wire::transaction::TransactionLogKey;
using wire::transaction::TransactionLogValue;

constexpr int16_t kKeyType = 0;
constexpr std::string_view kStateNames[] = {"Empty",        "Ongoing",          "PrepareCommit",
                                            "PrepareAbort", "CompleteCommit",   "CompleteAbort",
                                            "Dead",         "PrepareEpochFence"};

TransactionLogValue to_wire(const Metadata& metadata) {
  TransactionLogValue value{.producer_id = raw(metadata.producer.id),
                            .producer_epoch = metadata.producer.epoch,
                            .transaction_timeout_ms = metadata.timeout_ms,
                            .transaction_status = static_cast<int8_t>(metadata.state),
                            .transaction_partitions = std::nullopt,
                            .transaction_last_update_timestamp_ms = metadata.updated,
                            .transaction_start_timestamp_ms = metadata.started,
                            .previous_producer_id = raw(metadata.previous_id),
                            .next_producer_id = raw(metadata.next_id),
                            .client_transaction_version = metadata.client_version,
                            .last_producer_epoch = metadata.last_epoch};
  if (metadata.state == State::kEmpty) return value;
  auto& topics = value.transaction_partitions.emplace();
  for (const auto& [topic, partition] : metadata.partitions) {
    if (topics.empty() || topics.back().topic != topic) topics.emplace_back().topic = topic;
    topics.back().partition_ids.push_back(partition);
  }
  return value;
}

Metadata from_wire(const TransactionLogValue& value) {
  Metadata metadata{.producer = {ProducerId{value.producer_id}, value.producer_epoch},
                    .previous_id = ProducerId{value.previous_producer_id},
                    .next_id = ProducerId{value.next_producer_id},
                    .last_epoch = value.last_producer_epoch,
                    .timeout_ms = value.transaction_timeout_ms,
                    .state = static_cast<State>(value.transaction_status),
                    .started = value.transaction_start_timestamp_ms,
                    .updated = value.transaction_last_update_timestamp_ms,
                    .client_version = value.client_transaction_version};
  if (!metadata.is_unfinished() || !value.transaction_partitions) return metadata;
  for (const auto& topic : *value.transaction_partitions) {
    for (const int32_t partition : topic.partition_ids)
      metadata.partitions.insert({std::string(topic.topic), partition});
  }
  return metadata;
}

bool is_possible(const TransactionLogValue& value) {
  return value.producer_id >= 0 && value.producer_epoch >= 0 && value.transaction_timeout_ms >= 0 &&
         value.next_producer_id >= raw(kNoProducer) && value.transaction_status >= 0 &&
         value.transaction_status <= static_cast<int8_t>(State::kCompleteAbort) &&
         value.transaction_start_timestamp_ms >= kNoTimestamp &&
         value.transaction_last_update_timestamp_ms >= kNoTimestamp;
}

}  // namespace

std::string_view state_name(State state) { return kStateNames[static_cast<size_t>(state)]; }
bool is_state_name(std::string_view name) { return std::ranges::count(kStateNames, name) > 0; }

coordinator::Record to_record(std::string_view id, const Metadata& metadata, int16_t level) {
  coordinator::Record record{coordinator::prefixed(kKeyType, TransactionLogKey{.transactional_id = id}, 0),
                             std::nullopt};
  // A client may go on with the newer protocol after the level was lowered.
  const int16_t version = level > 0 || metadata.client_version > 0 ? 1 : 0;
  if (metadata.exists()) record.value = coordinator::prefixed(version, to_wire(metadata), version);
  return record;
}

Result<std::string_view> parse_key(ByteView key) {
  wire::Reader in(key);
  const int16_t type = in.read_int16();
  if (in.ok() && type != kKeyType) return fail(Errc::kUnsupported, fmt::format("a key of type {}", type));
  TransactionLogKey decoded;
  if (!in.ok() || !decoded.decode(in, 0)) return fail(Errc::kCorruption, "a malformed key");
  return decoded.transactional_id;
}

Result<Metadata> parse_value(ByteView value) {
  wire::Reader in(value);
  const int16_t version = in.read_int16();
  if (in.ok() && (version < 0 || version > TransactionLogValue::kMaxVersion))
    return fail(Errc::kUnsupported, fmt::format("a value of version {}", version));
  TransactionLogValue decoded;
  if (!in.ok() || !decoded.decode(in, version) || !is_possible(decoded))
    return fail(Errc::kCorruption, "a malformed value");
  return from_wire(decoded);
}

}  // namespace tributary::txn
