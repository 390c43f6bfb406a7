#include "socket.h"

#include <fmt/format.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <memory>
#include <string>

#include "interrupt.h"

namespace tributary::cli {
namespace {

tl::unexpected<Error> io(const Address& address, std::string_view why) {
  return fail(Errc::kIo, fmt::format("{}: {}", address.to_string(), why));
}

std::chrono::milliseconds time_until(Deadline deadline) {
  return std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
}

using AddressList = std::unique_ptr<addrinfo, decltype(&freeaddrinfo)>;

Result<AddressList> look_up(const Address& address) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = AI_ADDRCONFIG | AI_NUMERICSERV;
  addrinfo* found = nullptr;
  const int code = getaddrinfo(address.host.c_str(), std::to_string(address.port).c_str(), &hints, &found);
  if (code != 0) return io(address, fmt::format("the host name cannot be resolved: {}", gai_strerror(code)));
  return AddressList(found, &freeaddrinfo);
}

}  // namespace

Status wait_for_socket(int socket, transport::Wait wait, const Address& address, Deadline deadline) {
  pollfd poll{socket, wait == transport::Wait::kWritable ? short{POLLOUT} : short{POLLIN}, 0};
  for (;;) {
    const int ready = Interrupt::poll({&poll, 1}, time_until(deadline));
    if (ready > 0) return {};
    if (ready == 0) return io(address, "no answer in time");
    if (errno != EINTR) return io(address, std::strerror(errno));
    if (Interrupt::count() > 0)
      return fail(Errc::kCancelled, fmt::format("{}: interrupted", address.to_string()));
  }
}

Result<Descriptor> connect_to(const Address& address, Deadline deadline) {
  TRIBUTARY_ASSIGN(const AddressList list, look_up(address));
  Status last = io(address, "the host name has no address");
  for (const addrinfo* at = list.get(); at != nullptr; at = at->ai_next) {
    Descriptor socket(::socket(at->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    if (!socket) {
      last = io(address, std::strerror(errno));
      continue;
    }
    int error = ::connect(socket.get(), at->ai_addr, at->ai_addrlen) == 0 ? 0 : errno;
    if (error == EINPROGRESS) {
      if (last = wait_for_socket(socket.get(), transport::Wait::kWritable, address, deadline); !last)
        continue;
      socklen_t size = sizeof error;
      ::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &error, &size);
    }
    if (error == 0) {
      const int on = 1;
      ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
      return socket;
    }
    last = io(address, std::strerror(error));
  }
  return tl::unexpected(last.error());
}

}  // namespace tributary::cli
