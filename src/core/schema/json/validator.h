// Checks values against nodes.
#pragma once
#include "json/effort.h"

namespace tributary::schema::json_schema {

bool accepts(const Node& node, const Json& value, Effort& effort);

// Fails with kInvalidArgument, the path and the rule.
Status validate(const Node& node, const Json& value, Effort& effort);

// Returns the schemas that the node's own keywords give a property.
Nodes schemas_of_property(const Node& node, std::string_view name, Effort& effort);

}  // namespace tributary::schema::json_schema
