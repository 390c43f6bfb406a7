// The APIs on the controllers' listener: what voters, brokers and tools ask a controller. Requests that a
// broker passes on in an Envelope (KIP-590) are answered by the same functions.
#pragma once
#include "controller/controller_service.h"
#include "shard/api.h"
#include "tributary/net/peer_channel.h"

namespace tributary::broker {

const ApiTable& controller_api_table();
// Answers a request of this node's own broker. Control thread.
void serve_own_broker(QuorumNode& node, ByteView frame, const net::PeerChannel::LocalPeer::Respond& respond);

}  // namespace tributary::broker
