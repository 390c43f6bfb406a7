// Reads and checks the keywords of one schema object, as its draft defines them. Unknown ones are ignored.
#pragma once
#include <functional>

#include "json/node.h"

namespace tributary::schema::json_schema {

enum class Draft : uint8_t { k4, k6, k7, k2019, k2020 };

Draft draft_of(const Json& root);

// Compiles a schema within the object. `steps` lead there, as in "properties/name".
using ReadPart = std::function<Result<const Node*>(const Json& part, const std::string& steps)>;

// Leaves out ids and references. A message begins with the steps to the fault: "/type: ...". With
// `is_stored`, a keyword with a malformed value is ignored.
Status read_keywords(const Json& object, Draft draft, bool is_stored, const ReadPart& read_part, Node& node);

}  // namespace tributary::schema::json_schema
