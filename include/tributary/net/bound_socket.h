// A socket that is bound to the address of a listener.
#pragma once
#include <boost/asio/ip/tcp.hpp>
#include <string>

#include "tributary/base/descriptor.h"
#include "tributary/base/result.h"

namespace tributary::net {

struct BoundSocket {
  Descriptor socket;
  boost::asio::ip::tcp::endpoint address;
};

// Binds to the first address of `host`. An empty host is every interface, with IPv6 if the machine has it.
// The error is kInvalidArgument if another attempt fails the same way.
Result<BoundSocket> bind_socket(const std::string& host, uint16_t port);

}  // namespace tributary::net
