// What the client does when an attempt fails.
#include <gtest/gtest.h>

#include "fake_hdfs.h"

namespace tributary::hdfs {
namespace {

using std::chrono::milliseconds;

const std::map<std::string, std::string> kWritten{{"/d/f", "new"}};

Status write(const ClientOptions& options) { return Client(options).put("/d/f", as_bytes("new")); }

TEST(Retry, PassingTroubles_AreNotSeen) {
  const std::string half = "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf";
  const std::string answers[] = {std::string(http::kHangUp),
                                 half + std::string(http::kHangUp),
                                 answer_text("502 Bad Gateway", "<html>"),
                                 answer_text("429 Too Many Requests"),
                                 exception("403 Forbidden", "SafeModeException"),
                                 exception("403 Forbidden", "RetriableException"),
                                 exception("403 Forbidden", "IOException", "Failed to find datanode"),
                                 exception("403 Forbidden", "RemoteException", "could only be written to 0")};
  for (const char* step :
       {"GETFILESTATUS", "overwrite=true&user", "data=true", "op=RENAME", "destination=%2Fd%2Ff&"})
    for (const std::string& answer : answers)
      for (const bool is_done : {false, true}) {
        FakeHdfs hdfs({{step, answer, is_done}}, {{"/d/._f", "left over"}});
        const Status done = write(hdfs.options());
        ASSERT_TRUE(done) << done.error().message;
        EXPECT_EQ(hdfs.files(), kWritten) << step << ": " << answer;
      }
}

// Somebody else writes the same file, and has just renamed it.
TEST(Retry, QuickerWriter_IsASuccess) {
  for (const char* step : {"data=true", "op=RENAME"}) {
    FakeHdfs hdfs({{step, exception("404 Not Found", "FileNotFoundException")}});
    EXPECT_TRUE(write(hdfs.options()));
    EXPECT_EQ(hdfs.files(), kWritten);
  }
}

TEST(Retry, HalfFileOfAnotherWriter_IsNotShown) {
  FakeHdfs hdfs(
      {{"._f.1?op=GETFILESTATUS", answer_text("200 OK", R"({"FileStatus":{"length":1,"type":"FILE"}})")}});
  EXPECT_TRUE(write(hdfs.options()));
  EXPECT_EQ(hdfs.files(), kWritten);
  EXPECT_EQ(std::ranges::count_if(hdfs.requests(),
                                  [](const http::Recorded& request) {
                                    return request.line().find("destination=%2Fd%2Ff&") != std::string::npos;
                                  }),
            1);
}

TEST(Retry, Standby_IsFollowedByTheActiveOne) {
  http::FakeServer other({standby()});
  FakeHdfs hdfs;
  ClientOptions options = hdfs.options();
  options.name_nodes = {other.url(), hdfs.url() + "/"};
  Client client(options);
  EXPECT_TRUE(client.put("/a", as_bytes("x")));
  EXPECT_TRUE(client.put("/b", as_bytes("x")));
  EXPECT_EQ(other.requests().size(), 1u);
}

TEST(Retry, EndsWithPatience_AndNamesAllNameNodes) {
  http::FakeServer other({standby()});
  FakeHdfs gone;
  ClientOptions options = gone.options();
  options.name_nodes = {other.url(), http::FakeServer({""}).url()};
  options.call_timeout = milliseconds(500);
  const Status done = write(options);
  ASSERT_FALSE(done);
  EXPECT_EQ(done.error().code, Errc::kIo);
  EXPECT_TRUE(done.error().message.starts_with("cannot write /d/f to HDFS: name node " + other.url() +
                                               ": it responded with 403 StandbyException (m); name node " +
                                               options.name_nodes[1] +
                                               ": Failed to connect to 127.0.0.1 port"))
      << done.error().message;
}

TEST(Retry, Refusal_IsFinal) {
  FakeHdfs hdfs(
      {{"data=true", exception("403 Forbidden", "AccessControlException", R"(denied: user=etl\n\tat x)")}});
  const Status done = write(hdfs.options());
  ASSERT_FALSE(done);
  EXPECT_EQ(done.error().code, Errc::kInvalidArgument);
  EXPECT_EQ(done.error().message,
            "cannot write /d/f to HDFS: data node " + hdfs.url() +
                ": it responded with 403 AccessControlException (denied: user=etl): let this "
                "user write there");
  EXPECT_EQ(hdfs.requests().size(), 3u);
}

// Content must never go to an address that is not a data node's.
TEST(Retry, StrangeRedirects_AreRefused) {
  for (const char* address : {"", "Location: file:///tmp/x\r\n", "Location: x\r\n"}) {
    FakeHdfs hdfs({{"op=CREATE", answer_text("307 Temporary Redirect", "", address)}});
    ClientOptions options = hdfs.options();
    options.call_timeout = milliseconds(1);
    EXPECT_FALSE(write(options)) << address;
  }
}

TEST(Retry, OtherServers_AreNoticed) {
  for (const char* body : {"", "login", "[]", R"({"FileStatus":[]})", R"({"FileStatus":{"length":-3}})"}) {
    http::FakeServer server({answer_text("200 OK", body)});
    ClientOptions options;
    options.name_nodes = {server.url()};
    options.call_timeout = milliseconds(500);
    const Status done = write(options);
    ASSERT_FALSE(done);
    EXPECT_EQ(done.error().message, "cannot write /d/f to HDFS: the response does not come from a name node");
  }
}

TEST(Retry, Cancelled_EndsTheCall) {
  for (const std::string_view answer :
       {std::string_view(http::kSilence), std::string_view("HTTP/1.1 500 x\r\n\r\n")}) {
    http::FakeServer server({std::string(answer)});
    std::atomic<bool> cancelled = false;
    ClientOptions options;
    options.name_nodes = {server.url()};
    options.cancelled = &cancelled;
    std::thread other([&] {
      while (server.requests().empty()) std::this_thread::yield();
      cancelled = true;
    });
    const Status done = write(options);
    other.join();
    ASSERT_FALSE(done);
    EXPECT_EQ(done.error().code, Errc::kCancelled);
  }
}

TEST(Retry, CallThatRepeats_IsADelay) {
  std::optional<Client> client;
  std::vector<std::string> delays;
  http::FakeServer node([&](const http::Recorded&) {
    delays.push_back(client->delay());
    return delays.size() == 1 ? standby() : exception("403 Forbidden", "AccessControlException");
  });
  ClientOptions options;
  options.name_nodes = {node.url()};
  client.emplace(options);
  EXPECT_FALSE(client->put("/f", as_bytes("x")));
  ASSERT_EQ(node.requests().size(), 2u);
  EXPECT_EQ(delays[0], "");
  EXPECT_TRUE(delays[1].starts_with("cannot write /f to HDFS: name node")) << delays[1];
  EXPECT_EQ(client->delay(), "");
}

}  // namespace
}  // namespace tributary::hdfs
