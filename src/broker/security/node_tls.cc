#include "security/node_tls.h"

#include "security/certificate_watch.h"
#include "shard/access_control.h"
#include "tributary/config/validate.h"
#include "tributary/transport/tls_checks.h"
#include "tributary/transport/tls_context.h"

namespace tributary::broker {
namespace {

using config::SecuritySettings;
using transport::NodeUse;

constexpr std::string_view kClientAuth = "ssl.client.auth";

bool is_listeners_own(const SecuritySettings& settings, std::string_view key) {
  return settings.name_of(key) != key;
}

// As in Kafka, SASL_SSL asks for certificates only by the listener's own setting. The login gives the name.
SecuritySettings tls_settings(const config::Values& values, std::string_view listener, bool has_login) {
  SecuritySettings settings = SecuritySettings::of_listener(values, listener);
  if (!has_login) return settings;
  if (!is_listeners_own(settings, kClientAuth)) settings.set(kClientAuth, "none");
  settings.set("ssl.principal.mapping.rules", "DEFAULT");
  return settings;
}

// A single node only connects to itself, for links and the HTTP API. It may do without, unless its file says
// that this listener is for brokers.
// The brokers of an only controller may trust other authorities than it does, so at a start it has no say. A
// reload only keeps stores from getting worse.
NodeUse use_among_nodes(const config::Values& values, const config::Listeners& listeners,
                        const config::Listener& listener, bool is_reload = true) {
  if (config::is_single_node(values) && !values.is_set("inter.broker.listener.name") &&
      !values.is_set("security.inter.broker.protocol"))
    return NodeUse::kNone;
  const bool by_brokers = listener.name == listeners.inter_broker && config::has_role(values, "broker");
  const bool by_voters = !listeners.controller.empty() && listener.name == listeners.controller.front() &&
                         (is_reload || config::quorum_size(values) > 1);
  if (!by_brokers && !by_voters) return NodeUse::kNone;
  const SecuritySettings settings = tls_settings(values, listener.name, config::has_sasl(listener.protocol));
  return settings.get(kClientAuth) == "none" ? NodeUse::kServer : NodeUse::kServerAndClient;
}

// For the connections of a broker to the controllers. Stores that it shares with the listener between brokers
// must not change for one of the two alone.
NodeUse use_without_listener(const config::Values& values, const config::Listeners& listeners,
                             const std::string& listener) {
  const auto between = std::ranges::find(listeners.bind, listeners.inter_broker, &config::Listener::name);
  if (between == listeners.bind.end()) return NodeUse::kNone;
  const bool by_certificate = listeners.controller_protocol == config::SecurityProtocol::kSsl;
  const auto is_shared = [&](const char* key) {
    return SecuritySettings::of_listener(values, listener).get(key) ==
           SecuritySettings::of_listener(values, between->name).get(key);
  };
  const char* const keys[] = {"ssl.keystore.location", "ssl.keystore.key", "ssl.truststore.location",
                              "ssl.truststore.certificates"};
  if (config::has_tls(between->protocol) && std::ranges::all_of(keys, is_shared))
    return by_certificate ? NodeUse::kServerAndClient : NodeUse::kServer;
  return by_certificate ? NodeUse::kClient : NodeUse::kNone;
}

config::Values with_dynamic_stores(config::Values values, const control::ConfigMap& dynamic) {
  for (const auto& [name, value] : dynamic) {
    if (!config::is_dynamic_store_setting(name)) continue;
    values.set(name, config::normalize_broker_config(name, value).value_or(value),
               {config::Source::kDynamic, ""});
  }
  return values;
}

std::string advertised_host_of(const config::Listeners& listeners, const std::string& name) {
  for (const auto* list : {&listeners.advertised, &listeners.controller_advertised}) {
    const auto found = std::ranges::find(*list, name, &config::Listener::name);
    if (found != list->end()) return found->host;
  }
  return {};
}

void check_tls_listener(config::LoadResult& loaded, const config::Listeners& listeners,
                        const config::Listener& listener) {
  const config::Values& values = loaded.values;
  const bool has_login = config::has_sasl(listener.protocol);
  const transport::ListenerToCheck checked{listener.name, tls_settings(values, listener.name, has_login),
                                           advertised_host_of(listeners, listener.name),
                                           use_among_nodes(values, listeners, listener, false)};
  const auto [errors, warnings] = transport::check_listener(checked, SystemClock().wall_ms());
  const std::string store = checked.settings.name_of("ssl.keystore.location");
  const std::string where = values.origin(values.is_set(store) ? store : "listeners").where;
  for (const std::string& error : errors) loaded.errors.push_back({where, error});
  for (const std::string& warning : warnings) {
    if (std::ranges::count(loaded.warnings, warning) == 0) loaded.warnings.push_back(warning);
  }
  const SecuritySettings written = SecuritySettings::of_listener(values, listener.name);
  if (written.get(kClientAuth) != checked.settings.get(kClientAuth)) {
    loaded.warnings.push_back(fmt::format(
        "ssl.client.auth does not apply to the SASL_SSL listener {}; to ask for certificates there, set {}",
        listener.name, checked.settings.name_of(kClientAuth)));
  }
}

// Returns the super users, if nodes have their names from certificates on this listener.
std::set<std::string> names_of_nodes(const config::Values& values, const std::string& listener) {
  const auto listeners = config::resolve_listeners(values);
  const auto authorizer = authorizer_of(values);
  if (!listeners || !authorizer) return {};
  constexpr auto kSsl = config::SecurityProtocol::kSsl;
  const bool of_brokers = listener == listeners->inter_broker && listeners->inter_broker_protocol == kSsl;
  const bool of_controllers = !listeners->controller.empty() && listener == listeners->controller.front() &&
                              listeners->controller_protocol == kSsl;
  std::set<std::string> names;
  for (const std::string& user : authorizer->super_users()) {
    if (of_brokers || of_controllers) names.emplace(security::Principal{user}.name());
  }
  return names;
}

}  // namespace

struct NodeTls::Impl {
  struct OfListener {
    std::string listener;
    bool has_login;
    std::shared_ptr<transport::ReloadableTls> tls;
  };

