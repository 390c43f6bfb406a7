// The columns of a JSON Schema: a field for each property that it declares, under whatever condition.
#pragma once
#include "json/node.h"
#include "tributary/schema/columns.h"

namespace tributary::schema::json_schema {

// See Schema::columns().
Result<std::unique_ptr<Columns>> columns_of(const Node& root, ColumnStyle style);

}  // namespace tributary::schema::json_schema
