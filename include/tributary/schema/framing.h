// How a record names its schema. Either the key or the value begins with a zero byte and a 32-bit id, or a
// header has the id or a GUID.
#pragma once
#include <array>
#include <optional>
#include <string>
#include <variant>

#include "tributary/wire/record_batch.h"

namespace tributary::schema {

using Guid = std::array<uint8_t, 16>;
using SchemaName = std::variant<int32_t, Guid>;

// 7, or 0f8fad5b-d9cb-469f-a165-70867728950e.
std::string to_text(const SchemaName& name);
std::optional<Guid> parse_guid(std::string_view text);

enum class Part : uint8_t { kKey, kValue };

// TOPIC-key or TOPIC-value.
std::string subject_of(std::string_view topic, Part part);

struct Framed {
  SchemaName schema;
  ByteView indexes;  // of Protobuf's message, if a header has them
  ByteView rest;     // of the key or value, behind the id if it has one

  // Returns what Schema::to_json() takes. It may be in `joined`.
  ByteView data(std::vector<uint8_t>& joined) const;
};

// Returns null if the bytes do not begin with an id. Ids are positive, so a small long is no such beginning.
std::optional<Framed> unframe(ByteView bytes);
// The same for the value of the header that header_of() names. `bytes` is the key or the value.
std::optional<Framed> unframe(ByteView header, ByteView bytes);
// Looks at the header first. Returns null if the part is null.
std::optional<Framed> unframe(const wire::RecordView& record, Part part);
std::string_view header_of(Part part);

void append_id(int32_t id, std::vector<uint8_t>& out);

}  // namespace tributary::schema
