// Turns a schema, and the parts of other schemas that it refers to, into nodes.
#pragma once
#include <deque>

#include "json/node.h"

namespace tributary::schema::json_schema {

// What every schema of this type is. The compiler reads imported ones through it.
class Document : public Schema {
 public:
  const Json& json() const { return json_; }

 protected:
  Document(Json json, std::vector<Import> imports) : Schema(std::move(imports)), json_(std::move(json)) {}

 private:
  const Json json_;
};

// The first node is the root. The nodes are valid as long as the document is. No way from a node leads back
// to it without going into a property or an item. With `is_stored`, a part that is no schema and a
// reference that leads nowhere allow any value.
Result<std::deque<Node>> compile(const Document& document, bool is_stored);

}  // namespace tributary::schema::json_schema
