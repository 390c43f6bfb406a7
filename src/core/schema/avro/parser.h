// Reads the text of an Avro schema.
#pragma once
#include "types.h"

namespace tributary::schema::avro {

enum class Origin : uint8_t {
  kNew,     // it accepts what Apache Avro's Java library 1.12 accepts
  kStored,  // see parse_stored()
  // For hourly files. Names must suit all readers, and malformed attributes that do not change the values are
  // dropped. The caller checks the defaults.
  kFile,
};

// The text may use the types in `imported`.
Status parse_types(std::string_view text, const NamedTypes& imported, Origin origin, Types& types);

}  // namespace tributary::schema::avro
