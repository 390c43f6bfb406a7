#include "tributary/web/table_catalog.h"

#include "call.h"
#include "tributary/admin/access.h"

namespace tributary::web {
namespace {

constexpr std::string_view kNamespace = "topics";

admin::HttpResponse catalog_reply(std::string json) {
  return {200, "application/json", std::move(json) + "\n"};
}

admin::HttpResponse catalog_failure(const Error& error) {
  if (error.code == Errc::kNotFound) return admin::catalog_error(404, "NoSuchTableException", error.message);
  if (error.code == Errc::kDenied) return admin::catalog_error(403, "ForbiddenException", error.message);
  return admin::catalog_error(503, "ServiceUnavailableException", error.message);
}

// Without this list, clients assume that they can write.
std::string catalog_config() {
  Json endpoints = Json::array();
  for (const char* path : {"", "/{namespace}", "/{namespace}/tables", "/{namespace}/tables/{table}"})
    endpoints.push_back(std::string("GET /v1/{prefix}/namespaces") + path);
  return json_text(
      Json{{"defaults", Json::object()}, {"overrides", Json::object()}, {"endpoints", endpoints}});
}

// A table has records that its topic no longer keeps, and its metadata leads to them.
Status check_table_rights(const Node& node, const admin::HttpRequest& request, const std::string& topic) {
  if (!request.caller.may_read_records)
    return fail(Errc::kDenied, "this role may not read records; see admin.records.role");
  const Call call(node, request, topic, {}, Json::object());
  TRIBUTARY_TRY(call.check_rule(security::AclOperation::kRead, topic));
  return call.check_rule(security::AclOperation::kRead, std::string(security::kArchivePrefix) + topic);
}

Result<std::string> list_catalog(const TableCatalog& catalog, const admin::HttpRequest& request) {
  TRIBUTARY_ASSIGN(const auto names, catalog.list());
  Json identifiers = Json::array();
  for (const std::string& name : names) {
    const auto may_read = [&](const std::string& resource) {
      return catalog.node.allows(request, security::AclOperation::kRead, resource, false);
    };
    if (request.caller.may_read_records && may_read(name) &&
        may_read(std::string(security::kArchivePrefix) + name))
      identifiers.push_back({{"namespace", Json::array({kNamespace})}, {"name", name}});
  }
  return json_text(Json{{"identifiers", identifiers}});
}

Result<std::string> load_from_catalog(const TableCatalog& catalog, const admin::HttpRequest& request,
                                      std::string_view name) {
  const std::string topic = admin::percent_decoded(name).value_or("");
  TRIBUTARY_TRY(check_table_rights(catalog.node, request, topic));
  TRIBUTARY_ASSIGN(const TableCatalog::Loaded table, catalog.load(topic));
  return fmt::format(R"({{"metadata-location":{},"metadata":{},"config":{{}}}})",
                     json_text(Json(table.location)), table.metadata);
}

bool asks_for_children(const admin::HttpRequest& request) {
  return std::ranges::any_of(
      admin::parse_query(request.query).value_or(admin::Query()),
      [](const auto& option) { return option.first == "parent" && !option.second.empty(); });
}

}  // namespace

admin::HttpResponse TableCatalog::answer(const admin::HttpRequest& request) const {
  if (request.method != "GET")
    return admin::catalog_error(403, "ForbiddenException",
                                "this catalog is read-only; the topic config tributary.table creates tables");
  if (const auto cluster = node.cluster(); !cluster) return catalog_failure(cluster.error());
  const std::string_view path = std::string_view(request.path).substr(admin::kCatalogPath.size() - 1);
  const auto matches = [&](std::string_view pattern) { return admin::match_path(pattern, path); };
  const auto reply = [](Result<std::string> json) {
    return json ? catalog_reply(std::move(*json)) : catalog_failure(json.error());
  };
  if (matches("/v1/config")) return catalog_reply(catalog_config());
  if (matches("/v1/namespaces"))
    return catalog_reply(asks_for_children(request) ? R"({"namespaces":[]})"
                                                    : R"({"namespaces":[["topics"]]})");
  if (matches("/v1/namespaces/topics")) return catalog_reply(R"({"namespace":["topics"],"properties":{}})");
  if (matches("/v1/namespaces/topics/tables")) return reply(list_catalog(*this, request));
  if (const auto name = matches("/v1/namespaces/topics/tables/*"))
    return reply(load_from_catalog(*this, request, *name));
  if (path.starts_with("/v1/namespaces/") && !path.starts_with("/v1/namespaces/topics/"))
    return admin::catalog_error(404, "NoSuchNamespaceException", "all tables are in the namespace topics");
  return admin::catalog_error(404, "NotFoundException",
                              "this catalog has no such route; /iceberg/v1/config lists its endpoints");
}

}  // namespace tributary::web
