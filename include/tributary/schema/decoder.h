// Makes keys, values and headers readable for people: by their schemas, or else by what the bytes look like.
#pragma once
#include "tributary/schema/catalog.h"

namespace tributary::schema {

struct Decoded {
  enum class By : uint8_t {
    kNothing,  // only `name` and `why_not` are known
    kSchema,
    kFields,   // a guess: Protobuf's fields under their numbers
    kInteger,  // a guess: a big-endian number of 2, 4 or 8 bytes
  };
  By by = By::kNothing;
  std::string json = {};
  std::optional<SchemaName> name = {};  // of the schema that the record names
  std::optional<Type> type = {};        // of that schema, if it was found
  std::string why_not = {};             // why that schema has not decoded the bytes
};

// These return null if there is nothing to add to the bytes, as with null and with plain text.

// `catalog` may be null.
std::optional<Decoded> decode(const wire::RecordView& record, Part part, std::string_view topic,
                              Catalog* catalog);
std::optional<Decoded> decode(const wire::Header& header);

}  // namespace tributary::schema