  explicit Impl(Node& shared) : node(shared), values(shared.values), watch(shared.problems, shared.jobs) {}

  Result<std::shared_ptr<transport::ReloadableTls>> open(transport::Side side, const std::string& listener,
                                                         bool has_login, NodeUse use,
                                                         std::string advertised_host = {}) {
    auto tls = transport::ReloadableTls::open(side, tls_settings(*values, listener, has_login), use,
                                              std::move(advertised_host));
    if (!tls) return fail(tls.error().code, fmt::format("listener {}: {}", listener, tls.error().message));
    (*tls)->keep_name_among(names_of_nodes(*values, listener));
    sides.push_back({listener, has_login, *tls});
    if (side == transport::Side::kClient) clients[listener] = *tls;
    watch.add(*tls, side == transport::Side::kServer ? listener : "");
    return tls;
  }

  Node& node;
  const std::shared_ptr<const config::Values> values;  // ssl.* in the files only changes with a restart
  std::vector<OfListener> sides;                       // fixed after the start
  std::map<std::string, std::shared_ptr<transport::ReloadableTls>> clients;  // among them, by listener
  control::ConfigMap dynamic;
  CertificateWatch watch;
};

NodeTls::NodeTls(Node& node) : impl_(std::make_unique<Impl>(node)) {}
NodeTls::~NodeTls() = default;

Result<std::shared_ptr<const transport::TlsServer>> NodeTls::server(const config::Listener& listener) {
  TRIBUTARY_ASSIGN(const config::Listeners listeners, config::resolve_listeners(*impl_->values));
  return impl_->open(transport::Side::kServer, listener.name, config::has_sasl(listener.protocol),
                     use_among_nodes(*impl_->values, listeners, listener),
                     advertised_host_of(listeners, listener.name));
}

// It accepts the same stores as the listener, if this node has that listener.
Result<std::shared_ptr<const transport::TlsClient>> NodeTls::client(const std::string& listener) {
  TRIBUTARY_ASSIGN(const config::Listeners listeners, config::resolve_listeners(*impl_->values));
  const auto own = std::ranges::find(listeners.bind, listener, &config::Listener::name);
  const NodeUse use = own != listeners.bind.end() ? use_among_nodes(*impl_->values, listeners, *own)
                                                  : use_without_listener(*impl_->values, listeners, listener);
  return impl_->open(transport::Side::kClient, listener, false, use);
}

Result<std::shared_ptr<const transport::TlsClient>> NodeTls::client(const SecuritySettings& settings) {
  TRIBUTARY_ASSIGN(auto tls, transport::ReloadableTls::open(transport::Side::kClient, settings));
  watch(tls);
  return tls;
}

void NodeTls::watch(const std::shared_ptr<transport::ReloadableTls>& tls) { impl_->watch.add(tls); }

void NodeTls::reconfigure(const control::ImagePtr& image) {
  if (impl_->sides.empty()) return;
  const control::ConfigMap none;
  const control::ConfigMap* found =
      image->find_config(control::ResourceType::kBroker, std::to_string(raw(impl_->node.node_id)));
  const control::ConfigMap& dynamic = found != nullptr ? *found : none;
  if (dynamic == impl_->dynamic) return;
  impl_->dynamic = dynamic;
  const config::Values values = with_dynamic_stores(*impl_->values, dynamic);
  bool changed = false;
  for (const auto& [listener, has_login, tls] : impl_->sides)
    changed |= tls->change_settings(tls_settings(values, listener, has_login));
  if (changed) impl_->watch.hurry();
}

Status NodeTls::check_change(const control::ConfigMap& dynamic,
                             const std::vector<std::string>& touched) const {
  const config::Values values = with_dynamic_stores(*impl_->values, dynamic);
  for (const auto& [listener, has_login, tls] : impl_->sides) {
    const std::string prefix = tls->name() + ".ssl.";
    if (std::ranges::none_of(touched, [&](const std::string& name) { return name.starts_with(prefix); }))
      continue;
    const Status good = tls->check_change(tls_settings(values, listener, has_login), SystemClock().wall_ms());
    if (!good) return fail(good.error().code, fmt::format("listener {}: {}", listener, good.error().message));
  }
  return {};
}

std::string NodeTls::own_subject(const std::string& listener) const {
  const auto client = impl_->clients.find(listener);
  if (client == impl_->clients.end()) return "";
  const auto certificates = client->second->certificates();
  return !certificates.empty() && certificates.front().is_leaf ? certificates.front().subject : "";
}

uint64_t NodeTls::changes() const { return impl_->watch.changes(); }

Status NodeTls::check_server(const std::string& listener, std::string_view chain,
                             const std::string& host) const {
  const auto client = impl_->clients.find(listener);
  return chain.empty() || client == impl_->clients.end() ? Status{}
                                                         : client->second->check_server(chain, host);
}

void NodeTls::report(MetricSink& sink) const { impl_->watch.report(sink); }

void check_tls(config::LoadResult& loaded) {
  const auto listeners = config::resolve_listeners(loaded.values);
  if (!listeners) return;  // the loader has said why
  const bool is_alone = config::is_single_node(loaded.values);
  for (const config::Listener& listener : listeners->bind) {
    const bool is_unused = is_alone && std::ranges::count(listeners->controller, listener.name) > 0;
    if (config::has_tls(listener.protocol) && !is_unused) check_tls_listener(loaded, *listeners, listener);
  }
  if (is_alone || !config::has_tls(listeners->controller_protocol) || !loaded.errors.empty()) return;
  const std::string& name = listeners->controller.front();
  if (const auto client = transport::make_tls_client(SecuritySettings::of_listener(loaded.values, name));
      !client) {
    loaded.errors.push_back({loaded.values.origin("controller.listener.names").where,
                             fmt::format("listener {}: {}", name, client.error().message)});
  }
}

}  // namespace tributary::broker
