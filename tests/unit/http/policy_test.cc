#include "tributary/http/policy.h"

#include <gmock/gmock.h>

#include "fake_server.h"

namespace tributary::http {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

std::string moved(std::string_view status, const std::string& location) {
  return answer_text(status, "", "Location: " + location + "\r\n");
}

std::string followed(const Request& request) {
  Connection connection({.connect_timeout = 60s, .stall_timeout = 60s, .use_proxy = false});
  const auto answer = exchange_with_redirects(connection, request, Deadline::max());
  return answer ? std::string(as_text(answer->body)) : answer.error().message;
}

TEST(Policy, Request_NamesItsProgram) {
  FakeServer server({answer_text("200 OK")});
  followed({.origin = server.url()});
  EXPECT_THAT(server.requests().at(0).header("user-agent"), testing::StartsWith("tributary/"));
}

TEST(Policy, Redirect_NeverLeavesHttps) {
  EXPECT_EQ(redirect_target("https://a/b/c", "d?e=f"), "https://a/b/d?e=f");
  EXPECT_EQ(redirect_target("https://a/b", "//other/keys"), "https://other/keys");
  EXPECT_EQ(redirect_target("http://a/b", "https://a/b"), "https://a/b");
  for (const char* location : {"http://a/b?s3cr3t", "HTTP://a/", "file:///keys", "ftp://a/", "https://["}) {
    const auto target = redirect_target("https://a/b", location);
    ASSERT_FALSE(target) << location;
    EXPECT_THAT(target.error().message, testing::Not(HasSubstr("s3cr3t")));
  }
}

TEST(Policy, Secrets_FollowOnlyWithinTheHost) {
  FakeServer other({answer_text("200 OK", "other")});
  FakeServer first([&](const Recorded& request) {
    if (request.line().find("/new") != std::string::npos) return answer_text("200 OK", request.body);
    return moved("307 Moved", request.line().find("/away") != std::string::npos ? other.url() : "/new");
  });
  const ByteView secret = as_bytes(std::string_view("secret"));
  EXPECT_EQ(followed({.method = "POST", .origin = first.url(), .path = "/old", .content = secret}), "secret");
  EXPECT_THAT(followed({.method = "POST", .origin = first.url(), .path = "/away", .content = secret}),
              HasSubstr("secrets are not sent"));
  EXPECT_THAT(followed({.origin = first.url(), .path = "/away", .headers = {{"authorization", "a"}}}),
              HasSubstr("secrets are not sent"));
  EXPECT_TRUE(other.requests().empty());
  EXPECT_EQ(
      followed({.origin = first.url(), .path = "/away", .query = "k=v", .headers = {{"accept", "a/b"}}}),
      "other");
  EXPECT_EQ(other.requests().at(0).line(), "GET / HTTP/1.1");
}

TEST(Policy, Redirects_AreBounded) {
  FakeServer server({moved("302 Found", "/again")});
  EXPECT_THAT(followed({.origin = server.url()}), HasSubstr("more than 5 times"));
  EXPECT_EQ(server.requests().size(), 6U);
}

}  // namespace
}  // namespace tributary::http
