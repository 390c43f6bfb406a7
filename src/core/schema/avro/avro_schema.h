// A schema of Apache Avro.
#pragma once
#include "tributary/schema/schema.h"

namespace tributary::schema {

// All named types of the imports can be used, and those of their imports.
Result<SchemaPtr> parse_avro(std::string_view text, std::vector<Import> imports, bool is_stored);

}  // namespace tributary::schema
