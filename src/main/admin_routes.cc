#include "admin_routes.h"

#include <spdlog/spdlog.h>

#include "route_rights.h"
#include "tributary/admin/access.h"
#include "tributary/base/build_version.h"
#include "tributary/base/parse_number.h"
#include "tributary/web/console.h"
#include "tributary/web/table_catalog.h"

namespace tributary {
namespace {

constexpr std::string_view kPartitionsPath = "/v1/debug/partitions/";

admin::HttpResponse probe_response(bool is_good, const std::string& text) {
  return {.status = is_good ? 200u : 503u, .body = text + "\n"};
}

admin::HttpResponse get_log_level(const admin::HttpRequest&) {
  const auto name = spdlog::level::to_string_view(spdlog::get_level());
  return {.body = std::string(name.data(), name.size()) + "\n"};
}

admin::HttpResponse set_log_level(const admin::HttpRequest& request) {
  const auto level = spdlog::level::from_str(request.body);
  if (level == spdlog::level::off && request.body != "off") {
    return {400, "text/plain; charset=utf-8", "expected trace, debug, info, warn, error, critical or off\n"};
  }
  spdlog::set_level(level);
  return {200, "text/plain; charset=utf-8", request.body + "\n"};
}

admin::HttpResponse describe_partition(const broker::Broker& broker, const admin::HttpRequest& request) {
  if (request.method != "GET") return {.status = 405, .body = "method not allowed\n"};
  const std::string name = request.path.substr(kPartitionsPath.size());  // TOPIC/NUMBER
  const size_t slash = std::min(name.rfind('/'), name.size());
  const auto number = parse_number<int32_t>(std::string_view(name).substr(std::min(slash + 1, name.size())));
  std::string text = number ? broker.describe_partition(name.substr(0, slash), *number) : "";
  if (!text.empty()) return {.body = std::move(text)};
  return {.status = 404,
          .body = "no answer: this broker has no replica of that partition, or is busy; see /healthz\n"};
}

}  // namespace

std::vector<AdminRoute> admin_routes(broker::Broker& broker, const web::Node& node, const web::HttpApi& api,
                                     std::function<std::string()> own_metrics) {
  const web::TableCatalog catalog{
      node, [&broker] { return broker.list_tables(); },
      [&broker](const std::string& topic) {
        return broker.load_table(topic).map([](broker::Broker::TableVersion version) {
          return web::TableCatalog::Loaded{std::move(version.location), std::move(version.metadata)};
        });
      }};
  const auto metrics = [&broker, own_metrics = std::move(own_metrics)](const auto& request) {
    return admin::HttpResponse{200, "text/plain; version=0.0.4; charset=utf-8",
                               without_denied_series(broker, request, broker.metrics() + own_metrics())};
  };
  const auto alive = [&broker](const auto&) {
    const bool is_alive = broker.alive();
    return probe_response(is_alive, is_alive ? "ok" : "stuck");
  };
  const auto ready = [&broker](const auto&) {
    const bool is_ready = broker.ready();
    return probe_response(is_ready, broker.describe_state());
  };
  const auto serving = [&broker](const auto&) {
    const std::string why_not = broker.why_not_serving();
    return probe_response(why_not.empty(), why_not.empty() ? "serving" : why_not);
  };
  const auto version = [](const auto&) {
    return admin::HttpResponse{200, "application/json",
                               fmt::format(R"({{"version":"{}","build":"{}"}})"
                                           "\n",
                                           TRIBUTARY_VERSION, build_version())};
  };
  std::vector<AdminRoute> routes = {
      {"GET", "/metrics", metrics},
      {"GET", "/healthz", alive},
      {"GET", "/readyz", ready},
      {"GET", "/servingz", serving},
      {"GET", "/version", version},
      {"GET", "/loglevel", get_log_level},
      {"PUT", "/loglevel", set_log_level},
      {"", std::string(kPartitionsPath),
       [&broker](const auto& request) { return describe_partition(broker, request); },
       [](const auto&) { return admin::Treatment{admin::Lane::kReads}; }},
      {"", "/v1/", [&api](const auto& request) { return api.answer(request); }, web::HttpApi::treatment_of},
      {"", std::string(admin::kCatalogPath),
       [catalog](const auto& request) { return catalog.answer(request); },
       [](const auto&) { return admin::Treatment{admin::Lane::kReads}; }}};
  for (const web::ConsoleFile& file : web::console_files())
    routes.push_back(
        {"GET", std::string(file.path), [&file](const auto& request) { return web::serve(file, request); }});
  return routes;
}

}  // namespace tributary
