#include "tributary/registry/remote_schemas.h"

#include <fmt/format.h>

#include "tributary/base/json.h"
#include "tributary/http/uri.h"
#include "tributary/registry/through_brokers.h"
#include "tributary/schema/parse_cache.h"
#include "tributary/schema/stored.h"

namespace tributary::registry {
namespace {

using FetchedSchemas = std::map<std::string, schema::SchemaPtr>;  // by target; null while it is fetched

Result<nlohmann::json> get_json(client::Cluster& cluster, const std::string& target) {
  TRIBUTARY_ASSIGN(const schema::Reply reply, ask_brokers(cluster, {"GET", target}));
  nlohmann::json json = read_json(reply.body);
  if (reply.status == 200 && json.is_object()) return json;
  const Errc code = reply.status == 404 ? Errc::kNotFound : reply.status == 403 ? Errc::kDenied : Errc::kIo;
  return fail(code, "the source's registry says: " + text_member(json, "message"));
}

Result<schema::SchemaPtr> fetch_target(client::Cluster& cluster, const std::string& target, size_t depth,
                                       FetchedSchemas& fetched) {
  const auto [known, is_new] = fetched.try_emplace(target);
  if (known->second) return known->second;
  if (!is_new || depth > schema::kDeepestReference || fetched.size() > schema::kMostReferences + 1)
    return fail(Errc::kInvalidArgument,
                "the schema's references form a circle, or there are too many of them");
  TRIBUTARY_ASSIGN(const nlohmann::json json, get_json(cluster, target));
  std::vector<schema::Import> imports;
  for (const nlohmann::json& reference : json.value("references", nlohmann::json::array())) {
    const std::string version = fmt::format("/subjects/{}/versions/{}?deleted=true",
                                            http::encode_component(text_member(reference, "subject")),
                                            http::encode_component(text_or_number(reference, "version")));
    TRIBUTARY_ASSIGN(schema::SchemaPtr imported, fetch_target(cluster, version, depth + 1, fetched));
    imports.push_back({text_member(reference, "name"), std::move(imported)});
  }
  const schema::Type type = schema::type_named(text_member(json, "schemaType")).value_or(schema::Type::kAvro);
  auto parsed = schema::parse_stored(type, text_member(json, "schema"), std::move(imports));
  if (!parsed) return fail(Errc::kInvalidArgument, parsed.error().message);
  return known->second = std::move(*parsed);
}

}  // namespace

Result<schema::SchemaPtr> fetch_schema(client::Cluster& cluster, const schema::SchemaName& name,
                                       std::string_view subject) {
  FetchedSchemas fetched;
  return fetch_target(
      cluster,
      fmt::format("/schemas/{}/{}?subject={}", std::holds_alternative<int32_t>(name) ? "ids" : "guids",
                  schema::to_text(name), http::encode_component(subject)),
      0, fetched);
}

}  // namespace tributary::registry
