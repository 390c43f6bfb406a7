// How this node reaches its own cluster as a client, with its own login.
#pragma once
#include "tributary/broker/broker.h"
#include "tributary/client/cluster.h"

namespace tributary {

// Only while the broker serves. Without a listener for other brokers, it has no address.
inline client::ClusterOptions own_cluster(const broker::Broker& broker) {
  return {.bootstrap = client::parse_addresses(broker.bootstrap()).value_or(std::vector<client::Address>()),
          .timeout = std::chrono::seconds(30),
          .security = broker.own_security(),
          .controller_security = broker.own_controller_security()};
}

}  // namespace tributary
