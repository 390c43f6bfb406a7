// Gets schemas by the REST API. The registry may be anybody's, so no answer is taken on trust. One thread.
#pragma once
#include <map>

#include "tributary/base/json.h"
#include "tributary/schema/entries.h"
#include "tributary/schema/service.h"

namespace tributary::registry {

// Turns a refusal into an error: kNotFound, kDenied, kInvalidArgument, kExists if a mode or a reference
// forbids a change, and kBusy for all others.
Result<nlohmann::json> ask_registry(schema::Service& registry, const schema::Call& call);
// For an answer of another form than the API has.
tl::unexpected<Error> odd_answer();

// /subjects/S, and /subjects/S/versions/V. The version -1 is the latest.
std::string subject_path(std::string_view subject);
std::string version_path(std::string_view subject, int32_t version);

// Both return -1 if there is no number that an id or a version can be.
int32_t number_in(const nlohmann::json& value);
int32_t number_member(const nlohmann::json& object, const std::string& name);
// Leaves out metadata and rules.
Result<schema::Definition> read_definition(const nlohmann::json& object);

// Parses schemas with their references, and keeps some.
class RemoteSchemas {
 public:
  explicit RemoteSchemas(schema::Service& registry) : registry_(registry) {}

  // Like Catalog::find(). It also fails with kUnsupported if there is no registry, and with kDenied without
  // the right to the schema or to one that it refers to.
  Result<schema::SchemaPtr> fetch(const schema::SchemaName& name, std::string_view subject);
  // Returns null if fetch() would have to ask.
  schema::SchemaPtr kept(const schema::SchemaName& name, std::string_view subject) const;

 private:
  Result<schema::SchemaPtr> load(const std::string& target, std::string_view subject, size_t depth);

  schema::Service& registry_;
  std::map<std::string, schema::SchemaPtr> schemas_;  // by their targets
  size_t bytes_ = 0;                                  // of their texts
  size_t loads_ = 0;                                  // for the schema that is being fetched
};

}  // namespace tributary::registry
