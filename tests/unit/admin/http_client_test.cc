
#include <arpa/inet.h>
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sys/socket.h>

#include <future>
#include <thread>

#include "tributary/admin/http_server.h"
#include "tributary/base/descriptor.h"
#include "tributary/http/connection.h"

namespace tributary::admin {
namespace {

constexpr std::chrono::seconds kPatience{20};

TEST(HttpClient, Answer_IsGivenWhateverItsStatus) {
  HttpServer server;
  server.route("PUT", "/token", [](const HttpRequest& request) {
    return HttpResponse{200, "text/plain", "for " + request.query};
  });
  ASSERT_TRUE(server.start("127.0.0.1:0"));
  const std::string url = "http://127.0.0.1:" + std::to_string(server.port());
  const auto token = http::ask_nearby("PUT", url + "/token?me", "X-Seconds: 60", kPatience);
  ASSERT_TRUE(token) << token.error().message;
  EXPECT_EQ(token->status, 200);
  EXPECT_EQ(as_text(token->body), "for me");
  const auto none = http::ask_nearby("GET", url, "", kPatience);
  ASSERT_TRUE(none) << none.error().message;
  EXPECT_EQ(none->status, 404);
}

TEST(HttpClient, AddressInBrackets_IsReached) {
  HttpServer server;
  server.route("GET", "/", [](const HttpRequest&) { return HttpResponse{200, "text/plain", "here"}; });
  if (!server.start("[::1]:0")) GTEST_SKIP() << "this machine has no IPv6";
  const auto answer = http::ask_nearby("GET", fmt::format("http://[::1]:{}", server.port()), "", kPatience);
  ASSERT_TRUE(answer) << answer.error().message;
  EXPECT_EQ(as_text(answer->body), "here");
}

// Asks a server that sends these pieces, and closes the connection.
Result<http::Answer> ask_server_that_sends(const std::vector<std::string_view>& pieces) {
  const Descriptor listener(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof address;
  auto* const any = reinterpret_cast<sockaddr*>(&address);
  EXPECT_EQ(::bind(listener.get(), any, size), 0);
  EXPECT_EQ(::listen(listener.get(), 1), 0);
  EXPECT_EQ(::getsockname(listener.get(), any, &size), 0);
  std::thread server([&] {
    const Descriptor peer(::accept(listener.get(), nullptr, nullptr));
    char request[1024];
    EXPECT_GT(::recv(peer.get(), request, sizeof request, 0), 0);
    for (const std::string_view piece : pieces)
      EXPECT_GT(::send(peer.get(), piece.data(), piece.size(), MSG_NOSIGNAL), 0);
  });
  auto answer = http::ask_nearby("GET", "http://127.0.0.1:" + std::to_string(ntohs(address.sin_port)) + "/",
                                 "", kPatience);
  server.join();
  return answer;
}

// As old servers answer.
TEST(HttpClient, BodyWithoutALength_EndsWithTheConnection) {
  const auto answer = ask_server_that_sends({"HTTP/1.0 200 OK\r\nContent-", "Type: text/plain\r\n\r\nhello"});
  ASSERT_TRUE(answer) << answer.error().message;
  EXPECT_EQ(as_text(answer->body), "hello");
}

TEST(HttpClient, ServerThatClosesWithoutAWord_IsAnError) { EXPECT_FALSE(ask_server_that_sends({})); }

TEST(HttpClient, NobodyThere_IsAnError) {
  uint16_t port = 0;
  {
    HttpServer server;
    ASSERT_TRUE(server.start("127.0.0.1:0"));
    port = server.port();
  }
  const auto answer =
      http::ask_nearby("GET", "http://127.0.0.1:" + std::to_string(port) + "/", "", kPatience);
  ASSERT_FALSE(answer);
  EXPECT_EQ(answer.error().code, Errc::kIo);
  EXPECT_TRUE(answer.error().message.starts_with("Failed to connect to 127.0.0.1")) << answer.error().message;
}

TEST(HttpClient, SilentServer_IsLeftWhenPatienceEnds) {
  HttpServer server;
  std::promise<void> left;
  server.route("GET", "/", [&](const HttpRequest&) {
    left.get_future().wait();
    return HttpResponse{};
  });
  ASSERT_TRUE(server.start("127.0.0.1:0"));
  const auto answer = http::ask_nearby("GET", "http://127.0.0.1:" + std::to_string(server.port()) + "/", "",
                                       std::chrono::milliseconds(200));
  left.set_value();
  ASSERT_FALSE(answer);
  EXPECT_EQ(answer.error().message, "timed out waiting for a response");
}

}  // namespace
}  // namespace tributary::admin
