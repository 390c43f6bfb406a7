// A listener through which connections arrive.
#pragma once
#include <memory>
#include <string>

#include "tributary/config/resolve.h"
#include "tributary/net/executors.h"
#include "tributary/sasl/server.h"
#include "tributary/transport/tls.h"

namespace tributary::net {

struct BoundListener {
  std::string name;
  config::SecurityProtocol protocol = config::SecurityProtocol::kPlaintext;
  std::string host;  // empty: every interface
  uint16_t port = 0;
  bool for_controllers = false;                          // serves the controllers' APIs, not the clients'
  std::shared_ptr<const transport::TlsServer> tls = {};  // set if the protocol has TLS
  std::shared_ptr<const sasl::Server> sasl = {};         // set if it has SASL
  // Computes handshakes and logins, so that they delay neither requests nor the clients of other listeners.
  std::shared_ptr<WorkerPool> workers = {};
};

}  // namespace tributary::net
