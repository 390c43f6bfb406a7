// Finds out whether the network to an address is cut, or the process behind it has ended.
#pragma once
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <functional>

#include "tributary/base/endpoint.h"

namespace tributary::net {

enum class Reach { kConnected, kRefused, kCut, kOwnFault };

// Connects to `to`, and calls `done` once. The peer's system accepts a connection however busy its process
// is, but only if packets pass in both directions. A fault of this machine, such as a name that it cannot
// resolve, does not count as a cut.
void check_connection(boost::asio::io_context& context, const Endpoint& to, std::chrono::milliseconds timeout,
                      std::function<void(Reach)> done);
// A refusal counts as a cut, because firewalls refuse, too.
void check_for_cut(boost::asio::io_context& context, const Endpoint& to, std::chrono::milliseconds timeout,
                   std::function<void(bool is_cut)> done);

// Calls `done` if nothing listens at `to`. While a process lives, it accepts connections and keeps them. The
// system still accepts them for a process that is being ended, but resets them a moment later: then this
// connects again.
void when_refused(boost::asio::io_context& context, const Endpoint& to, std::function<void()> done);

}  // namespace tributary::net
