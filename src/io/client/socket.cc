#include "tributary/client/socket.h"

#include <fmt/format.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <memory>
#include <string>

#include "tributary/client/interrupt.h"

namespace tributary::client {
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

// Returns false if none of the sockets is ready by the deadline.
Result<bool> wait_for_any(std::span<pollfd> sockets, const Address& address, Deadline deadline) {
  for (;;) {
    const int ready = Interrupt::poll(sockets, time_until(deadline));
    if (ready >= 0) return ready > 0;
    if (errno != EINTR) return io(address, std::strerror(errno));
    if (Interrupt::count() > 0)
      return fail(Errc::kCancelled, fmt::format("{}: interrupted", address.to_string()));
  }
}

// Connections that are being opened side by side.
struct ConnectAttempts {
  std::vector<Descriptor> sockets;
  std::vector<pollfd> open;
  int last_error = 0;

  void begin(const addrinfo& to) {
    const int socket =
        sockets.emplace_back(::socket(to.ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)).get();
    if (socket >= 0 && (::connect(socket, to.ai_addr, to.ai_addrlen) == 0 || errno == EINPROGRESS))
      open.push_back({socket, POLLOUT, 0});
    else
      last_error = errno;
  }

  // Forgets those that have failed. The result is empty if none has succeeded.
  Descriptor take_connected() {
    for (const pollfd& one : open) {
      if (one.revents == 0) continue;
      socklen_t size = sizeof last_error;
      ::getsockopt(one.fd, SOL_SOCKET, SO_ERROR, &last_error, &size);
      if (last_error == 0) return std::move(*std::ranges::find(sockets, one.fd, &Descriptor::get));
    }
    std::erase_if(open, [](const pollfd& one) { return one.revents != 0; });
    return {};
  }
};

}  // namespace

Status wait_for_socket(int socket, transport::Wait wait, const Address& address, Deadline deadline) {
  pollfd poll{socket, wait == transport::Wait::kWritable ? short{POLLOUT} : short{POLLIN}, 0};
  TRIBUTARY_ASSIGN(const bool is_ready, wait_for_any({&poll, 1}, address, deadline));
  return is_ready ? Status{} : io(address, "timed out waiting for a response");
}

Result<Descriptor> connect_to_any(const addrinfo& first, const Address& address, Deadline deadline) {
  constexpr std::chrono::milliseconds kHeadStart{250};  // RFC 8305
  ConnectAttempts attempts;
  for (const addrinfo* next = &first; next != nullptr || !attempts.open.empty();) {
    if (next != nullptr) attempts.begin(*std::exchange(next, next->ai_next));
    if (attempts.open.empty()) continue;
    const Deadline end = next == nullptr
                             ? deadline
                             : std::min<Deadline>(deadline, std::chrono::steady_clock::now() + kHeadStart);
    TRIBUTARY_ASSIGN(const bool has_news, wait_for_any(attempts.open, address, end));
    if (!has_news && end == deadline) return io(address, "timed out waiting for a response");
    if (Descriptor socket = attempts.take_connected()) {
      const int on = 1;
      ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
      return socket;
    }
  }
  return io(address, std::strerror(attempts.last_error));
}

Result<Descriptor> connect_to(const Address& address, Deadline deadline) {
  TRIBUTARY_ASSIGN(const AddressList list, look_up(address));
  return connect_to_any(*list, address, deadline);
}

}  // namespace tributary::client
