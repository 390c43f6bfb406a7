// Protobuf's encoding, as far as it needs no schema. Pure functions.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "tributary/base/protobuf.h"

namespace tributary::schema::protobuf {

using proto::take_field, proto::take_value, proto::Wire, proto::WireField, proto::WireValue;

// Takes the path to a record's message: its index in the file, and then in each message around it.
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
