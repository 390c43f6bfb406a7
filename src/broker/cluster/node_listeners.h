// The ports of this node for clients, brokers and controllers, and the addresses that it advertises for them.
#pragma once
#include "security/node_security.h"
#include "tributary/config/resolve.h"
#include "tributary/net/listener.h"

namespace tributary::broker {

class NodeListeners {
 public:
  NodeListeners(Node& node, const config::Values& values, NodeSecurity& security)
      : node_(node), values_(values), security_(security) {}

  // The steps of a start, in this order. The first one also reads certificates and logins.
  Status resolve();
  Status bind();
  Status start(bool for_controllers);
  void stop();

  const config::Listeners& configured() const { return configured_; }
  std::vector<control::EndpointImage> client_endpoints() const;
  std::vector<Endpoint> controller_endpoints() const;
  std::string own_address() const;  // see Broker::bootstrap()
  void log() const;

 private:
  Status fill_hosts(std::vector<config::Listener>& advertised) const;
  net::Acceptor::Hooks accept_hooks(const net::BoundListener& listener);

  Node& node_;
  const config::Values& values_;  // as at the start
  NodeSecurity& security_;
  config::Listeners configured_;
  std::vector<std::unique_ptr<net::Acceptor>> acceptors_;
};

}  // namespace tributary::broker
