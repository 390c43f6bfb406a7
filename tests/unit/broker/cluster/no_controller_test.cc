// What clients of a broker get while its cluster has no active controller.
#include <array>

#include "../group_client.h"

namespace tributary::broker::test {
namespace {

uint16_t free_port() {
  const int socket = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof address;
  EXPECT_EQ(::bind(socket, reinterpret_cast<sockaddr*>(&address), size), 0);
  ::getsockname(socket, reinterpret_cast<sockaddr*>(&address), &size);
  ::close(socket);
  return ntohs(address.sin_port);
}

// One of two voters. When the other has gone, there is no majority.
class Abandoned : public testing::Test {
 protected:
  Abandoned() {
    std::array<std::unique_ptr<RunningBroker>, 2> both;
    {
      const std::jthread other([&] { both[1] = start(1); });
      both[0] = start(0);
    }
    broker_ = std::move(both[0]);
  }
  std::unique_ptr<RunningBroker> start(size_t index) const {
    return std::make_unique<RunningBroker>(RunningBroker::Overrides{
        fmt::format("node.id={}", index + 1), "process.roles=broker,controller",
        fmt::format("listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:{}", ports_[index]),
        "controller.listener.names=CONTROLLER",
        fmt::format("controller.quorum.bootstrap.servers=127.0.0.1:{},127.0.0.1:{}", ports_[0], ports_[1])});
  }

  const std::array<uint16_t, 2> ports_{free_port(), free_port()};
  std::unique_ptr<RunningBroker> broker_;
};

// Otherwise the client's next requests, on the same connection, would wait too.
TEST_F(Abandoned, RequestThatNeedsTheController_IsAnsweredBeforeTheControllerIsGivenUp) {
  Client client = broker_->client();
  const timeval patience{kPatienceSeconds / 2, 0};  // the broker looks for a controller for twice as long
  ::setsockopt(client.descriptor(), SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
  wire::MetadataRequest metadata;
  metadata.topics.emplace().emplace_back().name = "missing";
  const auto described = client.call<wire::MetadataResponse>(metadata, 12);
  ASSERT_TRUE(described && described->topics.size() == 1);
  EXPECT_EQ(described->topics[0].error_code, ErrorCode::kUnknownTopicOrPartition);
  EXPECT_EQ(find_coordinator(client, "g"), ErrorCode::kCoordinatorNotAvailable);
  wire::InitProducerIdRequest idempotent;
  idempotent.transactional_id = std::nullopt;
  const auto producer = client.call<wire::InitProducerIdResponse>(idempotent, 4);
  ASSERT_TRUE(producer);
  EXPECT_EQ(producer->error_code, ErrorCode::kCoordinatorLoadInProgress);
}

}  // namespace
}  // namespace tributary::broker::test
