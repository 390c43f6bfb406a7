// Reads the text of an Avro schema. It accepts what Apache Avro's Java library 1.12 accepts.
#pragma once
#include "types.h"

namespace tributary::schema::avro {

// The text may use the types in `imported`. For `is_stored`, see parse_stored().
Status parse_types(std::string_view text, const NamedTypes& imported, bool is_stored, Types& types);

}  // namespace tributary::schema::avro
