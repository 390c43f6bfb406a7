// The columns of a JSON Schema: the declared properties, sorted by name. Other properties are left out.
#pragma once
#include "json/node.h"

namespace tributary::schema::json_schema {

// See Schema::columns().
Result<std::string> columns_of(const Node& root);

}  // namespace tributary::schema::json_schema
