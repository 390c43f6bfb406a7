#include "cluster/node_listeners.h"

#include <unistd.h>

#include "security/unauthenticated_listener.h"
#include "shard/shard.h"
#include "tributary/base/endpoint.h"
#include "tributary/control/current_settings.h"

namespace tributary::broker {
namespace {

std::string local_host_name() {
  char name[256] = "localhost";
  gethostname(name, sizeof name - 1);
  return name;
}

}  // namespace

// An address that is not given is the machine's name.
Status NodeListeners::fill_hosts(std::vector<config::Listener>& advertised) const {
  for (config::Listener& listener : advertised) {
    if (!listener.host.empty()) continue;
    listener.host = local_host_name();
    if (!config::is_reachable(values_, listener.host))
      return fail(
          Errc::kInvalidArgument,
          fmt::format("set advertised.listeners: clients on other machines cannot reach this broker at {}",
                      listener.host));
  }
  return {};
}

Status NodeListeners::resolve() {
  TRIBUTARY_ASSIGN(configured_, config::resolve_listeners(values_));
  TRIBUTARY_TRY(fill_hosts(configured_.advertised));
  TRIBUTARY_TRY(fill_hosts(configured_.controller_advertised));
  node_.inter_broker_listener = configured_.inter_broker;
  return security_.open(configured_);
}

Status NodeListeners::bind() {
  const auto is_controller = [&](const std::string& name) {
    return std::find(configured_.controller.begin(), configured_.controller.end(), name) !=
           configured_.controller.end();
  };
  for (const config::Listener& bound : configured_.bind) {
    const bool for_controllers = is_controller(bound.name);
    if (for_controllers && !config::is_cluster_controller(values_))
      continue;  // there is no peer that could use it
    node_.listeners.push_back(security_.protect(bound, for_controllers));
  }
  for (net::BoundListener& listener : node_.listeners) {
    auto acceptor = std::make_unique<net::Acceptor>(*node_.shards[0], listener, accept_hooks(listener));
    TRIBUTARY_TRY(acceptor->bind(listener.host, listener.port));
    listener.port = acceptor->port();
    acceptors_.push_back(std::move(acceptor));
  }
  return {};
}

// On the first shard. Other brokers have a limit of their own where they have a listener of their own, so
// that clients that take all connections do not keep them out.
net::Acceptor::Hooks NodeListeners::accept_hooks(const net::BoundListener& listener) {
  net::Acceptor::Hooks hooks;
  hooks.limits = [this, &listener, &here = *node_.shards[0]] {
    // The other controllers come before there is an image.
    if (listener.for_controllers) return net::Acceptor::ConnectionLimits{SIZE_MAX, SIZE_MAX, INT32_MAX};
    const auto limit = [&](std::string_view name) {
      return control::broker_number(*here.image(), here.values(), node_.node_id, name);
    };
    const bool for_brokers = node_.listeners.size() > 1 && listener.name == node_.inter_broker_listener;
    const size_t most = for_brokers ? SIZE_MAX
                                    : std::min(static_cast<size_t>(limit("max.connections")),
                                               node_.network.limits.max_connections);
    return net::Acceptor::ConnectionLimits{most, static_cast<size_t>(limit("max.connections.per.ip")),
                                           limit("max.connection.creation.rate")};
  };
  hooks.hand_over = [this, &listener, next = size_t{0}](Descriptor socket, const auto& peer,
                                                        net::ConnectionCounts::Place place) mutable {
    node_.shards[0]->submit(
        next, [peer, &listener, socket = std::move(socket), place = std::move(place)](Shard& shard) mutable {
          shard.accept(std::move(socket), peer, listener, std::move(place));
        });
    next = (next + 1) % node_.shards.size();
  };
  return hooks;
}

// Most trouble with a new broker is an advertised address that clients cannot reach.
void NodeListeners::log() const {
  const auto advertised = client_endpoints();
  for (const net::BoundListener& listener : node_.listeners) {
    const auto at = std::ranges::find(advertised, listener.name, &control::EndpointImage::listener);
    std::string told =
        at == advertised.end() ? "not advertised" : "advertised as " + join_address(at->host, at->port);
    if (listener.for_controllers) told = "for controllers and brokers";
    spdlog::info("listener {}: listening on {}, {}", listener.name,
                 listening_address(listener.host, listener.port), told);
    if (const auto warning = authentication_warning(values_, listener.name, listener.protocol, listener.host))
      spdlog::warn("{}", *warning);
  }
}

std::vector<control::EndpointImage> NodeListeners::client_endpoints() const {
  std::vector<control::EndpointImage> endpoints;
  for (const config::Listener& advertised : configured_.advertised) {
    const auto bound =
        std::find_if(node_.listeners.begin(), node_.listeners.end(),
                     [&](const net::BoundListener& one) { return one.name == advertised.name; });
    if (bound == node_.listeners.end()) continue;
    const uint16_t port = advertised.port != 0 ? advertised.port : bound->port;
    endpoints.push_back({advertised.name, advertised.host, port, static_cast<int16_t>(advertised.protocol)});
  }
  return endpoints;
}

std::vector<Endpoint> NodeListeners::controller_endpoints() const {
  std::vector<Endpoint> endpoints;
  endpoints.reserve(configured_.controller_advertised.size());
  for (const config::Listener& one : configured_.controller_advertised)
    endpoints.push_back({one.name, one.host, one.port});
  return endpoints;
}

Status NodeListeners::start(bool for_controllers) {
  for (size_t i = 0; i < acceptors_.size(); ++i) {
    if (node_.listeners[i].for_controllers == for_controllers) TRIBUTARY_TRY(acceptors_[i]->start());
  }
  return {};
}

std::string NodeListeners::own_address() const {
  const auto& all = node_.listeners;
  const auto own = std::ranges::find(all, node_.inter_broker_listener, &net::BoundListener::name);
  if (own == all.end()) return "";
  // The certificate names the advertised host.
  for (const auto& advertised : client_endpoints()) {
    if (own->tls && advertised.listener == own->name) return join_address(advertised.host, advertised.port);
  }
  return join_address(is_every_interface(own->host) ? "127.0.0.1" : own->host, own->port);
}

void NodeListeners::stop() {
  for (auto& acceptor : acceptors_) acceptor->stop();
}

}  // namespace tributary::broker
