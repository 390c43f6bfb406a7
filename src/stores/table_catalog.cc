#include "tributary/stores/table_catalog.h"

#include <fmt/format.h>

#include <ranges>

#include "tributary/base/json.h"
#include "tributary/base/text.h"
#include "tributary/cloud/identity.h"
#include "tributary/cloud/key_cache.h"
#include "tributary/http/connections.h"

namespace tributary::stores {
namespace {

class RestCatalog final : public table::OutsideCatalog {
 public:
  RestCatalog(const config::Values& values, const std::atomic<bool>& cancelled)
      : values_(values),
        url_(http::parse_url(setting("url")).value()),
        connections_({.connect_timeout = std::chrono::seconds(3),
                      .stall_timeout = kTimeout,
                      .ca_file = setting("ca.file"),
                      .cancelled = &cancelled}) {
    if (!url_.path.ends_with('/')) url_.path += '/';
    for (const std::string name = setting("namespace"); const auto level : std::views::split(name, '.'))
      namespace_.emplace_back(std::string_view(level));
  }

  Result<std::string> load(const std::string& table) override { return ask_table("GET", table); }
  Result<std::string> update(const std::string& table, const std::string& request) override {
    return ask_table("POST", table, request);
  }
  Status remove(const std::string& table) override {
    return ask_table("DELETE", table).map([](const std::string&) {});
  }
  Status add(const std::string& table, const std::string& metadata_url) override {
    TRIBUTARY_ASSIGN(const Paths paths, find_paths());
    if (const auto found = ask({.path = paths.own}); !found && found.error().code == Errc::kNotFound) {
      const auto created = post(paths.namespaces, {{"namespace", namespace_}});
      if (!created && created.error().code != Errc::kExists) return created;
    }
    return post(paths.own + "/register", {{"name", table}, {"metadata-location", metadata_url}});
  }

 private:
  using Steady = std::chrono::steady_clock;
  static constexpr std::chrono::seconds kTimeout{15};
  struct Paths {
    std::string namespaces, own;
  };

  std::string setting(std::string_view name) const {
    return values_.get_string(fmt::format("tributary.table.catalog.{}", name));
  }

  Result<std::string> ask_table(const char* method, const std::string& table, std::string_view body = "") {
    TRIBUTARY_ASSIGN(const Paths paths, find_paths());
    return ask({.method = method,
                .path = paths.own + "/tables/" + http::encode_component(table),
                .content = as_bytes(body)});
  }

  Status post(const std::string& path, const nlohmann::json& request) {
    return ask({.method = "POST", .path = path, .content = as_bytes(json_text(request))})
        .map([](const std::string&) {});
  }

  // The catalog says where the routes of a warehouse are. Without one, no table is known to be missing.
  Result<Paths> find_paths() {
    if (const Lock lock(mutex_); paths_) return *paths_;
    const std::string warehouse = setting("warehouse");
    const auto answer =
        ask({.path = url_.path + "v1/config",
             .query = warehouse.empty() ? "" : http::encode_query({{"warehouse", warehouse}})});
    if (!answer) return fail(Errc::kIo, answer.error().message);
    nlohmann::json config = read_json(*answer);
    if (!config.is_object())
      return fail(Errc::kIo, fmt::format("{}{} is not an Iceberg REST catalog", url_.origin(), url_.path));
    const auto property = [&](const char* name, const char* otherwise) {
      for (const char* level : {"overrides", "defaults"})
        if (std::string value = text_member(config[level], name); !value.empty()) return value;
      return std::string(otherwise);
    };
    const std::string prefix = property("prefix", ""), separator = property("namespace-separator", "%1F");
    const std::string namespaces =
        fmt::format("{}v1/{}{}namespaces", url_.path, prefix, prefix.empty() ? "" : "/");
    std::vector<std::string> levels;
    std::ranges::transform(namespace_, std::back_inserter(levels), http::encode_component);
    const Lock lock(mutex_);
    return *(paths_ = Paths{namespaces, fmt::format("{}/{}", namespaces, fmt::join(levels, separator))});
  }

