// A listener through which connections arrive.
#pragma once
#include <memory>
#include <string>

#include "tributary/config/resolve.h"
#include "tributary/net/login_workers.h"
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
  std::shared_ptr<LoginWorkers> workers = {};            // set if it has either
};

}  // namespace tributary::net
