// Calls of a schema registry's REST API. The registry may be anybody's, so no answer is taken on trust.
#pragma once
#include "tributary/ops/schema_verbs.h"

namespace tributary::ops {

// Turns a refusal into an error, with the codes that schema_verbs.h names.
Result<nlohmann::json> ask_registry(schema::Service& registry, const schema::Call& call);

// For an answer of another form than the API has.
tl::unexpected<Error> odd_registry_answer();

// /subjects/S, and /subjects/S/versions/V.
std::string subject_path(std::string_view subject);
std::string version_path(std::string_view subject, int32_t version);

// Returns -1 if the object has no such number.
int32_t number_member(const nlohmann::json& object, const std::string& name);
// Reads a schema, with its subject, version and id if the object has them.
Result<SchemaVersion> read_schema_version(const nlohmann::json& object);
Result<SchemaVersion> ask_schema_version(schema::Service& registry, const std::string& target);
// Returns the sorted numbers that are at `target`.
Result<std::vector<int32_t>> ask_numbers(schema::Service& registry, const std::string& target);

}  // namespace tributary::ops
