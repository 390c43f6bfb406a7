// JSON Schema as a type of schema: drafts 4, 6, 7, 2019-09 and 2020-12. Without "$schema" it is draft 7.
//
// "format" is only a note, and a dynamic reference counts as a plain one.
#pragma once
#include "tributary/schema/schema.h"

namespace tributary::schema::json_schema {

// For `is_stored`, see parse_stored().
Result<SchemaPtr> parse(std::string_view text, std::vector<Import> imports, bool is_stored);

}  // namespace tributary::schema::json_schema
