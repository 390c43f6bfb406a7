#include "tributary/wire/control_record.h"

#include "tributary/wire/reader.h"
#include "tributary/wire/record_batch.h"
#include "tributary/wire/records/control.h"
#include "tributary/wire/writer.h"

namespace tributary::wire {

std::array<uint8_t, kControlKeySize> control_key(ControlType type) {
  std::array<uint8_t, kControlKeySize> key{};
  store_be(key.data() + 2, static_cast<int16_t>(type));
  return key;
}

std::optional<ControlType> parse_control_key(ByteView key) {
  Reader in(key);
  const int16_t version = in.read_int16();
  const int16_t type = in.read_int16();
  const bool known = (type >= 0 && type <= static_cast<int16_t>(ControlType::kVoters)) ||
                     type == static_cast<int16_t>(ControlType::kLinkPosition);
  if (!in.ok() || version < 0 || !known) return std::nullopt;
  return ControlType{type};
}

std::vector<uint8_t> end_txn_value(int32_t coordinator_epoch) {
  Writer out;
  out.write_int16(control::EndTxnMarker::kMaxVersion);
  control::EndTxnMarker{.coordinator_epoch = coordinator_epoch}.encode(out,
                                                                       control::EndTxnMarker::kMaxVersion);
  return out.to_vector();
}

std::vector<uint8_t> end_txn_batch(const EndTxnMarker& marker, TimestampMs now) {
  BatchBuilder builder({.producer_id = marker.producer_id,
                        .producer_epoch = marker.producer_epoch,
                        .transactional = true,
                        .control = true});
  builder.append(now, control_key(marker.commit ? ControlType::kCommit : ControlType::kAbort),
                 end_txn_value(marker.coordinator_epoch));
  return builder.build();
}

std::optional<int32_t> parse_end_txn_value(ByteView value) {
  Reader in(value);
  const int16_t version = in.read_int16();
  // A later version only adds fields after the known ones.
  control::EndTxnMarker marker;
  if (version < 0 || !marker.decode(in, control::EndTxnMarker::kMaxVersion)) return std::nullopt;
  return marker.coordinator_epoch;
}

std::optional<ControlType> control_type_of(const BatchView& batch) {
  if (!batch.is_control()) return std::nullopt;
  constexpr size_t kLargestMarker = 1 << 20;
  std::vector<uint8_t> scratch;
  const auto plain = plain_records(batch, scratch, kLargestMarker);
  if (!plain) return std::nullopt;
  const auto record = RecordIterator(*plain, batch.record_count()).next();
  return record && record->key ? parse_control_key(*record->key) : std::nullopt;
}

std::optional<int32_t> records_of_position(const BatchView& batch) {
  if (!batch.is_control() || batch.has_producer()) return std::nullopt;
  const auto record = RecordIterator(batch.payload(), batch.record_count()).next();
  if (!record || !record->key || !record->value ||
      parse_control_key(*record->key) != ControlType::kLinkPosition)
    return std::nullopt;
  Reader value(*record->value);
  value.read_int16();  // its version; in each version the number of records comes first
  const int32_t records = value.read_int32();
  return value.ok() ? std::optional(records) : std::nullopt;
}

}  // namespace tributary::wire
