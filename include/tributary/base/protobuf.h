// Reads the fields of a message of Protobuf, without a schema. Pure functions, which allocate nothing.
#pragma once
#include "tributary/base/bytes.h"

namespace tributary::proto {

enum class Wire : uint8_t { kVarint, kFixed64, kBytes, kGroup, kGroupEnd, kFixed32 };

struct WireValue {
  Wire wire = Wire::kVarint;
  uint64_t number = 0;
  ByteView bytes = {};  // of kBytes, or the fields of a group
};
struct WireField {
  int32_t number = 0;
  WireValue value;
};

// These take something from the beginning of `in`. They return false if it is malformed or cut short.
bool take_varint(ByteView& in, uint64_t& number);
bool take_value(ByteView& in, Wire wire, WireValue& value);  // not of a group
bool take_field(ByteView& in, WireField& field);

}  // namespace tributary::proto
