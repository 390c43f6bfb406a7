#include "tributary/net/peer_socket.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <boost/asio/ip/tcp.hpp>
#include <cerrno>
#include <cstring>

#include "tributary/net/io_thread.h"

namespace tributary::net {

namespace {

// The connection ends if the peer's kernel does not acknowledge data or answer keepalive probes for
// kUnheardMs. After kSilenceSeconds without traffic, a probe is sent every kAskEverySeconds.
constexpr int kUnheardMs = 3'000, kSilenceSeconds = 2, kAskEverySeconds = 1;

Error broken(std::string_view what) { return {Errc::kIo, fmt::format("{}: {}", what, std::strerror(errno))}; }

}  // namespace

void PeerSocket::exchange(const Endpoint& to, std::vector<uint8_t> frame, int64_t timeout_ms, Done done) {
  ++exchange_;
  done_ = std::move(done);
  outgoing_ = std::move(frame);
  progressed_ns_ = thread_.now_ns();
  watch_progress(std::chrono::milliseconds(timeout_ms));
  if (channel_ && connected_to_ == to && !outgoing_.empty()) return send();
  drop_connection();
  connected_to_ = to;
  const Status allowed = options_.security.check_address ? options_.security.check_address(to) : Status{};
  if (allowed) return resolve();
  deadline_ = thread_.timers().after({}, [this, why = allowed.error()] { finish(tl::unexpected(why)); });
}

void PeerSocket::watch_progress(std::chrono::milliseconds timeout) {
  const auto left = timeout - std::chrono::nanoseconds(thread_.now_ns() - progressed_ns_);
  deadline_ = thread_.timers().after(left, [this, timeout, seen_ns = progressed_ns_] {
    if (progressed_ns_ != seen_ns) return watch_progress(timeout);
    finish(fail(Errc::kIo, fmt::format("no response from {} in time",
                                       join_address(connected_to_->host, connected_to_->port))));
  });
}

void PeerSocket::resolve() {
  net::post(thread_.net_context().name_pool, [self = shared_from_this(), to = *connected_to_,
                                              exchange = exchange_] {
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    const int resolved = ::getaddrinfo(to.host.c_str(), std::to_string(to.port).c_str(), &hints, &found);
    const Addresses addresses(found, [](addrinfo* list) {
      if (list != nullptr) ::freeaddrinfo(list);
    });
    self->thread_.post([self, exchange, addresses, resolved] {
      if (self->exchange_ != exchange || !self->busy()) return;
      if (resolved != 0)
        return self->finish(
            fail(Errc::kIo, fmt::format("{}: {}", self->connected_to_->host, ::gai_strerror(resolved))));
      self->addresses_ = addresses;
      self->next_address_ = addresses.get();
      self->connect_next();
    });
  });
}

void PeerSocket::connect_next() {
  Status connected = fail(Errc::kIo, fmt::format("{} has no address", connected_to_->host));
  while (next_address_ != nullptr && !connected)
    connected = try_connect(*std::exchange(next_address_, next_address_->ai_next));
  if (!connected) finish(tl::unexpected(std::move(connected.error())));
}

Status PeerSocket::try_connect(const addrinfo& address) {
  Descriptor socket(::socket(address.ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!socket) return tl::unexpected(broken("socket"));
  const auto set = [&](int level, int option, int value) {
    ::setsockopt(socket.get(), level, option, &value, sizeof value);
  };
  set(IPPROTO_TCP, TCP_NODELAY, 1);
  // Without these, the kernels would retry ever more rarely, even when the network works again.
  set(IPPROTO_TCP, TCP_USER_TIMEOUT, kUnheardMs);
  set(SOL_SOCKET, SO_KEEPALIVE, 1);
  set(IPPROTO_TCP, TCP_KEEPIDLE, kSilenceSeconds);
  set(IPPROTO_TCP, TCP_KEEPINTVL, kAskEverySeconds);
  if (::connect(socket.get(), address.ai_addr, address.ai_addrlen) < 0 && errno != EINPROGRESS)
    return tl::unexpected(broken(join_address(connected_to_->host, connected_to_->port)));
  wanted_ = EPOLLIN | EPOLLOUT;
  TRIBUTARY_TRY(thread_.loop().watch(socket.get(), wanted_, *this));
  connecting_ = std::move(socket);
  if (peer_ == Peer::kOfOtherCluster) return {};
  thread_.loop().make_urgent(*this);
  boost::asio::ip::tcp::endpoint broker;
  std::memcpy(broker.data(), address.ai_addr, std::min<size_t>(address.ai_addrlen, broker.capacity()));
  thread_.net_context().node_addresses.add(broker.address());
  return {};
}

void PeerSocket::want(uint32_t events) {
  if (events != std::exchange(wanted_, events)) thread_.loop().change(*this, events);
}

void PeerSocket::on_ready(uint32_t) {
  const auto self = shared_from_this();
  if (connecting_) return take_connection();
  if (!channel_) return;  // closed in this turn
  if (busy()) return advance();
  if (!channel_->check_idle()) drop_connection();
}

void PeerSocket::take_connection() {
  int error = 0;
  socklen_t size = sizeof error;
  ::getsockopt(connecting_.get(), SOL_SOCKET, SO_ERROR, &error, &size);
  if (error != 0) {
    if (next_address_ != nullptr) return drop_connection(), connect_next();
    errno = error;
    return finish(tl::unexpected(broken(join_address(connected_to_->host, connected_to_->port))));
  }
  channel_ = std::make_shared<client::Channel>(std::move(connecting_), connected_to_->host, options_);
  send();
}

void PeerSocket::send() {
  if (!outgoing_.empty()) channel_->send(std::exchange(outgoing_, {}));
  advance();
}

void PeerSocket::advance() {
  const auto channel = channel_;  // it has the response, and `done` may close it
  const int64_t now_ns = thread_.now_ns();
  const uint64_t before = channel->progress();
  if (!channel->is_receiving()) first_part_ns_ = now_ns;
  auto wait = channel->advance(now_ns / 1'000'000);
  if (channel->progress() != before) progressed_ns_ = now_ns;
  if (!wait) return finish(tl::unexpected(std::move(wait.error())));
  want(*wait == transport::Wait::kWritable ? EPOLLOUT : EPOLLIN);
  if (*wait == transport::Wait::kNothing) finish(channel->answer());
}

void PeerSocket::finish(Result<ByteView> outcome) {
  deadline_.cancel();
  if (!outcome) drop_connection();
  if (const Done done = std::exchange(done_, nullptr)) done(std::move(outcome));
}

void PeerSocket::drop_connection() {
  thread_.loop().forget(*this);
  connecting_.close();
  channel_.reset();
}

void PeerSocket::close() {
  ++exchange_;
  done_ = nullptr;
  deadline_.cancel();
  drop_connection();
}

}  // namespace tributary::net
