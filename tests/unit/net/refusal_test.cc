// A process has ended if its address refuses connections, also if it does so only a moment later.

#include <gtest/gtest.h>
#include <poll.h>

#include <boost/asio/ip/tcp.hpp>

#include "tributary/net/reachability.h"

namespace tributary::net {
namespace {

using boost::asio::ip::tcp;

class RefusalTest : public testing::Test {
 protected:
  RefusalTest() : listener_(context_, tcp::endpoint(boost::asio::ip::address_v4::loopback(), 0)) {}
  void ask() {
    when_refused(context_, {"", "127.0.0.1", listener_.local_endpoint().port()}, [this] { refused_ = true; });
  }

  boost::asio::io_context context_;
  tcp::acceptor listener_;
  bool refused_ = false;
};

TEST_F(RefusalTest, NobodyListens) {
  ask();
  listener_.close();
  context_.run();
  EXPECT_TRUE(refused_);
}

TEST_F(RefusalTest, ListenerThatLives_IsLeftAlone) {
  ask();
  context_.run();
  EXPECT_FALSE(refused_);
}

// As when a process is killed: its connections are closed before its listener, or after it.
TEST_F(RefusalTest, ListenerThatEndsAfterwards) {
  ask();
  pollfd connection{listener_.native_handle(), POLLIN, 0};
  while (::poll(&connection, 1, 0) == 0) context_.run_one();
  listener_.close();
  context_.run();
  EXPECT_TRUE(refused_);
}

TEST_F(RefusalTest, ListenerThatClosesEveryConnection_IsAlive) {
  std::function<void()> accept = [&] {
    listener_.async_accept([&](const boost::system::error_code& error, const tcp::socket&) {
      if (!error) accept();
    });
  };
  accept();
  ask();
  context_.run_for(std::chrono::milliseconds(200));
  EXPECT_FALSE(refused_);
}

}  // namespace
}  // namespace tributary::net
