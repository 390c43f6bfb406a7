// The two sides of TLS, made from Kafka's ssl.* settings. Any thread may use them. When their certificates
// are replaced, new connections get the new ones, and open connections continue.
#pragma once
#include <memory>
#include <string>

#include "tributary/transport/transport.h"

namespace tributary::transport {

class TlsServer {
 public:
  virtual ~TlsServer() = default;
  // Does little: all work is left to Transport::handshake().
  virtual std::unique_ptr<Transport> accept(Descriptor socket) const = 0;
};

class TlsClient {
 public:
  virtual ~TlsClient() = default;
  // The socket is connected to `host`, which the server's certificate has to name.
  virtual std::unique_ptr<Transport> connect(Descriptor socket, const std::string& host) const = 0;
};

}  // namespace tributary::transport
