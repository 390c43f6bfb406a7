// Calls of a schema registry's REST API. The registry may be anybody's, so no answer is taken on trust.
#pragma once
#include <set>

#include "tributary/ops/schema_verbs.h"
#include "tributary/registry/remote_schemas.h"

namespace tributary::ops {

using registry::ask_registry, registry::number_member, registry::odd_answer, registry::subject_path,
    registry::version_path;

// Reads a schema, with its subject, version and id if the object has them.
Result<SchemaVersion> read_schema_version(const nlohmann::json& object);
Result<SchemaVersion> ask_schema_version(schema::Service& registry, const std::string& target);
// Returns the sorted numbers that are at `target`.
Result<std::vector<int32_t>> ask_numbers(schema::Service& registry, const std::string& target);
Result<std::set<std::string>> ask_subjects(schema::Service& registry, const std::string& prefix,
                                           bool deleted);

}  // namespace tributary::ops
