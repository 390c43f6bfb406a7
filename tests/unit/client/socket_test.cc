#include "tributary/client/socket.h"

#include <netdb.h>
#include <netinet/in.h>

namespace tributary::client {
namespace {

// Refuses connections until it listens.
struct LoopbackPort {
  LoopbackPort() {
    place.sin_family = AF_INET;
    place.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    entry.ai_family = AF_INET;
    entry.ai_addr = reinterpret_cast<sockaddr*>(&place);
    entry.ai_addrlen = sizeof place;
    EXPECT_EQ(::bind(socket.get(), entry.ai_addr, entry.ai_addrlen), 0);
    ::getsockname(socket.get(), entry.ai_addr, &entry.ai_addrlen);
  }
  Result<Descriptor> connect() const { return connect_to_any(entry, {"name", 1}, Deadline::max()); }

  Descriptor socket{::socket(AF_INET, SOCK_STREAM, 0)};
  sockaddr_in place{};
  addrinfo entry{};
};

TEST(ConnectToAny, PassesAddressesThatRefuseOrAreSilent) {
  LoopbackPort refusing, silent, working;
  EXPECT_EQ(refusing.connect().error().message, "name:1: Connection refused");
  ::listen(working.socket.get(), 1);
  ::listen(silent.socket.get(), 0);
  const auto fills_the_queue = silent.connect();
  ASSERT_TRUE(wait_for_socket(silent.socket.get(), transport::Wait::kReadable, {}, Deadline::max()));
  refusing.entry.ai_next = &silent.entry;
  silent.entry.ai_next = &working.entry;
  const auto connected = refusing.connect();
  ASSERT_TRUE(connected);
  sockaddr_in peer{};
  socklen_t size = sizeof peer;
  ::getpeername(connected->get(), reinterpret_cast<sockaddr*>(&peer), &size);
  EXPECT_EQ(peer.sin_port, working.place.sin_port);
}

}  // namespace
}  // namespace tributary::client
