// What is known about a value of the writer: it has one of some kinds, and fits all of some schemas.
#pragma once
#include "json/effort.h"

namespace tributary::schema::json_schema {

struct Facts {
  Kinds kinds = kAnyKind;  // none: there is no such value
  Nodes nodes = {};        // with all that their `all_of` has; each once

  auto operator<=>(const Facts&) const = default;

  // These return a changed copy. `node` may be null.
  Facts with(const Node* node, Effort& effort) const;
  Facts only(Kinds some) const { return {static_cast<Kinds>(kinds & some), nodes}; }

  // These return what is known about a part of the value.
  Facts item(size_t index, Effort& effort) const;
  Facts property(std::string_view name, Effort& effort) const;

  Count count(Count Node::* which) const;
  bool requires_property(std::string_view name, Effort& effort) const;
  // Returns an anyOf or oneOf of which no branch is known to hold, or null.
  const Nodes* open_union(Effort& effort) const;
  // Returns all values that are possible, if they are listed.
  std::optional<std::vector<const Json*>> values(Effort& effort) const;
};

// Returns the node, and all schemas that may apply to the same value through it.
Nodes family_of(const Node& node, Effort& effort);
// Says whether a schema of the family, other than its `unevaluated_properties`, may apply to the property.
bool may_evaluate(const Node& node, std::string_view name, Effort& effort);

}  // namespace tributary::schema::json_schema
