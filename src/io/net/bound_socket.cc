#include "tributary/net/bound_socket.h"

#include <netinet/in.h>
#include <sys/socket.h>

#include <boost/asio/io_context.hpp>
#include <cerrno>
#include <cstring>

namespace tributary::net {
namespace {

using boost::asio::ip::tcp;

tl::unexpected<Error> last_error() {
  return fail(errno == EACCES ? Errc::kInvalidArgument : Errc::kIo, std::strerror(errno));
}

Result<BoundSocket> open(const tcp::endpoint& wanted) {
  Descriptor socket(::socket(wanted.protocol().family(), SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!socket) return last_error();
  const int on = 1, off = 0;
  if (wanted.protocol() == tcp::v6()) ::setsockopt(socket.get(), IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof off);
  if (::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) < 0 ||
      ::bind(socket.get(), wanted.data(), static_cast<socklen_t>(wanted.size())) < 0)
    return last_error();
  tcp::endpoint bound;
  auto size = static_cast<socklen_t>(bound.capacity());
  if (::getsockname(socket.get(), bound.data(), &size) < 0) return last_error();
  bound.resize(size);
  return BoundSocket{std::move(socket), bound};
}

}  // namespace

Result<BoundSocket> bind_socket(const std::string& host, uint16_t port) {
  if (host.empty()) {
    if (auto both = open({tcp::v6(), port})) return both;
    return open({tcp::v4(), port});
  }
  boost::asio::io_context io;
  boost::system::error_code error;
  const auto found = tcp::resolver(io).resolve(host, std::to_string(port), tcp::resolver::passive, error);
  if (!error) return open(found.begin()->endpoint());
  const bool passes = error == boost::asio::error::host_not_found_try_again;
  return fail(passes ? Errc::kIo : Errc::kInvalidArgument, error.message());
}

}  // namespace tributary::net
