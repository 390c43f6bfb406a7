// The logical types of the Avro specification, and the types that each of them can annotate.
#pragma once
#include "tributary/base/json.h"
#include "tributary/formats/value_schema.h"

namespace tributary::formats {

// Gives `type` the logical type that its schema names. An unknown one is ignored. One that is known and
// invalid is also removed from the schema, because some readers refuse the whole file for it.
void take_logical_type(nlohmann::ordered_json& schema, ValueSchema::Type& type);

// Returns the attributes of the logical type that `type` has, each behind a comma.
std::string logical_attributes(const ValueSchema::Type& type);

// Returns the attribute if it is a whole number from 0 to 2^31-1, and otherwise -1.
int32_t count_in(const nlohmann::ordered_json& schema, const char* attribute);

}  // namespace tributary::formats
