// Registers this process with the active controller as one of the controllers (KIP-919). Apache Kafka's
// controllers only report registered controllers to clients, and learn the feature levels that each one
// supports from its registration. Control thread.
#pragma once
#include <memory>

#include "tributary/config/resolve.h"
#include "tributary/control/image.h"
#include "tributary/net/peer_channel.h"
#include "tributary/quorum/quorum.h"
#include "tributary/wire/messages/controller_registration.h"

namespace tributary::broker {

class ControllerRegistration {
 public:
  // `self` must outlive the object.
  ControllerRegistration(const net::Peers& controllers, const quorum::Voter& self,
                         config::SecurityProtocol protocol, const Uuid& process, bool has_authorizer);

  // To be called regularly. Does nothing if `image` has this process.
  void renew(const control::Image& image, const Endpoint& leader, int64_t now_ms);
  void close() { channel_->close(); }

 private:
  std::shared_ptr<net::PeerChannel> channel_;
  wire::ControllerRegistrationRequest request_;
  int64_t next_ms_ = 0;
  Offset registered_in_ = -1;  // the last image that had this process
};

}  // namespace tributary::broker
