// What the client does when an attempt fails.
#include <gtest/gtest.h>

#include "fake_store.h"

namespace tributary::s3 {
namespace {

using std::chrono::milliseconds;

std::string error_answer(std::string_view status, std::string_view code) {
  return http(status, fmt::format("<Error><Code>{}</Code><Message>m</Message></Error>", code));
}

TEST(Retry, PassingTroubles_AreNotSeen) {
  const std::string troubles[] = {
      std::string(kHangUp),
      "HTTP/1.1 200 OK\r\nETag: e\r\nContent-Length: 9\r\n\r\nhalf" + std::string(kHangUp),
      http("408 Request Timeout"),
      http("429 Too Many Requests"),
      error_answer("500 Internal Server Error", "InternalError"),
      http("502 Bad Gateway", "<html>"),
      error_answer("503 Slow Down", "SlowDown"),
      error_answer("400 Bad Request", "RequestTimeout"),
      error_answer("409 Conflict", "ConditionalRequestConflict")};
  for (const std::string& trouble : troubles) {
    FakeStore store({trouble, http("200 OK", "whole")});
    Client client(store.options());
    const auto content = client.get("k");
    ASSERT_TRUE(content) << content.error().message;
    EXPECT_EQ(as_text(*content), "whole");
    EXPECT_EQ(store.requests().size(), 2u) << trouble;
    EXPECT_EQ(client.probe().requests.value(), 2u);
    EXPECT_EQ(client.probe().failures.value(), 1u);
  }
}

TEST(Retry, SilentStore_IsAskedAgain) {
  FakeStore store({std::string(kSilence), http("200 OK")});
  ClientOptions options = store.options();
  options.stall_timeout = milliseconds(20);
  EXPECT_TRUE(Client(options).put("k", as_bytes("x")));
  EXPECT_EQ(store.requests().size(), 2u);
}

TEST(Retry, EndsWithPatience) {
  FakeStore store({error_answer("503 Slow Down", "SlowDown")});
  ClientOptions options = store.options();
  options.call_timeout = milliseconds(1000);
  const Status done = Client(options).put("k", as_bytes("x"));
  ASSERT_FALSE(done);
  EXPECT_EQ(done.error().code, Errc::kIo);
  EXPECT_EQ(done.error().message, "cannot store s3://archive/k: the store responded with 503 SlowDown (m)");
}

TEST(Retry, NobodyThere_IsAnError) {
  ClientOptions options = FakeStore({""}).options();
  options.call_timeout = milliseconds(1000);
  const Status done = Client(options).remove("k");
  ASSERT_FALSE(done);
  EXPECT_EQ(done.error().code, Errc::kIo);
  EXPECT_NE(done.error().message.find("Failed to connect to 127.0.0.1 port"), std::string::npos)
      << done.error().message;
}

TEST(Retry, Refusal_IsFinal) {
  for (const char* status : {"400 Bad Request", "403 Forbidden", "501 Not Implemented"}) {
    FakeStore store({http(status)});
    const Status done = Client(store.options()).put("k", as_bytes("x"));
    ASSERT_FALSE(done);
    EXPECT_EQ(done.error().code, Errc::kInvalidArgument);
    EXPECT_EQ(store.requests().size(), 1u);
  }
}

// A missing bucket must not look like a missing object.
TEST(Retry, NoSuchBucket_IsAConfigurationError) {
  FakeStore store({error_answer("404 Not Found", "NoSuchBucket")});
  Client client(store.options());
  const auto content = client.get("k");
  ASSERT_FALSE(content);
  EXPECT_EQ(content.error().code, Errc::kInvalidArgument);
  EXPECT_EQ(
      content.error().message,
      "cannot read s3://archive/k: the store responded with 404 NoSuchBucket (m): create the bucket, or "
      "correct its name");
  EXPECT_FALSE(client.put("k", as_bytes("x")));
  EXPECT_FALSE(client.list({}));
  EXPECT_FALSE(client.remove("k"));
  EXPECT_EQ(store.requests().size(), 4u);
}

TEST(Retry, ExpiredKeys_AreRenewedOnce) {
  FakeStore store({http("200 OK"), error_answer("400 Bad Request", "ExpiredToken"), http("200 OK"),
                   error_answer("403 Forbidden", "InvalidAccessKeyId")});
  ClientOptions options = store.options();
  int calls = 0;
  options.credentials = [&] {
    return Credentials{"AK", "SK", fmt::format("token {}", ++calls), std::nullopt};
  };
  Client client(options);
  EXPECT_TRUE(client.put("k", as_bytes("x")));
  EXPECT_TRUE(client.put("k", as_bytes("x")));
  EXPECT_EQ(store.requests().at(1).header("x-amz-security-token"), "token 1");
  EXPECT_EQ(store.requests().at(2).header("x-amz-security-token"), "token 2");
  const Status done = client.put("k", as_bytes("x"));
  ASSERT_FALSE(done);
  EXPECT_EQ(done.error().code, Errc::kInvalidArgument);
  EXPECT_EQ(store.requests().size(), 5u);
  EXPECT_EQ(calls, 3);
}

TEST(Retry, AnyAuthenticationError_HasTheKeysReadAgain) {
  for (const std::string& refusal :
       {error_answer("403 Forbidden", "SignatureDoesNotMatch"), error_answer("403 Forbidden", "AccessDenied"),
        error_answer("400 Bad Request", "TokenRefreshRequired"),
        error_answer("400 Bad Request", "UnknownKey"), http("401 Unauthorized"), http("403 Forbidden")}) {
    FakeStore store({refusal, http("200 OK")});
    ClientOptions options = store.options();
    options.credentials = [calls = 0]() mutable {
      return Credentials{"AK", std::to_string(++calls), "", std::nullopt};
    };
    EXPECT_TRUE(Client(options).put("k", as_bytes("x"))) << refusal;
  }
}

TEST(Retry, PutNewWhoseAnswerIsLost_KnowsItsOwnObject) {
  for (const std::string_view stored : {"mine", "other"}) {
    FakeStore store({std::string(kHangUp), http("412 Precondition Failed"), http("200 OK", stored)});
    const Status done = Client(store.options()).put_new("k", as_bytes("mine"));
    EXPECT_TRUE(stored == "mine" ? done.has_value() : !done && done.error().code == Errc::kExists) << stored;
  }
}

TEST(Retry, CallThatRepeats_IsADelay) {
  std::optional<Client> client;
  std::vector<std::string> delays;
  FakeStore store([&](const Recorded&) {
    delays.push_back(client->delay());
    return delays.size() == 1 ? error_answer("503 Slow Down", "SlowDown") : http("200 OK");
  });
  client.emplace(store.options());
  ASSERT_TRUE(client->put("k", as_bytes("x")));
  ASSERT_EQ(store.requests().size(), 2u);
  EXPECT_EQ(delays, (std::vector<std::string>{
                        "", "cannot store s3://archive/k: the store responded with 503 SlowDown (m)"}));
  EXPECT_EQ(client->delay(), "");
  EXPECT_EQ(client->name("p/"), "s3://archive/p/ at " + store.url());
}

TEST(Retry, StoreWithoutCrc32c_GetsMd5) {
  FakeStore store([](const Recorded& request) {
    return request.header("x-amz-checksum-crc32c").empty()
               ? http("200 OK")
               : error_answer("501 Not Implemented", "NotImplemented");
  });
  ClientOptions options = store.options();
  Client client(options);
  for (int i = 0; i < 2; ++i) EXPECT_TRUE(client.put("k", as_bytes("hello")));
  ASSERT_EQ(store.requests().size(), 3u);
  EXPECT_EQ(store.requests().back().header("content-md5"), "XUFAKrxLKna5cZ2REBfFkg==");
  options.checksum = Checksum::kNone;
  EXPECT_TRUE(Client(options).put("k", as_bytes("hello")));
  EXPECT_EQ(store.requests().back().header("content-md5"), "");
  options.checksum = Checksum::kCrc32c;
  const Status done = Client(options).put("k", as_bytes("hello"));
  ASSERT_FALSE(done);
  EXPECT_TRUE(done.error().message.ends_with("set tributary.archive.s3.checksum to md5"));
}

TEST(Retry, GuessedRegion_FollowsTheStore) {
  FakeStore store([](const Recorded& request) {
    if (request.header("authorization").find("/eu-west-1/s3/") != std::string::npos) return http("200 OK");
    return http("301 Moved Permanently", "", "x-amz-bucket-region: eu-west-1\r\n");
  });
  ClientOptions options = store.options();
  EXPECT_FALSE(Client(options).remove("k"));
  options.region_is_guess = true;
  EXPECT_TRUE(Client(options).remove("k"));
}

// A missing key must not look like a missing object.
TEST(Retry, NoKeys_IsAConfigurationError) {
  FakeStore store({http("200 OK")});
  ClientOptions options = store.options();
  options.credentials = [] { return fail(Errc::kNotFound, "no keys"); };
  const auto content = Client(options).get("k");
  ASSERT_FALSE(content);
  EXPECT_EQ(content.error().code, Errc::kInvalidArgument);
  EXPECT_EQ(content.error().message, "cannot read s3://archive/k: no keys");
}

TEST(Retry, Cancelled_EndsTheRequest) {
  FakeStore store({std::string(kSilence)});
  ClientOptions options = store.options();
  std::atomic<bool> cancelled = false;
  options.cancelled = &cancelled;
  std::thread other([&] {
    while (store.requests().empty()) std::this_thread::yield();
    cancelled = true;
  });
  const Status done = Client(options).put("k", as_bytes("x"));
  other.join();
  ASSERT_FALSE(done);
  EXPECT_EQ(done.error().code, Errc::kCancelled);
}

TEST(Retry, Cancelled_EndsThePauses) {
  FakeStore store({http("500 Internal Server Error")});
  ClientOptions options = store.options();
  std::atomic<bool> cancelled = false;
  options.cancelled = &cancelled;
  std::thread other([&] {
    while (store.requests().size() < 2) std::this_thread::yield();
    cancelled = true;
  });
  const Status done = Client(options).put("k", as_bytes("x"));
  other.join();
  ASSERT_FALSE(done);
  EXPECT_EQ(done.error().code, Errc::kCancelled);
}

TEST(Retry, MoreThanAskedFor_IsRefused) {
  FakeStore store({http("200 OK", "0123456789")});
  const auto content = Client(store.options()).get("k", 0, 4);
  ASSERT_FALSE(content);
  EXPECT_EQ(content.error().message,
            "cannot read s3://archive/k: the response is larger than the 4 bytes that were requested");
}

TEST(Retry, StoreWithoutRanges_IsRefused) {
  FakeStore store({http("200 OK", "0123")});
  const auto content = Client(store.options()).get("k", 4, 4);
  ASSERT_FALSE(content);
  EXPECT_EQ(content.error().message, "cannot read s3://archive/k: the store does not support range requests");
}

TEST(Retry, AnswerOfAProxy_IsNoSuccess) {
  FakeStore store({"HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nlogin"});
  EXPECT_FALSE(Client(store.options()).put("k", as_bytes("x")));
  EXPECT_FALSE(Client(store.options()).get("k"));
}

}  // namespace
}  // namespace tributary::s3
