// What a broker asks of the active controller while that changes.
#include "cluster/remote_controller.h"

#include <future>

#include "../client.h"
#include "cluster/directory_reports.h"
#include "cluster/isr_proposals.h"
#include "tributary/wire/messages/api_versions.h"
#include "tributary/wire/messages/create_topics.h"

namespace tributary::broker::test {
namespace {

using wire::ErrorCode;

// A controller that responds when the test tells it to.
class FakeController {
 public:
  FakeController() : listening_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    const timeval delay{kTimeoutSeconds, 0};
    ::setsockopt(listening_, SOL_SOCKET, SO_RCVTIMEO, &delay, sizeof delay);
    EXPECT_EQ(::bind(listening_, reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
    EXPECT_EQ(::listen(listening_, 1), 0);
    ::getsockname(listening_, reinterpret_cast<sockaddr*>(&address), &size);
    endpoint_ = {"CONTROLLER", "127.0.0.1", ntohs(address.sin_port)};
  }
  ~FakeController() {
    ::close(connection_);
    ::close(listening_);
  }
  const Endpoint& endpoint() const { return endpoint_; }

  void take_create_topics() {
    connection_ = ::accept(listening_, nullptr, nullptr);
    ASSERT_GE(connection_, 0) << "nobody connects";
    take(wire::ApiKey::kApiVersions);
    wire::ApiVersionsResponse apis;
    apis.api_keys.push_back({static_cast<int16_t>(wire::ApiKey::kCreateTopics), 7, 7, {}});
    respond(apis);
    take(wire::ApiKey::kCreateTopics);
  }
  template <typename Response>
  void respond(const Response& response) {
    wire::Writer out;
    out.write_int32(0);
    wire::ResponseHeader header;
    header.correlation_id = request_.correlation_id;
    header.encode(out, wire::response_header_version(request_.api_key, request_.api_version));
    response.encode(out, request_.api_version);
    out.patch_int32(0, static_cast<int32_t>(out.size() - sizeof(int32_t)));
    const std::vector<uint8_t> frame = out.to_vector();
    ::send(connection_, frame.data(), frame.size(), MSG_NOSIGNAL);
  }

 private:
  void take(wire::ApiKey expected) {
    std::vector<uint8_t> frame(4);
    ASSERT_EQ(::recv(connection_, frame.data(), frame.size(), MSG_WAITALL), 4);
    frame.resize(static_cast<size_t>(load_be<int32_t>(frame.data())));
    ASSERT_GT(::recv(connection_, frame.data(), frame.size(), MSG_WAITALL), 8);
    request_.api_key = load_be<int16_t>(frame.data());
    request_.api_version = load_be<int16_t>(frame.data() + 2);
    request_.correlation_id = load_be<int32_t>(frame.data() + 4);
    ASSERT_EQ(request_.api_key, static_cast<int16_t>(expected));
  }

  int listening_;
  int connection_ = -1;
  Endpoint endpoint_;
  wire::RequestHeader request_;
};

// Knows who the controller is, and nothing else.
class FakeMetadata final : public MetadataSource {
 public:
  Status open() override { return {}; }
  void start() override {}
  control::MetadataFollower& follower() override { return follower_; }
  quorum::Quorum& quorum() override { std::abort(); }
  std::optional<Endpoint> controller() const override { return controller_; }
  bool caught_up() const override { return false; }
  Status close() override { return {}; }

  std::optional<Endpoint> controller_;

 private:
  control::MetadataFollower follower_{{}, 0};
};

class RemoteControllerTest : public testing::Test {
 public:
  ~RemoteControllerTest() override {
    on_control([this] { remote_.close(); });
    guard_.reset();
    control_.join();
  }

 protected:
  RemoteControllerTest() { metadata_.controller_ = before_.endpoint(); }

  void on_control(const std::function<void()>& act) {
    std::promise<void> done;
    net::post(node_.control, [&] {
      act();
      done.set_value();
    });
    done.get_future().wait();
  }
  void create_topic() {
    wire::CreateTopicsRequest request;
    request.topics.emplace_back().name = "new";
    on_control([&] {
      remote_.create_topics(request, [this](const wire::CreateTopicsResponse* response) {
        created_.set_value(response != nullptr && response->topics.size() == 1
                               ? response->topics.front().error_code
                               : ErrorCode::kUnknownServerError);
      });
    });
  }
  void elect(const FakeController& next) {
    on_control([&] {
      metadata_.controller_ = next.endpoint();
      remote_.follow_controller();
    });
  }
  ClusterMemberOptions member_options() const {
    ClusterMemberOptions options;
    options.clock = &clock_;
    return options;
  }
  static wire::CreateTopicsResponse response_with(ErrorCode error) {
    wire::CreateTopicsResponse response;
    auto& topic = response.topics.emplace_back();
    topic.name = "new";
    topic.error_code = error;
    return response;
  }
  ErrorCode outcome() {
    auto created = created_.get_future();
    const bool over = created.wait_for(std::chrono::seconds(kTimeoutSeconds)) == std::future_status::ready;
    return over ? created.get() : ErrorCode::kRequestTimedOut;
  }

  const SystemClock clock_;
  const config::Values values_;
  const ApiTable no_apis_{{}};
  Node node_{{values_, no_apis_, no_apis_, clock_, {}, 1 << 20, 1}};
  ClusterService cluster_{node_, {}};
  FakeController before_, after_;
  FakeMetadata metadata_;
  ClusterMember member_{node_.controllers(), member_options(), metadata_, {}};
  RemoteController remote_{cluster_, member_};
  std::promise<ErrorCode> created_;
  std::optional<boost::asio::executor_work_guard<net::EventLoop::executor_type>> guard_{
      boost::asio::make_work_guard(node_.control)};
  std::thread control_{[this] { node_.control.run(); }};
};

TEST_F(RemoteControllerTest, ResponseOfTheOldController_ArrivesAfterTheNewOneIsKnown_Counts) {
  create_topic();
  before_.take_create_topics();
  elect(after_);
  before_.respond(response_with(ErrorCode::kNone));
  EXPECT_EQ(outcome(), ErrorCode::kNone);
}

TEST_F(RemoteControllerTest, OldControllerIsSilent_TheNewOneIsAsked) {
  create_topic();
  before_.take_create_topics();
  elect(after_);
  after_.take_create_topics();
  after_.respond(response_with(ErrorCode::kTopicAlreadyExists));
  EXPECT_EQ(outcome(), ErrorCode::kTopicAlreadyExists);
}

}  // namespace
}  // namespace tributary::broker::test
