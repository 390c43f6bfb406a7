// Two brokers in this process that are the controllers of their cluster.
#pragma once
#include <fmt/format.h>

#include <array>

#include "running_broker.h"
#include "tributary/base/descriptor.h"

namespace tributary::broker::test {

// The system gives no port of this range to other sockets. A voter that lost its port to one would not start,
// and the other would wait for it forever.
inline uint16_t free_port() {
  static int next = ::getpid() % 100 * 50;
  for (;;) {
    const Descriptor socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    address.sin_port = htons(static_cast<uint16_t>(12'000 + next++ % 5'000));
    if (::bind(socket.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) == 0)
      return ntohs(address.sin_port);
  }
}

struct TwoVoters {
  explicit TwoVoters(RunningBroker::Overrides more = {}, RunningBroker::Adjust adjusted = nullptr)
      : settings(std::move(more)), adjust(std::move(adjusted)) {
    const std::jthread other([&] { nodes[1] = start(1); });
    nodes[0] = start(0);
  }
  std::unique_ptr<RunningBroker> start(size_t index) const {
    RunningBroker::Overrides all{
        fmt::format("node.id={}", index + 1), "process.roles=broker,controller",
        fmt::format("listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:{}", ports[index]),
        "controller.listener.names=CONTROLLER",
        fmt::format("controller.quorum.bootstrap.servers=127.0.0.1:{},127.0.0.1:{}", ports[0], ports[1])};
    all.insert(all.end(), settings.begin(), settings.end());
    return std::make_unique<RunningBroker>(all, adjust);
  }

  const RunningBroker::Overrides settings;
  const RunningBroker::Adjust adjust;
  const std::array<uint16_t, 2> ports{free_port(), free_port()};  // of the controllers
  std::array<std::unique_ptr<RunningBroker>, 2> nodes;
};

}  // namespace tributary::broker::test
