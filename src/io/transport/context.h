// Everything that one side needs for handshakes, as its settings and files were at one time. It never
// changes, so any thread may use it. Each has its own keys for session tickets: a session cannot be resumed
// on another listener, or after a reload.
#pragma once
#include <memory>
#include <string>

#include "principal_rules.h"
#include "stores.h"
#include "tributary/transport/reloadable_tls.h"

namespace tributary::transport {

struct Context {
  Side side = Side::kServer;
  config::SecuritySettings settings;
  Stores stores;
  std::vector<CertificateInUse> certificates;  // of the stores
  PrincipalRules rules;
  bool checks_host = true;
  Owned<SSL_CTX, SSL_CTX_free> openssl;
};

Result<std::shared_ptr<const Context>> make_context(Side side, const config::SecuritySettings& settings);

// `host` is the server that a client has connected to.
std::unique_ptr<Transport> make_tls_transport(std::shared_ptr<const Context> context, Descriptor socket,
                                              std::string host);

}  // namespace tributary::transport
