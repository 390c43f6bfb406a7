// Finds out whether the network to an address is cut.
#pragma once
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <functional>

#include "tributary/base/endpoint.h"

namespace tributary::net {

enum class Reach { kConnected, kCut, kOwnFault };

// Connects to `to`, and calls `done` once. The peer's system accepts a connection however busy its process
// is, but only if packets pass in both directions. A fault of this machine, such as a name that it cannot
// resolve, does not count as a cut.
void check_connection(boost::asio::io_context& context, const Endpoint& to,
                      std::chrono::milliseconds patience, std::function<void(Reach)> done);
void check_for_cut(boost::asio::io_context& context, const Endpoint& to, std::chrono::milliseconds patience,
                   std::function<void(bool is_cut)> done);

}  // namespace tributary::net
