// How a client protects its connections and says who it is. Nodes, links and the tool have one for each kind
// of peer. Any thread.
#pragma once
#include <functional>
#include <memory>

#include "tributary/base/endpoint.h"
#include "tributary/sasl/client.h"
#include "tributary/transport/tls_context.h"

namespace tributary::client {

struct Security {
  std::shared_ptr<const transport::TlsClient> tls;  // null: plaintext
  std::shared_ptr<const sasl::Client> sasl;         // null: no login
  // Asked before each connection, and says why it must not be made. Null: every address is allowed.
  std::function<Status(const Endpoint&)> check_address;
};

// Reads security.protocol, sasl.mechanism and the ssl.* and sasl.* keys, as Kafka's clients do.
using MakeTls =
    std::function<Result<std::shared_ptr<const transport::TlsClient>>(const config::SecuritySettings&)>;
Result<Security> make_security(const config::SecuritySettings& settings,
                               const MakeTls& make_tls = transport::make_tls_client);

}  // namespace tributary::client
