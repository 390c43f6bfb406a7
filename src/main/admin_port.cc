#include "admin_port.h"

#include <netdb.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <algorithm>

#include "admin_routes.h"
#include "route_rights.h"
#include "tributary/admin/prometheus.h"
#include "tributary/admin/url.h"
#include "tributary/base/endpoint.h"
#include "tributary/config/resolve.h"
#include "tributary/transport/reloadable_tls.h"

namespace tributary {
namespace {

constexpr size_t kLongestLoggedPath = 200;
constexpr std::string_view kRefusalNames[] = {"no_login", "wrong_login", "role", "host", "origin", "remote"};

// Returns null for plaintext.
Result<std::shared_ptr<transport::ReloadableTls>> tls_of_admin_port(const config::Values& values) {
  const config::SecuritySettings given(values, {"admin.ssl."});
  const auto asks_for_tls = [](const auto& entry) { return !entry.second.value.empty(); };
  if (std::ranges::none_of(given.entries(), asks_for_tls)) return nullptr;
  return transport::ReloadableTls::open(transport::Side::kServer,
                                        config::SecuritySettings(values, {"admin."}));
}

bool is_beyond_loopback(const std::string& address) {
  return !address.empty() && !is_loopback(split_address(address).host);
}

// Returns why a port of a secured node is of no use, or gives passwords away.
std::string fault_of_ports(const config::Values& values, const admin::Access& access, bool has_tls) {
  const bool is_remote = is_beyond_loopback(values.get_string("admin.listen"));
  const auto has_any = [&](std::initializer_list<std::string_view> settings) {
    return std::ranges::any_of(settings, [&](std::string_view one) { return values.is_set(one); });
  };
  const bool is_unchosen =
      admin::protects_kafka_ports(values) &&
      !has_any({"admin.anonymous.role", "admin.users.view", "admin.users.operate", "admin.oidc.issuer"});
  if (is_unchosen && is_remote)
    return "the Kafka listeners are protected, so the admin port needs users: set admin.users.view and "
           "admin.users.operate. admin.anonymous.role=operate lets everybody bypass that protection, and "
           "admin.anonymous.role=none leaves only the health probes";
  if (is_unchosen && !registry_address(values).empty() &&
      !has_any({"schema.registry.users", "schema.registry.anonymous.role"}))
    return "the Kafka listeners are protected, so the schema registry needs users: set "
           "schema.registry.users, "
           "or schema.registry.anonymous.role=operate to admit clients without a password";
  const bool takes_passwords =
      (access.has_users() && is_remote) ||
      ((access.has_users() || access.has_programs()) && is_beyond_loopback(registry_address(values)));
  const auto listeners = config::resolve_listeners(values).value_or(config::Listeners());
  if (takes_passwords && !has_tls && !values.is_set("admin.ssl.keystore.location") &&
      std::ranges::any_of(listeners.bind, config::has_tls, &config::Listener::protocol))
    return "the Kafka listeners use TLS, but the passwords of HTTP clients would cross the network in "
           "plaintext: "
           "set admin.ssl.keystore.location to the node's key store, or to an empty value for plain HTTP";
  return {};
}

std::string doubt_about_admin_port(const config::Values& values, const admin::Access& access, bool has_tls) {
  const std::string address = values.get_string("admin.listen");
  const bool is_local = is_loopback(split_address(address).host);
  if (address.empty()) return {};
  if (access.anonymous_role() == admin::Role::kOperate && (!is_local || admin::protects_kafka_ports(values)))
    return fmt::format(
        "the admin port has no authentication: everyone who can reach {} can remove brokers and change "
        "links; "
        "set admin.users.operate and admin.users.view",
        address);
  if (access.has_users() && !has_tls && !is_local)
    return "passwords of the admin port cross the network in plaintext; set admin.ssl.keystore.location";
  return {};
}

std::string doubt_about_registry(const config::Values& values, const admin::Access& access, bool has_tls) {
  const std::string address = registry_address(values);
  if (address.empty() || is_loopback(split_address(address).host)) return {};
  if (access.anonymous_programs_role() == admin::Role::kOperate &&
      values.get_string("authorizer.class.name").empty() && !values.is_set("schema.registry.anonymous.role"))
    return fmt::format(
        "the schema registry has no authentication: everyone who can reach {} can delete schemas; set "
        "schema.registry.users",
        address);
  if ((access.has_users() || access.has_programs()) && !has_tls)
    return "passwords of the schema registry cross the network in plaintext; set admin.ssl.keystore.location";
  return {};
}

std::vector<std::string> names_of_this_machine() {
  std::array<char, 256> name{};
  if (gethostname(name.data(), name.size() - 1) != 0) return {};
  std::vector<std::string> names = {name.data(), std::string(name.data(), std::strcspn(name.data(), "."))};
  addrinfo wanted{}, *found = nullptr;
  wanted.ai_flags = AI_CANONNAME;
  if (getaddrinfo(name.data(), nullptr, &wanted, &found) != 0) return names;
  if (found->ai_canonname != nullptr) names.emplace_back(found->ai_canonname);
  freeaddrinfo(found);
  return names;
}

// The other controllers' names do no harm: whoever owns them belongs to the cluster.
std::vector<std::string> names_of_this_node(const config::Values& values) {
  std::vector<std::string> names = names_of_this_machine();
  const std::string own = values.get_string("admin.listen");
  names.emplace_back(split_address(own).host);
  for (const std::string& server : config::quorum_servers(values))
    names.emplace_back(split_address(std::string_view(server).substr(server.find('@') + 1)).host);
  const auto listeners = config::resolve_listeners(values).value_or(config::Listeners());
  for (const auto* list : {&listeners.bind, &listeners.advertised, &listeners.controller_advertised})
    for (const config::Listener& listener : *list) names.push_back(listener.host);
  return names;
}

std::string caller_of(const admin::Caller& caller, const admin::HttpRequest& request) {
  return fmt::format("{} from {}", caller.user.empty() ? "ANONYMOUS" : caller.user, request.peer);
}

// It stands for a - in the path. The rest of a query may have a secret by mistake.
std::string name_in_query(const admin::HttpRequest& request) {
  std::string shown;
  for (const auto& [option, value] : admin::parse_query(request.query).value_or(admin::Query())) {
    if (option == "name") shown = "?name=" + value;
  }
  return shown;
}

std::string summary_of(const admin::HttpRequest& request) {
  return fmt::format(
      "{:?}", (request.method + " " + request.path + name_in_query(request)).substr(0, kLongestLoggedPath));
}

// No log level hides these lines, because a caller can change the level.
void audit(const std::string& text) {
  const auto log = spdlog::default_logger()->clone("admin");
  log->set_level(spdlog::level::info);
  log->info("audit: admin port: {}", text);
}

// The first line is there even if the change never ends. Bodies are left out: they may have a secret by
// mistake.
admin::HttpResponse run_and_log(const admin::HttpServer::Handler& handler,
                                const admin::HttpRequest& request) {
  if (!admin::is_change(request)) return handler(request);
  audit(fmt::format("{} asks for {}", caller_of(request.caller, request), summary_of(request)));
  admin::HttpResponse response = handler(request);
  audit(fmt::format("{} of {} ended with {}", summary_of(request), caller_of(request.caller, request),
                    response.status));
  return response;
}

}  // namespace

void check_admin_port(config::LoadResult& loaded) {
  const config::Values& values = loaded.values;
  if (values.get_string("admin.listen").empty() && registry_address(values).empty()) return;
  const auto access = admin::Access::from(values, {});
  const auto tls = tls_of_admin_port(values);
  if (!access) loaded.errors.push_back({"admin port", access.error().message});
  if (!tls) loaded.errors.push_back({"admin port", tls.error().message});
  const SystemClock clock;
  if (const auto sign_on = web::SingleSignOn::from(values, clock, nullptr); !sign_on)
    loaded.errors.push_back({"admin port", sign_on.error().message});
  if (!access || !tls) return;
  if (std::string fault = fault_of_ports(values, *access, *tls != nullptr); !fault.empty())
    return loaded.errors.push_back({"admin port", std::move(fault)});
  for (const std::string& doubt : {doubt_about_admin_port(values, *access, *tls != nullptr),
                                   doubt_about_registry(values, *access, *tls != nullptr)})
    if (!doubt.empty()) loaded.warnings.push_back(doubt);
}

AdminPort::AdminPort(broker::Broker& broker, const Clock& clock, const config::Values& values)
    : broker_(broker), clock_(clock), node_(broker, values) {
  for (AdminRoute& route : admin_routes(broker, node_, api_, [this] { return metrics(); })) {
    auto logged = [handler = std::move(route.handler)](const auto& request) {
      return run_and_log(handler, request);
    };
    if (route.method.empty()) {
      http_.route_below(route.path, std::move(logged), std::move(route.sorter));
    } else {
      http_.route(route.method, route.path, std::move(logged));
    }
  }
  http_.route_below(
      "/auth/", [this](const admin::HttpRequest& request) { return sign_on(request); },
      [](const admin::HttpRequest&) { return admin::Treatment{admin::Lane::kSignOns}; });
  http_.guard([this](admin::HttpRequest& request) { return guard(request); });
}

Result<std::shared_ptr<const AdminPort::Logins>> AdminPort::read_logins(const config::Values& values) const {
  const auto before = logins();
  TRIBUTARY_ASSIGN(admin::Access access, admin::Access::from(values, own_names_));
  TRIBUTARY_ASSIGN(auto next,
                   web::SingleSignOn::from(values, clock_, before ? before->sign_on.get() : nullptr));
  return std::make_shared<const Logins>(Logins{std::move(access), std::move(next)});
}

std::shared_ptr<const AdminPort::Logins> AdminPort::logins() const {
  const Lock lock(mutex_);
  return logins_;
}

Status AdminPort::start(const config::Values& values) {
  const std::string address = values.get_string("admin.listen"), for_schemas = registry_address(values);
  if (address.empty() && for_schemas.empty()) return {};
  own_names_ = names_of_this_node(values);
  TRIBUTARY_ASSIGN(const auto first, read_logins(values));
  {
    const Lock lock(mutex_);
    logins_ = first;
  }
  if (first->access.logins().empty() && first->access.anonymous_role() == admin::Role::kNone)
    spdlog::info(
        "admin port: only the health probes are available, because admin.users.view and admin.users.operate "
        "list no users; see also admin.anonymous.role");
  TRIBUTARY_ASSIGN(const auto tls, tls_of_admin_port(values));
  if (tls) broker_.watch_certificates(tls);
  if (!for_schemas.empty()) {
    registry_.emplace(broker_, [this](const auto& request) {
      return noted(logins()->access.judge_program(request), request);
    });
    TRIBUTARY_TRY(listen(registry_->http, "schema registry", "schema.registry.listen", for_schemas, tls));
  }
  if (address.empty()) return {};
  TRIBUTARY_TRY(listen(http_, "admin port", "admin.listen", address, tls));
  const std::string_view host = split_address(address).host;
  spdlog::info("console: {}://{}/", tls ? "https" : "http",
               join_address(is_every_interface(host) ? "localhost" : host, http_.port()));
  return {};
}

Status AdminPort::listen(admin::HttpServer& server, std::string_view name, const std::string& setting,
                         const std::string& address, const std::shared_ptr<transport::ReloadableTls>& tls) {
  server.use_tls(tls, [this](const std::string& peer, const Error& error) {
    ++failed_handshakes_;
    log_refusal(peer, error.message);
  });
  TRIBUTARY_TRY(server.start(address, setting));
  spdlog::info("{}: listening on {}{}", name, listening_address(split_address(address).host, server.port()),
               tls ? " with TLS" : "");
  return {};
}

void AdminPort::stop() {
  stops_ = true;
  registry_.reset();
  http_.stop();
}

void AdminPort::reload(const config::Values& values) {
  auto next = read_logins(values);
  if (!next)
    return spdlog::error("admin port: cannot reload the users, so the previous ones remain in effect: {}",
                         next.error().message);
  const Lock lock(mutex_);
  if (logins_ && logins_->access.anonymous_role() < (*next)->access.anonymous_role())
    spdlog::warn(
        "admin port: unauthenticated clients now have more permissions than before; see "
        "admin.anonymous.role");
  logins_ = std::move(*next);
}

std::optional<admin::HttpResponse> AdminPort::guard(admin::HttpRequest& request) {
  const auto now = logins();
  admin::Verdict verdict =
      now->access.judge(request, now->sign_on ? now->sign_on->session_of(request) : std::nullopt);
  if (!verdict.refusal) verdict.refusal = refusal_by_acls(broker_, verdict.caller, request);
  verdict = noted(std::move(verdict), request);
  request.caller = verdict.caller;
  if (!verdict.refusal) return std::nullopt;
  return now->access.response_to(request, *verdict.refusal);
}

admin::Verdict AdminPort::noted(admin::Verdict verdict, const admin::HttpRequest& request) {
  if (!verdict.refusal) return verdict;
  ++refused_.at(static_cast<size_t>(verdict.refusal->kind));
  log_refusal(caller_of(verdict.caller, request),
              fmt::format("{}: {}", summary_of(request), verdict.refusal->why));
  return verdict;
}

admin::HttpResponse AdminPort::sign_on(const admin::HttpRequest& request) {
  const auto now = logins();
  if (!now->sign_on)
    return {.status = 404, .body = "single sign-on is not configured on this node; see admin.oidc.issuer\n"};
  web::SingleSignOn::Outcome outcome = now->sign_on->answer(request, stops_);
  if (!outcome.event.empty()) audit(outcome.event);
  if (!outcome.failure.empty()) {
    ++failed_sign_ons_;
    log_refusal("the single sign-on from " + request.peer, outcome.failure);
  }
  return std::move(outcome.response);
}

void AdminPort::log_refusal(std::string_view peer, std::string_view why) {
  constexpr int64_t kSecond = 1'000'000'000;
  if (clock_.monotonic_ns() < quiet_until_ns_) return;
  quiet_until_ns_ = clock_.monotonic_ns() + kSecond;
  spdlog::warn("admin port: refused {}: {}", peer, why);
}

std::string AdminPort::metrics() const {
  return admin::render_metrics([this](MetricSink& sink) {
    const auto count = [&](std::string_view reason, uint64_t refusals) {
      sink.counter("tributary_admin_refusals_total",
                   "Requests and TLS handshakes that the admin port has refused", {{"reason", reason}},
                   static_cast<double>(refusals));
    };
    count("tls", failed_handshakes_);
    count("sign_on", failed_sign_ons_);
    for (size_t kind = 0; kind < refused_.size(); ++kind) count(kRefusalNames[kind], refused_[kind]);
  });
}

}  // namespace tributary
