// The logical types of the Avro specification, as a schema writes them.
#pragma once
#include "tributary/formats/value_schema.h"

namespace tributary::formats {

// `type` must have a logical type.
std::string_view logical_name(const ValueSchema::Type& type);

}  // namespace tributary::formats
