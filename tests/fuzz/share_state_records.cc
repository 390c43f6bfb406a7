// Arbitrary keys and values of __share_group_state. What parses says the same when it is written again, and
// as an update of itself it changes nothing.
#include "tributary/share/coordinator_records.h"

using namespace tributary;

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const ByteView bytes{data, size};
  const auto key = share::parse_key(bytes);
  if (key && share::parse_key(share::to_record(*key, {}).key).value() != *key) __builtin_trap();
  for (const auto kind : {share::StateRecord::Kind::kSnapshot, share::StateRecord::Kind::kUpdate}) {
    const auto record = share::parse_record(share::to_record({}, {kind}).key, bytes);
    if (!record) continue;
    const auto [name, value] = share::to_record({}, *record);
    if (share::parse_record(name, value).value() != *record) __builtin_trap();
    std::optional<share::StoredState> stored = record->value;
    share::apply_record(stored, {share::StateRecord::Kind::kUpdate, record->value});
    if (stored != record->value) __builtin_trap();
  }
  return 0;
}