  Result<std::string> ask(http::Request request) {
    request.origin = url_.origin();
    request.largest_answer = 64 << 20;
    if (request.method == "POST") request.headers["content-type"] = "application/json";
    TRIBUTARY_ASSIGN(const cloud::Token token, tokens_.get(std::chrono::system_clock::now()));
    if (!token.text.empty()) request.headers["authorization"] = "Bearer " + token.text;
    TRIBUTARY_ASSIGN(const http::Answer answer, exchange(request));
    if (answer.is_success()) return std::string(as_text(answer.body));
    if (answer.status == 401 || answer.status == 419) tokens_.forget();
    return tl::unexpected(refusal(request, answer));
  }

  static Error refusal(const http::Request& request, const http::Answer& answer) {
    nlohmann::json body = read_json(as_text(answer.body));
    std::string why = body.is_object() ? text_member(body["error"], "message").substr(0, 500) : "";
    if (answer.status == 401)
      why += fmt::format("{}check tributary.table.catalog.token or .client.id", why.empty() ? "" : "; ");
    const Errc code = answer.status == 404   ? Errc::kNotFound
                      : answer.status == 409 ? Errc::kExists
                                             : cloud::code_of_refusal(answer);
    return {code, fmt::format("{} {}{} responded with {}{}{}", request.method, request.origin, request.path,
                              answer.status, why.empty() ? "" : ": ", printable(why))};
  }

  // The writers of all tables would wait for a catalog that does not respond. So after a slow failure, it
  // is left alone for a multiple of that time.
  Result<http::Answer> exchange(const http::Request& request) {
    const auto began = Steady::now();
    if (const Lock lock(mutex_); began < rests_until_) return tl::unexpected(silence_);
    auto connection = connections_.take();
    auto answer = connection->exchange(request, began + kTimeout);
    connections_.give_back(std::move(connection));
    if (answer) return answer;
    const Lock lock(mutex_);
    rests_until_ = began + 5 * (Steady::now() - began);
    silence_ = {Errc::kIo, fmt::format("no response from {}: {}", request.origin, answer.error().message)};
    return tl::unexpected(silence_);
  }

  // The grant "client credentials" of OAuth 2.0, unless the settings have a token, or neither.
  Result<cloud::Token> fetch_token() {
    if (setting("client.id").empty()) return cloud::Token{setting("token"), std::nullopt};
    const std::string own = setting("token.url");
    const http::Url url =
        http::parse_url(own.empty() ? url_.origin() + url_.path + "v1/oauth/tokens" : own).value();
    const std::string form = http::encode_query({{"grant_type", "client_credentials"},
                                                 {"client_id", setting("client.id")},
                                                 {"client_secret", setting("client.secret")},
                                                 {"scope", setting("scope")}});
    http::Request request = cloud::form_request(url.origin(), form);
    request.path = url.path;
    request.query = url.query;
    const cloud::Time now = std::chrono::system_clock::now();
    TRIBUTARY_ASSIGN(const http::Answer answer, exchange(request));
    return cloud::parse_token(answer, now,
                              "check tributary.table.catalog.client.id, .client.secret and .scope")
        .map_error([&](const Error& error) {
          return Error{error.code,
                       fmt::format("no token from {}{}: {}", url.origin(), url.path, error.message)};
        });
  }

  const config::Values& values_;
  http::Url url_;
  std::vector<std::string> namespace_;
  http::Connections connections_;
  cloud::KeyCache<cloud::Token> tokens_{[this] { return fetch_token(); }};
  Mutex mutex_;
  std::optional<Paths> paths_ GUARDED_BY(mutex_);
  Steady::time_point rests_until_ GUARDED_BY(mutex_);
  Error silence_ GUARDED_BY(mutex_);
};

}  // namespace

std::unique_ptr<table::OutsideCatalog> open_table_catalog(const config::Values& values,
                                                          const std::atomic<bool>& cancelled) {
  return std::make_unique<RestCatalog>(values, cancelled);
}

}  // namespace tributary::stores
