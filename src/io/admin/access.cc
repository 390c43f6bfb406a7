#include "tributary/admin/access.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "tributary/admin/url.h"
#include "tributary/base/endpoint.h"
#include "tributary/base/json.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"
#include "tributary/config/resolve.h"
#include "tributary/config/security_settings.h"
#include "tributary/crypto/hash.h"

namespace tributary::admin {
namespace {

constexpr std::string_view kViewers = "admin.users.view", kOperators = "admin.users.operate",
                           kPrograms = "schema.registry.users";
constexpr std::string_view kProbes[] = {"/healthz", "/readyz", "/servingz"};
constexpr size_t kLongestHost = 255;
// What people need before they can sign on. The console's files have no data.
constexpr std::string_view kWayToSignOn[] = {"/",         "/console.js", "/console.css",
                                             "/icon.svg", "/auth/login", "/auth/callback"};
// A browser forgets a password only if it is refused. The console asks for that by this cookie.
constexpr std::string_view kForgetCookie = "tributary_forget";
// Searches are POSTs only because filters and cursors can be too long for a URL.
constexpr std::string_view kHarmlessPosts[] = {"/v1/topics/*/search", "/v1/topics/*/export", "/auth/logout"};
// Never add to this list.
constexpr std::pair<std::string_view, std::string_view> kOlderRoutes[] = {
    {"GET", "/metrics"},
    {"GET", "/version"},
    {"GET", "/loglevel"},
    {"PUT", "/loglevel"},
    {"GET", "/v1/cluster"},
    {"GET", "/v1/health"},
    {"GET", "/v1/brokers"},
    {"GET", "/v1/brokers/*/can-stop"},
    {"POST", "/v1/brokers/*/drain"},
    {"POST", "/v1/brokers/*/undrain"},
    {"POST", "/v1/brokers/*/decommission"},
    {"POST", "/v1/brokers/*/replace"},
    {"GET", "/v1/quorum"},
    {"POST", "/v1/quorum/voters"},
    {"DELETE", "/v1/quorum/voters/*"},
    {"POST", "/v1/topics/reassign"},
    {"GET", "/v1/topics/moves"},
    {"POST", "/v1/topics/cancel-moves"},
    {"POST", "/v1/topics/elect"},
    {"GET", "/v1/archive"},
    {"POST", "/v1/restore"},
    {"POST", "/v1/replay"},
    {"GET", "/v1/links"},
    {"GET", "/v1/links/*"},
    {"PUT", "/v1/links/*"},
    {"DELETE", "/v1/links/*"},
    {"POST", "/v1/links/*/pause"},
    {"POST", "/v1/links/*/resume"},
    {"POST", "/v1/links/*/promote"},
    {"POST", "/v1/links/*/failover"},
    {"POST", "/v1/links/*/failback"},
    {"POST", "/v1/links/*/handover"},
    {"POST", "/v1/links/*/waive"},
    {"POST", "/v1/links/*/rewind"}};
constexpr std::string_view kProxyHeaders[] = {"forwarded", "x-forwarded-for", "x-real-ip"};

bool consists_of_letters_and(std::string_view text, std::string_view others) {
  return std::ranges::all_of(text, [&](char c) {
    return std::isalnum(static_cast<uint8_t>(c)) != 0 || others.find(c) != std::string_view::npos;
  });
}

Role role_needed_by(const HttpRequest& request) {
  if (is_change(request)) return Role::kOperate;
  return std::ranges::count(kProbes, request.path) > 0 ? Role::kNone : Role::kView;
}

// A proxy on this machine may pass on the requests of any other.
bool is_from_this_machine(const HttpRequest& request) {
  std::string_view host = split_address(request.peer).host;
  if (constexpr std::string_view kMapped = "::ffff:"; host.starts_with(kMapped))
    host.remove_prefix(kMapped.size());
  return is_loopback(host) &&
         std::ranges::none_of(kProxyHeaders, [&](auto name) { return request.header(name).has_value(); });
}

bool asks_to_forget(const HttpRequest& request) {
  return request.path == "/" && !cookie_of(request, kForgetCookie).empty();
}

// Iceberg's clients can send only a token. It is NAME:PASSWORD, which may be in Base64.
std::string as_basic(const HttpRequest& request, std::string_view authorization) {
  constexpr std::string_view kScheme = "bearer ";
  if (!request.path.starts_with(kCatalogPath) || to_lower(authorization.substr(0, kScheme.size())) != kScheme)
    return std::string(authorization);
  const std::string_view token = authorization.substr(kScheme.size());
  return "Basic " + (token.contains(':') ? to_base64(token) : std::string(token));
}

std::string_view name_of(Role role) { return role == Role::kView ? "view" : "operate"; }
Role role_named(std::string_view name) {
  return name == "view" ? Role::kView : name == "operate" ? Role::kOperate : Role::kNone;
}

}  // namespace

bool protects_kafka_ports(const config::Values& values) {
  const auto authenticates = [&](const config::Listener& listener) {
    return config::has_sasl(listener.protocol) ||
           (config::has_tls(listener.protocol) &&
            config::SecuritySettings::of_listener(values, listener.name).get("ssl.client.auth") ==
                "required");
  };
  return !values.get_string("authorizer.class.name").empty() ||
         std::ranges::any_of(config::resolve_listeners(values).value_or(config::Listeners()).bind,
                             authenticates);
}

bool is_change(const HttpRequest& request) {
  if (request.method != "POST") return request.method != "GET";
  return std::ranges::none_of(kHarmlessPosts,
                              [&](auto path) { return match_path(path, request.path).has_value(); });
}

bool predates_console(const HttpRequest& request) {
  if (request.method == "GET" && request.path.starts_with("/v1/debug/partitions/")) return true;
  return std::ranges::any_of(kOlderRoutes, [&](const auto& route) {
    return route.first == request.method && match_path(route.second, request.path);
  });
}

std::optional<std::string> basic_credentials(std::string_view header) {
  constexpr std::string_view kScheme = "basic ";
  if (to_lower(header.substr(0, kScheme.size())) != kScheme) return std::nullopt;
  const std::string_view text =
      header.substr(std::min(header.find_first_not_of(' ', kScheme.size()), header.size()));
  const auto pair = text.ends_with("===") ? std::nullopt : from_base64(text);
  return pair && pair->find(':') != std::string::npos ? pair : std::nullopt;
}

std::string_view cookie_of(const HttpRequest& request, std::string_view name) {
  for (std::string_view rest = request.header("cookie").value_or(""); !rest.empty();) {
    const std::string_view pair = rest.substr(0, rest.find_first_of(";, "));
    rest.remove_prefix(std::min(pair.size() + 1, rest.size()));
    if (pair.starts_with(name) && pair.substr(name.size()).starts_with('='))
      return pair.substr(name.size() + 1);
  }
  return {};
}

std::optional<std::string> host_of(std::string_view header) {
  auto [host, port] = split_address(header);
  if (port && !parse_number<uint16_t>(*port)) return std::nullopt;
  if (host.ends_with('.')) host.remove_suffix(1);
  if (host.empty() || host.size() > kLongestHost || !consists_of_letters_and(host, ".-_:"))
    return std::nullopt;
  return to_lower(host);
}

HttpResponse catalog_error(unsigned status, std::string_view type, std::string_view message) {
  const nlohmann::json error = {{"message", message}, {"type", type}, {"code", status}};
  return {status, "application/json", json_text(nlohmann::json{{"error", error}}) + "\n"};
}

HttpResponse Refusal::to_response() const {
  const bool asks_for_login = kind == Kind::kNoLogin || kind == Kind::kWrongLogin;
  return {.status = asks_for_login ? 401u : 403u, .body = why + "\n"};
}

Result<Access> Access::from(const config::Values& values, std::vector<std::string> own_names) {
  Access access;
  TRIBUTARY_TRY(add_users(values, kViewers, Role::kView, access.users_));
  TRIBUTARY_TRY(add_users(values, kOperators, Role::kOperate, access.users_));
  TRIBUTARY_TRY(add_users(values, kPrograms, Role::kOperate, access.programs_));
  // A list of users that is empty by accident must not open the port.
  const bool knows_logins =
      values.is_set(kViewers) || values.is_set(kOperators) || values.is_set("admin.oidc.issuer");
  access.signs_on_ = !values.get_string("admin.oidc.issuer").empty();
  const bool is_closed = knows_logins || protects_kafka_ports(values);
  const std::string role = values.find("admin.anonymous.role").value_or(is_closed ? "none" : "operate");
  access.anonymous_ = role_named(role);
  access.anonymous_programs_ = role_named(
      values.find("schema.registry.anonymous.role").value_or(values.is_set(kPrograms) ? "none" : role));
  access.trusts_remote_ = values.get_bool("admin.anonymous.remote");
  access.exports_ = values.get_bool("admin.export.enable");
  // With an authorizer, a viewer needs a rule that names it. Without, a scraper's login would read all
  // records.
  const bool has_authorizer = !values.get_string("authorizer.class.name").empty();
  const std::string reader = values.find("admin.records.role").value_or(has_authorizer ? "view" : "operate");
  if (reader != "nobody") access.reads_records_ = reader == "view" ? Role::kView : Role::kOperate;
  std::ranges::copy(values.get_list("admin.hosts"), std::back_inserter(own_names));
  own_names.emplace_back("localhost");
  if (const auto parts = split(values.get_string("admin.oidc.console.url"), '/'); parts.size() > 1)
    own_names.push_back(parts[1]);
  for (const std::string& name : own_names) access.hosts_.push_back(host_of(name).value_or(name));
  return access;
}

// Errors quote nothing, because a misplaced password may look like a name.
Status Access::add_users(const config::Values& values, std::string_view setting, Role role,
                         std::vector<User>& users) {
  std::istringstream entries(values.get_string(setting));
  size_t number = 0;
  for (std::string entry; entries >> entry;) {
    if (entry.starts_with('#')) {
      std::getline(entries, entry);
      continue;
    }
    ++number;
    const auto refuse = [&](std::string_view why) {
      return fail(Errc::kInvalidArgument, fmt::format("{}: entry {} {}", setting, number, why));
    };
    const size_t colon = entry.find(':');
    if (colon == 0 || colon == std::string::npos || colon + 1 == entry.size())
      return refuse("is not NAME:PASSWORD; separate users with spaces or newlines");
    std::string name = entry.substr(0, colon);
    if (!consists_of_letters_and(name, ".-_@"))
      return refuse("has a name with characters other than letters, digits and . - _ @");
    if (std::ranges::any_of(users, [&](const User& user) { return user.name == name && user.role != role; }))
      return refuse("lists a user that also has the other role");
    users.push_back({std::move(name), crypto::sha256_hex(entry), role});
  }
  return {};
}

// Takes the same time whatever part of a name or a password is right.
const Access::User* Access::find_user(const std::vector<User>& users, std::string_view authorization) {
  const auto digest = crypto::sha256_hex(basic_credentials(authorization).value_or(""));
  const User* found = nullptr;
  for (const User& user : users) {
    if (crypto::same_secret(digest, user.digest)) found = &user;
  }
  return found;
}

bool Access::is_own_host(std::string_view header) const {
  const auto host = host_of(header);
  return host &&
         (is_address(*host) || std::ranges::count(hosts_, *host) + std::ranges::count(hosts_, "*") > 0);
}

// Browsers name the page in Origin when they ask for a change. Scripts send neither header. A proxy may have
// taken TLS off. If it has also replaced Host, the browser's word counts, for pages under a known name.
bool Access::is_from_another_page(const HttpRequest& request) const {
  const auto origin = request.header("origin"), site = request.header("sec-fetch-site");
  if (!origin && !site) return false;
  if (!request.header(kBrowserHeader)) return true;
  const std::string page = to_lower(origin.value_or("")),
                    host = to_lower(request.header("host").value_or(""));
  if (page == "https://" + host || (!request.by_tls && page == "http://" + host)) return false;
  const size_t scheme = page.find("://");
  return site != "same-origin" || scheme == std::string::npos || !is_own_host(page.substr(scheme + 3));
}

Caller Access::caller_with(std::string user, Role role) const {
  const bool reads = reads_records_ && role >= *reads_records_;
  return {std::move(user), role == Role::kOperate, reads, reads && exports_, logins()};
}

std::vector<std::string> Access::logins() const {
  std::vector<std::string> ways;
  if (has_users()) ways.emplace_back("password");
  if (signs_on_) ways.emplace_back("sign-on");
  return ways;
}

Verdict Access::judge_user(const std::string& name, Role role, Role needed) const {
  role = std::max(role, anonymous_);
  if (role >= needed) return {caller_with(name, role), std::nullopt};
  return {{name}, Refusal{Refusal::Kind::kRole, fmt::format("{} lacks the role {}", name, name_of(needed))}};
}

Verdict Access::judge_anonymous(const HttpRequest& request, Role needed) const {
  using enum Refusal::Kind;
  if (anonymous_ < needed)
    return {{},
            Refusal{kNoLogin,
                    fmt::format("this request requires a user with the role {0}; see admin.users.{0}, or "
                                "admin.anonymous.role to allow it without one",
                                name_of(needed))}};
  if (trusts_remote_ || predates_console(request) || is_from_this_machine(request))
    return {caller_with("", anonymous_), std::nullopt};
  return {{},
          Refusal{logins().empty() ? kRemote : kNoLogin,
                  "without authentication, this request is allowed only from the broker's own machine and "
                  "not through a proxy; set admin.users.operate, or set admin.anonymous.remote=true to show "
                  "records to everybody"}};
}

Verdict Access::judge(const HttpRequest& request, const std::optional<SignedOn>& session) const {
  using enum Refusal::Kind;
  const Role needed = role_needed_by(request);
  if (needed == Role::kNone) return {};
  if (asks_to_forget(request) && has_users() && request.header("authorization"))
    return {{}, Refusal{kNoLogin, "you have logged out"}};
  if (signs_on_ && request.method == "GET" && std::ranges::count(kWayToSignOn, request.path) > 0) return {};
  // A page whose name was made to point here passes for this site, but it still sends its own name.
  const auto host = request.header("host");
  const bool is_scrape =
      needed == Role::kView && !request.path.starts_with("/v1") && predates_console(request);
  if (!is_scrape && host && !is_own_host(*host))
    return {
        {},
        Refusal{kHost, fmt::format(
                           "{:?} is not a name of this node; use its address, or add the name to admin.hosts",
                           host->substr(0, kLongestHost))}};
  // A browser adds its cookies to the requests of any page, but not this header.
  const bool uses_cookie = session && !(has_users() && request.header("authorization"));
  if (request.method != "GET" &&
      (is_from_another_page(request) || (uses_cookie && !request.header(kBrowserHeader))))
    return {{},
            Refusal{kOrigin,
                    "web pages may make changes only if they are served from this address and send "
                    "X-Tributary-Request; a proxy must forward the Host header"}};
  if (uses_cookie) return judge_user(session->user, session->role, needed);
  // A proxy may pass its own logins on to a port that has none.
  const auto authorization =
      has_users() || anonymous_ < needed ? request.header("authorization") : std::nullopt;
  if (!authorization) return judge_anonymous(request, needed);
  return judge_password(as_basic(request, *authorization), needed);
}

Verdict Access::judge_password(std::string_view authorization, Role needed) const {
  const User* user = find_user(users_, authorization);
  if (user == nullptr)
    return {{}, Refusal{Refusal::Kind::kWrongLogin, "the user name or the password is wrong"}};
  return judge_user(user->name, user->role, needed);
}

// Programs may use any name for this node, such as that of a load balancer. A page cannot hide its origin
// when it asks for a change.
Verdict Access::judge_program(const HttpRequest& request) const {
  using enum Refusal::Kind;
  if (request.method != "GET" && request.header("origin"))
    return {{}, Refusal{kOrigin, "web pages may not use the schema registry"}};
  if (request.header("user-agent").value_or("").starts_with("Mozilla/") &&
      !is_own_host(request.header("host").value_or("")))
    return {{}, Refusal{kHost, "a browser must use this node's address, or a name in admin.hosts"}};
  if (const auto authorization = request.header("authorization");
      authorization && (has_users() || has_programs())) {
    const User* program = find_user(programs_, *authorization);
    Verdict verdict = program != nullptr ? Verdict{{program->name, true}, std::nullopt}
                                         : judge_password(*authorization, Role::kView);
    verdict.caller.may_operate |= anonymous_programs_ == Role::kOperate;
    return verdict;
  }
  if (anonymous_programs_ != Role::kNone) return {{"", anonymous_programs_ == Role::kOperate}, std::nullopt};
  return {{},
          Refusal{kNoLogin,
                  "this request requires the credentials of a user in schema.registry.users, or of an admin "
                  "port user"}};
}

HttpResponse Access::response_to(const HttpRequest& request, const Refusal& refusal) const {
  HttpResponse response = refusal.to_response();
  const char* code = refusal.kind == Refusal::Kind::kRole ? "lacks_role" : "";
  if (request.path.starts_with("/v1/")) response = error_response(response.status, refusal.why, code);
  if (request.path.starts_with(kCatalogPath))
    response =
        catalog_error(response.status,
                      response.status == 401 ? "NotAuthorizedException" : "ForbiddenException", refusal.why);
  response.headers["X-Tributary-Logins"] = fmt::format("{}", fmt::join(logins(), ","));
  if (asks_to_forget(request)) response.headers["Set-Cookie"] = fmt::format("{}=; Max-Age=0", kForgetCookie);
  return response;
}

}  // namespace tributary::admin
