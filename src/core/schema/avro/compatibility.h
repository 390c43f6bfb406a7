// Decides whether data of one Avro schema can be read with another, as SchemaCompatibility of Apache Avro's
// Java library does. Unlike that library, it also compares the units of logical types.
#pragma once
#include "types.h"

namespace tributary::schema::avro {

// As Schema::why_cannot_read(). It returns the first 20 reasons.
Result<std::vector<std::string>> compare_types(const Node& reader, const Node& writer);

}  // namespace tributary::schema::avro
