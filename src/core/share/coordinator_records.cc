#include "tributary/share/coordinator_records.h"

#include <fmt/format.h>

#include "tributary/wire/records/share_state.h"

namespace tributary::share {
namespace {

using wire::share_state::ShareSnapshotKey;
using wire::share_state::ShareSnapshotValue;
using wire::share_state::ShareUpdateValue;

constexpr int16_t kSnapshotKeyType = 0, kUpdateKeyType = 1;

// The records of many keys wait together for the view, and a writer's buffer has several times their size.
template <typename Message>
std::vector<uint8_t> encode_tightly(int16_t prefix, const Message& message) {
  std::vector<uint8_t> bytes = coordinator::prefixed(prefix, message, 0);
  bytes.shrink_to_fit();
  return bytes;
}

template <typename Value>
std::vector<uint8_t> encode_stored(const StoredState& stored) {
  Value value{.snapshot_epoch = stored.snapshot_epoch,
              .leader_epoch = stored.state.leader_epoch,
              .start_offset = stored.state.start,
              .delivery_complete_count = stored.state.finished};
  to_wire_batches(stored.state.batches, value.state_batches);
  if constexpr (std::is_same_v<Value, ShareSnapshotValue>) {
    value.state_epoch = stored.state.state_epoch;
    value.create_timestamp = stored.created;
    value.write_timestamp = stored.written;
  }
  return encode_tightly(0, value);
}

template <typename Value>
Result<StateRecord> decode_stored(StateRecord::Kind kind, ByteView bytes) {
  wire::Reader in(bytes);
  const int16_t version = in.read_int16();
  if (in.ok() && version != 0) return fail(Errc::kUnsupported, fmt::format("a value of version {}", version));
  Value value;
  if (!in.ok() || !value.decode(in, version)) return fail(Errc::kCorruption, "a malformed value");
  StoredState stored{.state = {.leader_epoch = value.leader_epoch,
                               .start = value.start_offset,
                               .finished = value.delivery_complete_count},
                     .snapshot_epoch = value.snapshot_epoch};
  combine_batches(stored.state, from_wire_batches(value.state_batches));
  if constexpr (std::is_same_v<Value, ShareSnapshotValue>) {
    stored.state.state_epoch = value.state_epoch;
    stored.created = value.create_timestamp;
    stored.written = value.write_timestamp;
  }
  return StateRecord{kind, std::move(stored)};
}

// Returns whether it is the key of an update.
Result<bool> read_key_type(wire::Reader& in) {
  const int16_t type = in.read_int16();
  if (!in.ok()) return fail(Errc::kCorruption, "a malformed key");
  if (type != kSnapshotKeyType && type != kUpdateKeyType)
    return fail(Errc::kUnsupported, fmt::format("a key of type {}", type));
  return type == kUpdateKeyType;
}

}  // namespace

coordinator::Record to_record(const Key& key, const StateRecord& record) {
  const ShareSnapshotKey name{key.group, key.topic, key.partition};
  if (record.kind == StateRecord::Kind::kUpdate)
    return {encode_tightly(kUpdateKeyType, name), encode_stored<ShareUpdateValue>(record.value)};
  coordinator::Record encoded{encode_tightly(kSnapshotKeyType, name), std::nullopt};
  if (record.kind == StateRecord::Kind::kSnapshot)
    encoded.value = encode_stored<ShareSnapshotValue>(record.value);
  return encoded;
}

Result<Key> parse_key(ByteView key) {
  wire::Reader in(key);
  TRIBUTARY_TRY(read_key_type(in));
  ShareSnapshotKey name;
  if (!name.decode(in, 0)) return fail(Errc::kCorruption, "a malformed key");
  return Key{std::string(name.group_id), name.topic_id, name.partition};
}

Result<StateRecord> parse_record(ByteView key, std::optional<ByteView> value) {
  wire::Reader in(key);
  TRIBUTARY_ASSIGN(const bool is_update, read_key_type(in));
  if (is_update)
    return decode_stored<ShareUpdateValue>(StateRecord::Kind::kUpdate, value.value_or(ByteView{}));
  if (!value) return StateRecord{StateRecord::Kind::kTombstone};
  return decode_stored<ShareSnapshotValue>(StateRecord::Kind::kSnapshot, *value);
}

}  // namespace tributary::share
