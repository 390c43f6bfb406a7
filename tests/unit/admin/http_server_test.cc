#include "tributary/admin/http_server.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <future>
#include <string>
#include <vector>

#include "tributary/http/connection.h"

namespace tributary::admin {
namespace {

class Peer {
 public:
  explicit Peer(uint16_t port) : socket_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    const timeval patience{20, 0};
    ::setsockopt(socket_, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
    EXPECT_EQ(::connect(socket_, reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
  }
  Peer(Peer&& other) noexcept : socket_(std::exchange(other.socket_, -1)) {}
  Peer& operator=(Peer&&) = delete;
  ~Peer() {
    if (socket_ >= 0) ::close(socket_);
  }
  // The first bytes that come.
  std::string begin(const std::string& request) {
    ::send(socket_, request.data(), request.size(), MSG_NOSIGNAL);
    char part[1024];
    return {part, static_cast<size_t>(std::max<ssize_t>(::recv(socket_, part, sizeof part, 0), 0))};
  }
  // All that comes until the server closes.
  std::string ask(const std::string& request) {
    EXPECT_EQ(::send(socket_, request.data(), request.size(), MSG_NOSIGNAL),
              static_cast<ssize_t>(request.size()));
    std::string all;
    char part[1024];
    for (ssize_t got; (got = ::recv(socket_, part, sizeof part, 0)) > 0;)
      all.append(part, static_cast<size_t>(got));
    return all;
  }

 private:
  int socket_;
};

std::string get(uint16_t port, const std::string& path) {
  return Peer(port).ask("GET " + path + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
}

TEST(HttpServerAddress, Unusable_IsAnError) {
  HttpServer first, second;
  EXPECT_EQ(first.start("127.0.0.1:port").error().code, Errc::kInvalidArgument);
  ASSERT_TRUE(first.start("127.0.0.1:0"));
  EXPECT_EQ(second.start("127.0.0.1:" + std::to_string(first.port())).error().code, Errc::kIo)
      << "the port may be free later";
}

TEST(HttpServerAddress, WithoutAHost_ServesBothFamilies) {
  HttpServer server, trial;
  server.route("GET", "/peer",
               [](const HttpRequest& request) { return HttpResponse{200, "text/plain", request.peer}; });
  ASSERT_TRUE(server.start(":0"));
  const auto peer_at = [&](const std::string& host) {
    const std::string url = "http://" + host + ":" + std::to_string(server.port()) + "/peer";
    return std::string(as_text(http::ask_nearby("GET", url, "", std::chrono::seconds(20)).value().body));
  };
  EXPECT_TRUE(peer_at("127.0.0.1").starts_with("127.0.0.1:"));
  if (!trial.start("[::1]:0")) GTEST_SKIP() << "this machine has no IPv6";
  EXPECT_TRUE(peer_at("[::1]").starts_with("[::1]:"));
}

class HttpServerTest : public testing::Test {
 protected:
  HttpServerTest() {
    server_.route("GET", "/healthz",
                  [](const HttpRequest&) { return HttpResponse{200, "text/plain", "ok\n"}; });
    server_.route_below("/slow", [this](const HttpRequest& request) {
      begun_.set_value();
      go_on_.get_future().wait();
      return HttpResponse{200, "text/plain", request.method + " " + request.path + "\n"};
    });
    server_.route_below("/slow/but/quick",
                        [](const HttpRequest&) { return HttpResponse{200, "text/plain", "quick\n"}; });
    server_.route_below(
        "/echo", [](const HttpRequest& request) { return HttpResponse{200, "text/plain", request.body}; },
        [](const HttpRequest&) { return Treatment{Lane::kReads, 10}; });
    server_.guard([](const HttpRequest& request) -> std::optional<HttpResponse> {
      if (!request.header("x-refuse")) return std::nullopt;
      return {{401, "text/plain", std::string(*request.header("x-refuse")) + " from " + request.peer}};
    });
    const Status started = server_.start("127.0.0.1:0");
    EXPECT_TRUE(started) << started.error().message;
  }
  std::promise<void> begun_, go_on_;
  HttpServer server_;
};

TEST_F(HttpServerTest, Routes_AreAnsweredOthersAreNotFound) {
  EXPECT_NE(get(server_.port(), "/healthz").find("ok\n"), std::string::npos);
  EXPECT_NE(get(server_.port(), "/healthz?x=1").find("200 OK"), std::string::npos);
  EXPECT_NE(get(server_.port(), "/other").find("404"), std::string::npos);
  EXPECT_NE(Peer(server_.port()).ask("POST /healthz HTTP/1.0\r\n\r\n").find("405"), std::string::npos);
}

TEST_F(HttpServerTest, LongestPrefix_Decides) {
  EXPECT_NE(get(server_.port(), "/slow/but/quick/x").find("quick\n"), std::string::npos);
}

TEST_F(HttpServerTest, Connection_TakesRequestAfterRequest) {
  const std::string head = "HEAD /healthz HTTP/1.1\r\nHost: x\r\n\r\n";
  const std::string last = "GET /healthz HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
  const std::string answers = Peer(server_.port()).ask(head + last);
  const std::string body = "\r\n\r\nok\n";
  EXPECT_EQ(answers.find(body), answers.size() - body.size()) << "only the GET has a body\n" << answers;
  EXPECT_NE(answers.find("HTTP/1.1 200 OK", 1), std::string::npos) << answers;
}

TEST_F(HttpServerTest, RouteThatTakesLong_HoldsUpNobodyElse) {
  auto slow = std::async(std::launch::async, [&] {
    return Peer(server_.port()).ask("DELETE /slow/x HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
  });
  begun_.get_future().wait();
  EXPECT_NE(get(server_.port(), "/healthz").find("ok\n"), std::string::npos);
  go_on_.set_value();
  EXPECT_NE(slow.get().find("DELETE /slow/x"), std::string::npos);
}

TEST_F(HttpServerTest, ChangeThatTakesLong_HoldsUpNoRead) {
  auto slow = std::async(std::launch::async, [&] { return get(server_.port(), "/slow/x"); });
  begun_.get_future().wait();
  EXPECT_NE(get(server_.port(), "/echo").find("200 OK"), std::string::npos);
  go_on_.set_value();
  EXPECT_NE(slow.get().find("/slow/x"), std::string::npos);
}

TEST_F(HttpServerTest, BodyAboveItsLimit_IsAnsweredWith413) {
  const auto post = [&](const std::string& header, const std::string& body) {
    return Peer(server_.port())
        .ask("POST /echo HTTP/1.1\r\nConnection: close\r\n" + header + "\r\n\r\n" + body);
  };
  EXPECT_TRUE(post("Content-Length: 10", "0123456789").ends_with("\r\n0123456789"));
  for (const std::string& answer :
       {post("Content-Length: 11", "0123456789a"),
        post("Content-Length: 20000000", std::string(20 * 1000UL * 1000, 'x')),
        post("Expect: 100-continue\r\nContent-Length: 11", ""),
        post("Transfer-Encoding: chunked", "6\r\n012345\r\n6\r\n012345\r\n0\r\n\r\n")}) {
    EXPECT_TRUE(answer.starts_with("HTTP/1.1 413")) << answer;
    EXPECT_NE(answer.find("larger than the 10 bytes"), std::string::npos) << answer;
  }
}

TEST_F(HttpServerTest, PeerThatExpectsAWord_GetsItBeforeItsBody) {
  Peer peer(server_.port());
  EXPECT_EQ(
      peer.begin(
          "POST /echo HTTP/1.1\r\nConnection: close\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n"),
      "HTTP/1.1 100 Continue\r\n\r\n");
  EXPECT_TRUE(peer.ask("hi").ends_with("\r\nhi"));
}

TEST_F(HttpServerTest, RefusedConsole_OpensNoDialogOfTheBrowser) {
  const std::string answer =
      Peer(server_.port()).ask("GET /echo HTTP/1.0\r\nX-Refuse: a\r\nX-Tributary-Request: 1\r\n\r\n");
  EXPECT_TRUE(answer.starts_with("HTTP/1.1 401")) << answer;
  EXPECT_EQ(answer.find("WWW-Authenticate"), std::string::npos);
}

TEST_F(HttpServerTest, Guard_ComesBeforeEveryRoute) {
  for (const std::string path : {"/healthz", "/slow/x", "/other"}) {
    const std::string answer =
        Peer(server_.port()).ask("GET " + path + " HTTP/1.0\r\nX-Refuse: a\r\nx-REFUSE: b\r\n\r\n");
    EXPECT_TRUE(answer.starts_with("HTTP/1.1 401")) << answer;
    EXPECT_NE(answer.find("WWW-Authenticate: Basic"), std::string::npos);
    EXPECT_NE(answer.find("X-Content-Type-Options: nosniff"), std::string::npos);
    EXPECT_NE(answer.find("\r\n\r\na,b from 127.0.0.1:"), std::string::npos) << answer;
  }
}

TEST_F(HttpServerTest, ManySilentPeers_DoNotEndARequestThatRuns) {
  auto slow = std::async(std::launch::async, [&] { return get(server_.port(), "/slow/x"); });
  begun_.get_future().wait();
  std::vector<Peer> silent;
  for (int i = 0; i < 400; ++i) silent.emplace_back(server_.port());
  get(server_.port(), "/healthz");  // the server has accepted all before it
  go_on_.set_value();
  EXPECT_NE(slow.get().find("GET /slow/x"), std::string::npos);
}

TEST_F(HttpServerTest, ManySilentPeers_CannotShutOutAHealthCheck) {
  std::vector<Peer> silent;
  for (int i = 0; i < 400; ++i) silent.emplace_back(server_.port());
  for (int i = 0; i < 3; ++i) EXPECT_NE(get(server_.port(), "/healthz").find("200 OK"), std::string::npos);
}

TEST_F(HttpServerTest, Garbage_EndsOnlyItsOwnConnection) {
  Peer(server_.port()).ask(std::string(100'000, 'x') + "\r\n\r\n");
  EXPECT_NE(get(server_.port(), "/healthz").find("200 OK"), std::string::npos);
}

}  // namespace
}  // namespace tributary::admin
