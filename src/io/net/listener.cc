#include "tributary/net/listener.h"

#include <netinet/in.h>
#include <spdlog/spdlog.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstring>

#include "tributary/base/endpoint.h"
#include "tributary/net/bound_socket.h"

namespace tributary::net {

using boost::asio::ip::tcp;

namespace {

// A limit, so that the thread can also serve requests while many connections arrive.
constexpr int kAcceptedAtOnce = 32;
constexpr auto kRetryAfter = std::chrono::milliseconds(100);

// A socket for IPv4 and IPv6 gives IPv4 addresses in IPv6 form. Limits and logs need them in IPv4 form.
tcp::endpoint plain(const tcp::endpoint& peer) {
  namespace ip = boost::asio::ip;
  if (!peer.address().is_v6() || !peer.address().to_v6().is_v4_mapped()) return peer;
  return {ip::make_address_v4(ip::v4_mapped, peer.address().to_v6()), peer.port()};
}

}  // namespace

Acceptor::Acceptor(IoThread& thread, const BoundListener& listener, Hooks hooks)
    : thread_(thread), listener_(listener), hooks_(std::move(hooks)) {}

Status Acceptor::bind(const std::string& host, uint16_t port) {
  auto bound = bind_socket(host, port);
  if (!bound)
    return fail(bound.error().code,
                fmt::format("listener {}://{}: {}; stop the process that is using this port, or choose "
                            "another address in listeners",
                            listener_.name, join_address(host, port), bound.error().message));
  socket_ = std::move(bound->socket);
  port_ = bound->address.port();
  return {};
}

Status Acceptor::start() {
  const std::string where = "listener " + listener_.name;
  if (::listen(socket_.get(), SOMAXCONN) < 0)
    return fail(Errc::kIo, fmt::format("{}: {}", where, std::strerror(errno)));
  // Posted, so that the shard first takes the metadata image that was posted before.
  thread_.post([this] {
    if (const Status watched = thread_.loop().watch(socket_.get(), EPOLLIN, *this); !watched)
      spdlog::critical("listener {}: {}", listener_.name, watched.error().message);
  });
  return {};
}

void Acceptor::stop() {
  thread_.post([this] {
    retry_.cancel();
    thread_.loop().forget(*this);
    socket_.close();
  });
}

void Acceptor::on_ready(uint32_t) {
  for (int i = 0; i < kAcceptedAtOnce && socket_; ++i) {
    if (!accept_one()) return;
  }
}

// Returns false if no connection is waiting, or if none may be accepted for a while.
bool Acceptor::accept_one() {
  Endpoint peer;
  auto size = static_cast<socklen_t>(peer.capacity());
  Descriptor socket(::accept4(socket_.get(), peer.data(), &size, SOCK_NONBLOCK | SOCK_CLOEXEC));
  if (!socket) {
    if (errno == EAGAIN) return false;
    if (errno == ECONNABORTED || errno == EINTR) return true;
    warn(fmt::format("cannot accept a connection: {}", std::strerror(errno)));
    // For example, no file descriptor is free. Trying again at once would only use CPU time.
    pause_for(kRetryAfter);
    return false;
  }
  peer.resize(size);
  const ConnectionLimits limits = hooks_.limits();
  hand_over(std::move(socket), plain(peer), limits);
  const std::chrono::nanoseconds delay(
      thread_.net_context().connection_rate.take(thread_.now_ns(), limits.creation_rate));
  if (delay.count() <= 0) return true;
  pause_for(delay);
  return false;
}

void Acceptor::pause_for(std::chrono::nanoseconds delay) {
  thread_.loop().change(*this, 0);
  retry_ = thread_.timers().after(delay, [this] { thread_.loop().change(*this, EPOLLIN); });
}

void Acceptor::hand_over(Descriptor socket, const Endpoint& peer, const ConnectionLimits& limits) {
  NetContext& context = thread_.net_context();
  const auto own = context.limits.max_connections_of.find(peer.address());
  auto place = context.connection_counts.take(
      peer.address(), limits.connections,
      own == context.limits.max_connections_of.end() ? limits.per_ip : own->second);
  if (!place) {
    thread_.net_probe().connections_refused.add_unshared();
    return warn(
        fmt::format("refusing a connection from {}: max.connections or max.connections.per.ip is reached",
                    peer.address().to_string()));
  }
  hooks_.hand_over(std::move(socket), peer, std::move(*place));
}

void Acceptor::warn(const std::string& what) {
  if (log_.allow(thread_.now_ns())) spdlog::warn("listener {}: {}", listener_.name, what);
}

}  // namespace tributary::net
