// Protobuf's encoding, as far as it needs no schema. Pure functions.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "tributary/base/bytes.h"

namespace tributary::schema::protobuf {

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
bool take_value(ByteView& in, Wire wire, WireValue& value);  // not of a group
bool take_field(ByteView& in, WireField& field);
// The path to a record's message: its index in the file, and then in each message around it.
bool take_indexes(ByteView& in, std::vector<int32_t>& indexes);

void put_varint(uint64_t number, std::string& out);
void put_tag(int32_t number, Wire wire, std::string& out);

// Replaces bytes that are not UTF-8.
void put_json_string(std::string_view text, std::string& out);

// UTF-8 without other control characters than line ends and tabs.
bool is_plain_text(std::string_view text);
// Returns a JSON object with the fields under their numbers, or null if the bytes are no message.
std::optional<std::string> raw_fields(ByteView message);

}  // namespace tributary::schema::protobuf
