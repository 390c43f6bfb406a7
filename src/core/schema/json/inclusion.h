// Proves that a reader accepts all that a writer accepts. What it cannot prove counts as incompatible.
//
// Like other registries, it is lenient in two points: a reader may require a new property if that has a
// default, and the branches of a reader's oneOf are taken not to overlap.
#pragma once
#include "json/node.h"

namespace tributary::schema::json_schema {

// See Schema::why_cannot_read().
Result<std::vector<std::string>> compare_schemas(const Node& reader, const Node& writer, Policy policy);

}  // namespace tributary::schema::json_schema
