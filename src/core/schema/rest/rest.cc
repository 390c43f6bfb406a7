#include "rest/exchange.h"
#include "tributary/base/text.h"

namespace tributary::schema {
namespace rest {
namespace {

Answer<Json> get_nothing(Exchange&) { return Json::object(); }
Answer<Json> list_types(Exchange&) { return Json{"JSON", "PROTOBUF", "AVRO"}; }
Answer<Json> get_release(Exchange& exchange) {
  return Json{{"version", exchange.site.version}, {"commitId", ""}};
}
Answer<Json> get_cluster(Exchange& exchange) {
  const Json clusters{{"kafka-cluster", exchange.site.cluster_id},
                      {"schema-registry-cluster", "schema-registry"}};
  return Json{{"scope", {{"path", Json::array()}, {"clusters", clusters}}}, {"id", ""}};
}

struct Row {
  std::string_view method, path;
  Route* route;
};

constexpr Row kRoutes[] = {
    {"GET", "schemas/ids/*", get_by_name},
    {"GET", "schemas/ids/*/schema", get_text_by_name},
    {"GET", "schemas/ids/*/subjects", list_subjects_of_id},
    {"GET", "schemas/ids/*/versions", list_versions_of_id},
    {"GET", "schemas/guids/*", get_by_name},
    {"GET", "schemas/guids/*/ids", list_ids_of_guid},
    {"GET", "schemas/types", list_types},
    {"GET", "schemas", list_schemas},
    {"GET", "subjects", list_subjects},
    {"POST", "subjects/*", look_up},
    {"DELETE", "subjects/*", delete_subject},
    {"GET", "subjects/*/metadata", find_by_metadata},
    {"GET", "subjects/*/versions", list_versions},
    {"POST", "subjects/*/versions", register_version},
    {"GET", "subjects/*/versions/*", get_version},
    {"DELETE", "subjects/*/versions/*", delete_version},
    {"GET", "subjects/*/versions/*/schema", get_version_text},
    {"GET", "subjects/*/versions/*/referencedby", list_referrers},
    {"POST", "compatibility/subjects/*/versions", test_compatibility},
    {"POST", "compatibility/subjects/*/versions/*", test_compatibility},
    {"GET", "config", get_config},
    {"GET", "config/*", get_config},
    {"PUT", "config", put_config},
    {"PUT", "config/*", put_config},
    {"DELETE", "config", delete_config},
    {"DELETE", "config/*", delete_config},
    {"GET", "mode", get_mode},
    {"GET", "mode/*", get_mode},
    {"PUT", "mode", put_mode},
    {"PUT", "mode/*", put_mode},
    {"DELETE", "mode", delete_mode},
    {"DELETE", "mode/*", delete_mode},
    {"GET", "contexts", list_contexts},
    {"GET", "", get_nothing},
    {"POST", "", get_nothing},
    {"DELETE", "", delete_context},
    {"GET", "v1/metadata/id", get_cluster},
    {"GET", "v1/metadata/version", get_release},
};

using Path = std::span<const std::string>;

bool names_context(Path path) { return path.size() >= 2 && path.front() == "contexts"; }

// Returns what `path` has in place of the stars.
std::optional<std::vector<std::string_view>> match(std::string_view pattern, Path path) {
  std::vector<std::string_view> names;
  for (const std::string& part : path) {
    const std::string_view wanted = pattern.substr(0, pattern.find('/'));
    if (wanted.empty() || (wanted != "*" && wanted != part)) return std::nullopt;
    if (wanted == "*") names.push_back(part);
    pattern.remove_prefix(std::min(wanted.size() + 1, pattern.size()));
  }
  return pattern.empty() ? std::optional(std::move(names)) : std::nullopt;
}

Answer<Json> run(Exchange& exchange) {
  Path path = exchange.request.path;
  if (!std::ranges::all_of(path, is_utf8)) return refuse(kBadRequest, "The path is not UTF-8");
  if (names_context(path)) {
    const std::string_view name = trim(path[1], ":");
    exchange.context = fmt::format("{}{}", name.starts_with('.') ? "" : ".", name);
    if (name.find(':') != std::string_view::npos)
      return refuse(kInvalidSubject, "'{}' is not a valid context", name);
    path = path.subspan(2);
  }
  bool has_other_method = false;
  for (const Row& row : kRoutes) {
    auto names = match(row.path, path);
    has_other_method |= names.has_value();
    if (!names || row.method != exchange.request.method) continue;
    exchange.names = std::move(*names);
    return row.route(exchange);
  }
  return has_other_method ? refuse(405, "HTTP 405 Method Not Allowed") : refuse(404, "HTTP 404 Not Found");
}

}  // namespace
}  // namespace rest

bool Request::asks_for_one_schema() const {
  const rest::Path own = rest::Path(path).subspan(rest::names_context(path) ? 2 : 0);
  const auto max_id = query.find("fetchMaxId");
  if (max_id != query.end() && to_lower(max_id->second) == "true") return false;
  return method == "GET" && (rest::match("schemas/ids/*", own) || rest::match("schemas/guids/*", own) ||
                             rest::match("schemas/ids/*/schema", own));
}

Reply error_reply(int code, std::string_view message) {
  return {code >= 1000 ? code / 100 : code,
          json_text(rest::Json{{"error_code", code}, {"message", message}})};
}

Outcome answer(const Request& request, const Rights& rights, const Site& site, const Store& store,
               std::string_view topic_id, ParseCache& cache) {
  rest::Exchange exchange{request, rights, site, store, topic_id, cache};
  const auto json = rest::run(exchange);
  if (!json) return {error_reply(json.error().code, json.error().message)};
  // Two routes send the bare text of a schema.
  exchange.outcome.reply.body = json->is_string() ? json->get<std::string>() : json_text(*json);
  return std::move(exchange.outcome);
}

}  // namespace tributary::schema
