// Controllers that stop and start again before their cluster exists, and after it.
#include <poll.h>

#include <future>

#include "running_broker.h"

namespace tributary::broker::test {
namespace {

using testing::HasSubstr;

// A port of this machine at which nobody answers while the object lives.
class SilentPort {
 public:
  SilentPort() : socket_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    EXPECT_EQ(::bind(socket_, reinterpret_cast<sockaddr*>(&address), size), 0);
    EXPECT_EQ(::getsockname(socket_, reinterpret_cast<sockaddr*>(&address), &size), 0);
    port_ = ntohs(address.sin_port);
  }
  SilentPort(const SilentPort&) = delete;
  ~SilentPort() { ::close(socket_); }
  std::string address() const { return "127.0.0.1:" + std::to_string(port_); }
  int socket() const { return socket_; }

 private:
  int socket_;
  uint16_t port_ = 0;
};

// A controller without the broker role, so that it can form a cluster alone.
class LoneController {
 public:
  // Starts it with the address of a controller, and stops it after `until` is true or the start has ended.
  template <typename Condition>
  Status run(const std::string& seed, Condition until) {
    config::Sources sources;
    sources.overrides = {"log.dirs=" + data(),
                         "process.roles=controller",
                         "controller.listener.names=CONTROLLER",
                         "listeners=CONTROLLER://" + own_,
                         "controller.quorum.bootstrap.servers=" + seed,
                         "io.threads=2",
                         "network.threads=1"};
    const auto loaded = config::load(sources, config::real_surroundings());
    EXPECT_TRUE(loaded.errors.empty()) << config::describe(loaded.errors);
    Broker broker(BrokerOptions{&loaded.values, &clock_, {2, 1ULL << 30, 100'000}});
    auto started = std::async(std::launch::async, [&] { return broker.start(); });
    const auto has_ended = [&] {
      return started.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
    };
    EXPECT_TRUE(eventually([&] { return has_ended() || until(broker); }));
    if (!has_ended()) broker.cancel_start();
    Status outcome = started.get();
    broker.stop();
    return outcome;
  }
  Status run() {
    return run(own_, [](const Broker&) { return false; });
  }

  const std::string& address() const { return own_; }
  std::string data() const { return directory_.path() + "/data"; }

 private:
  TempDirectory directory_;
  SystemClock clock_;
  const std::string own_ = SilentPort().address();
};

TEST(FoundingRestart, WrongSeedCorrected_FormsTheCluster) {
  LoneController controller;
  const SilentPort nobody;
  const Status waited = controller.run(nobody.address(), [](const Broker& broker) { return broker.ready(); });
  ASSERT_FALSE(waited);
  ASSERT_EQ(waited.error().code, Errc::kCancelled) << waited.error().message;
  const Status formed = controller.run();
  EXPECT_TRUE(formed) << formed.error().message;
}

TEST(FoundingRestart, StopWhileASeedIsAsked_ClosesTheConnection) {
  const SilentPort seed;
  ASSERT_EQ(::listen(seed.socket(), 1), 0);
  pollfd waiting{seed.socket(), POLLIN, 0};
  ASSERT_FALSE(
      LoneController().run(seed.address(), [&](const Broker&) { return ::poll(&waiting, 1, 0) == 1; }));
  pollfd connection{::accept4(seed.socket(), nullptr, nullptr, SOCK_CLOEXEC), POLLRDHUP, 0};
  EXPECT_TRUE(eventually([&] { return ::poll(&connection, 1, 0) == 1; }));
  ::close(connection.fd);
}

TEST(FoundingRestart, LostMetadataLog_DoesNotFormTheClusterAgain) {
  LoneController controller;
  ASSERT_TRUE(controller.run());
  ASSERT_TRUE(controller.run()) << "its log is there";
  std::filesystem::remove_all(controller.data() + "/__cluster_metadata-0");
  const Status refused = controller.run();
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, Errc::kUnsupported);
  EXPECT_THAT(refused.error().message, HasSubstr("__cluster_metadata-0 is missing"));
}

}  // namespace
}  // namespace tributary::broker::test
