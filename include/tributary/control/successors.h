// A node without node.id that comes back with an empty disk gets a new id. Its address tells whose place it
// has taken.
#pragma once
#include "tributary/control/image.h"

namespace tributary::control {

// Returns another broker that runs at the addresses of this one, or kNoNode.
inline NodeId broker_in_place_of(const Image& image, const BrokerImage& broker) {
  for (const auto& [id, other] : image.brokers()) {
    if (id != broker.id && !other->fenced && other->endpoints == broker.endpoints) return id;
  }
  return kNoNode;
}

}  // namespace tributary::control
