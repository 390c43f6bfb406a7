// A turn with epoll: one call to wait, and one to receive for each socket that is ready.
#include <sys/epoll.h>
#include <sys/socket.h>

#include <array>
#include <cstring>
#include <memory>

#include "server.h"

namespace tributary::bench {
namespace {

constexpr size_t kInputBytes = 1 << 20;  // more than any request has

struct Input {
  std::unique_ptr<uint8_t[]> bytes = std::make_unique_for_overwrite<uint8_t[]>(kInputBytes);
  size_t filled = 0;
  size_t used = 0;

  // Returns false if the other end has gone.
  bool receive(int socket, Server& server) {
    if (used > 0) std::memmove(bytes.get(), bytes.get() + used, filled - used);
    filled -= used;
    const ssize_t received = recv(socket, bytes.get() + filled, kInputBytes - filled, 0);
    if (received <= 0) return false;
    filled += size_t(received);
    used = server.take(socket, {bytes.get(), filled});
    return true;
  }
};

// For one piece, send() spares the checks that a write to any kind of file has.
void send_now(int socket, std::span<iovec> pieces) {
  if (pieces.size() > 1) return write_all(socket, pieces);
  send(socket, pieces.front().iov_base, pieces.front().iov_len, 0);
}

}  // namespace

void serve_with_epoll(Server& server, int listener, const std::vector<int>& followers) {
  const Descriptor epoll(epoll_create1(EPOLL_CLOEXEC));
  std::vector<Input> inputs;  // by socket
  const auto watch = [&](int socket) {
    if (socket < 0) die("no socket left: raise ulimit -n");
    inputs.resize(std::max(inputs.size(), size_t(socket) + 1));
    inputs[size_t(socket)].filled = inputs[size_t(socket)].used = 0;
    epoll_event event{EPOLLIN, {.fd = socket}};
    epoll_ctl(epoll.get(), EPOLL_CTL_ADD, socket, &event);
  };
  watch(listener);
  for (const int socket : followers) watch(socket);
  const Server::Send send = send_now;
  for (std::array<epoll_event, 256> events;;) {
    const int count = epoll_wait(epoll.get(), events.data(), int(events.size()), -1);
    for (int i = 0; i < count; ++i) {
      const int socket = events[size_t(i)].data.fd;
      if (socket == listener)
        watch(accept(listener, nullptr, nullptr));
      else if (!inputs[size_t(socket)].receive(socket, server))
        server.close(socket);
    }
    server.end_turn(send);
  }
}

}  // namespace tributary::bench
