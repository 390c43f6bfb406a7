// tributary_floor epoll|uring DIRECTORY PORT [PORT OF A FOLLOWER...]
// Serves the load generator on 127.0.0.1 with the fewest system calls. It prints a line when it listens, and
// ends with 77 if it cannot use io_uring.
#include <arpa/inet.h>
#include <netinet/tcp.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>

#include "server.h"

namespace tributary::bench {
namespace {

constexpr int kUnavailable = 77;

// `attach` is bind or connect. Accepted sockets inherit the options.
int open_socket(const char* port, decltype(&connect) attach) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(uint16_t(std::atoi(port)));
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  const int opened = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), on = 1;
  setsockopt(opened, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  setsockopt(opened, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  if (attach(opened, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
    die(std::string("cannot use port ") + port);
  return opened;
}

int serve(std::span<char*> words) {
  const std::string_view variant = words.size() < 3 ? "" : words[0];
  if (variant != "epoll" && variant != "uring")
    die("usage: epoll|uring DIRECTORY PORT [PORT OF A FOLLOWER...]");
  std::signal(SIGPIPE, SIG_IGN);
  const int listener = open_socket(words[2], bind);
  listen(listener, SOMAXCONN);
  std::vector<int> followers;
  for (const char* port : words.subspan(3)) followers.push_back(open_socket(port, connect));
  Server server(words[1], followers);
  std::puts("listens");
  std::fflush(stdout);
  if (variant == "epoll") serve_with_epoll(server, listener, followers);
#ifdef TRIBUTARY_FLOOR_URING
  std::puts(serve_with_uring(server, listener, followers).c_str());
#else
  std::puts("the floor was built without liburing: install liburing-dev, and run cmake again");
#endif
  return kUnavailable;
}

}  // namespace
}  // namespace tributary::bench

int main(int argc, char** argv) { return tributary::bench::serve(std::span(argv, size_t(argc)).subspan(1)); }
