#include "security/node_security.h"

#include "shard/access_control.h"
#include "shard/anonymous_clients.h"
#include "shard/quota_meters.h"
#include "shard/shard.h"
#include "tributary/control/quotas.h"

namespace tributary::broker {

NodeSecurity::NodeSecurity(Node& node) : node_(node), tls_(node), sasl_(node) { node.security = this; }

Status NodeSecurity::open(const config::Listeners& listeners) {
  for (const config::Listener& listener : listeners.bind) {
    const bool is_unused =
        std::ranges::count(listeners.controller, listener.name) > 0 && node_.is_single_node;
    if (!is_unused) TRIBUTARY_TRY(open_listener(listener));
  }
  if (!node_.is_single_node && !listeners.controller.empty()) {
    TRIBUTARY_ASSIGN(node_.to_controllers,
                     own_client(listeners.controller.front(), listeners.controller_protocol, true));
  }
  auto to_brokers = own_client(listeners.inter_broker, listeners.inter_broker_protocol, false);
  if (to_brokers) return node_.to_brokers = std::move(*to_brokers), Status{};
  if (!node_.is_single_node && config::has_role(*node_.values, "broker"))
    return tl::unexpected(to_brokers.error());
  // Such a node replicates nothing, so it can work without. check_security() has warned of it.
  Error why{Errc::kDenied, fmt::format("this node cannot connect to listener {}: {}", listeners.inter_broker,
                                       to_brokers.error().message)};
  node_.to_brokers.check_address = [why = std::move(why)](const Endpoint&) -> Status {
    return tl::unexpected(why);
  };
  return {};
}

Status NodeSecurity::open_listener(const config::Listener& listener) {
  net::BoundListener& bound =
      listeners_[listener.name] = {listener.name, listener.protocol, listener.host, listener.port};
  if (config::has_tls(listener.protocol)) {
    TRIBUTARY_ASSIGN(bound.tls, tls_.server(listener));
  }
  if (config::has_sasl(listener.protocol)) {
    TRIBUTARY_ASSIGN(bound.sasl, sasl_.server(listener));
  }
  return {};
}

Result<client::Security> NodeSecurity::own_client(const std::string& listener,
                                                  config::SecurityProtocol protocol, bool of_controllers) {
  client::Security security;
  if (config::has_tls(protocol)) {
    TRIBUTARY_ASSIGN(security.tls, tls_.client(listener));
  }
  if (config::has_sasl(protocol)) {
    TRIBUTARY_ASSIGN(security.sasl, sasl_.client(listener, of_controllers));
  }
  return security;
}

net::BoundListener NodeSecurity::protect(const config::Listener& listener, bool for_controllers) const {
  net::BoundListener bound = listeners_.at(listener.name);
  bound.for_controllers = for_controllers;
  if (bound.protocol != config::SecurityProtocol::kPlaintext)
    bound.workers = std::make_shared<net::LoginWorkers>(for_controllers ? 0 : 1 + node_.shards.size() / 2);
  return bound;
}

void NodeSecurity::reconfigure(const control::ImagePtr& image) {
  node_.control.assert_owner();
  tls_.reconfigure(image);
  sasl_.reconfigure(image);
  if (!image_ || !control::have_same_quotas(*image_, *image)) share_quotas(*image);
  image_ = image;
}

void NodeSecurity::share_quotas(const control::Image& image) {
  auto quotas = std::make_shared<const security::QuotaTable>(control::read_quotas(image));
  if (quotas->empty()) quotas.reset();
  for (auto& shard : node_.shards) shard->post([&shard = *shard, quotas] { shard.set_quotas(quotas); });
}

void NodeSecurity::report(MetricSink& sink) const {
  uint64_t handshakes = 0, refusals = 0;
  for (const auto& shard : node_.shards) {
    handshakes += shard->net_probe().tls_handshakes.value();
    refusals += shard->net_probe().refused_logins.value();
  }
  sink.counter("tributary_network_tls_handshakes_total", "TLS handshakes that have succeeded.", {},
               static_cast<double>(handshakes));
  sink.counter("tributary_network_refused_logins_total",
               "Connections closed because the TLS handshake or authentication failed.", {},
               static_cast<double>(refusals));
  node_.access_control->audit.report(sink);
  node_.anonymous_clients->report(sink);
  node_.quota_meters->report(sink);
  tls_.report(sink);
  sasl_.report(sink);
}

}  // namespace tributary::broker
