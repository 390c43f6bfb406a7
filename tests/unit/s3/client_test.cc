#include "tributary/s3/client.h"

#include <gtest/gtest.h>

#include "fake_store.h"

namespace tributary::s3 {
namespace {

std::string text_of(const Result<std::vector<uint8_t>>& content) {
  return content ? std::string(as_text(*content)) : "error: " + content.error().message;
}

TEST(Client, Put_SendsContentAndChecksums) {
  FakeStore store({http("200 OK")});
  ClientOptions options = store.options();
  options.encryption = "aws:kms";
  options.encryption_key = "k1";
  Client client(options);
  const Status done = client.put("a b=1/\u00fc+%", as_bytes("hello"));
  ASSERT_TRUE(done) << done.error().message;
  const auto request = store.requests().at(0);
  EXPECT_EQ(request.line(), "PUT /archive/a%20b%3D1/%C3%BC%2B%25 HTTP/1.1");
  EXPECT_EQ(request.body, "hello");
  EXPECT_EQ(request.header("x-amz-checksum-crc32c"), "mnG7TA==");
  EXPECT_EQ(request.header("x-amz-content-sha256"),
            "2cf24dba5fb0a30e26e83b2ac5b9e29e1b161e5c1fa7425e73043362938b9824");
  EXPECT_EQ(request.header("x-amz-server-side-encryption"), "aws:kms");
  EXPECT_EQ(request.header("x-amz-server-side-encryption-aws-kms-key-id"), "k1");
  EXPECT_EQ(request.header("expect"), "");
  EXPECT_EQ(client.probe().sent_bytes.value(), 5u);
}

TEST(Client, PutWithoutPayloadSigning_StillHasAChecksum) {
  FakeStore store({http("200 OK")});
  ClientOptions options = store.options();
  options.signs_payload = false;
  ASSERT_TRUE(Client(options).put("k", as_bytes("hello")));
  EXPECT_EQ(store.requests().at(0).header("x-amz-content-sha256"), "UNSIGNED-PAYLOAD");
  EXPECT_EQ(store.requests().at(0).header("x-amz-checksum-crc32c"), "mnG7TA==");
}

std::string versions_answer(bool is_deleted) {
  const auto entry = [](const char* kind, const char* key, const char* id, bool is_latest) {
    return fmt::format("<{0}><Key>{1}</Key><VersionId>{2}</VersionId><IsLatest>{3}</IsLatest></{0}>", kind,
                       key, id, is_latest);
  };
  return http("200 OK", "<ListVersionsResult>" +
                            entry(is_deleted ? "DeleteMarker" : "Version", "k", "3", true) +
                            entry("Version", "k", "2", false) + entry("Version", "k2", "1", false) +
                            "</ListVersionsResult>");
}

TEST(Client, RemoveInAVersionedBucket_DeletesTheVersionsAndThenTheMarker) {
  FakeStore store({http("204 No Content", "", "x-amz-delete-marker: true\r\n"), versions_answer(true),
                   http("204 No Content"), http("204 No Content")});
  ASSERT_TRUE(Client(store.options()).remove("k"));
  ASSERT_EQ(store.requests().size(), 4u);
  EXPECT_EQ(store.requests()[2].line(), "DELETE /archive/k?versionId=2 HTTP/1.1");
  EXPECT_EQ(store.requests()[3].line(), "DELETE /archive/k?versionId=3 HTTP/1.1");
}

TEST(Client, ReplaceInAVersionedBucket_KeepsTheCurrentVersion) {
  FakeStore store(
      {http("200 OK", "", "x-amz-version-id: 3\r\n"), versions_answer(false), http("204 No Content")});
  ASSERT_TRUE(Client(store.options()).replace("k", as_bytes("x")));
  ASSERT_EQ(store.requests().size(), 3u);
  EXPECT_EQ(store.requests()[2].line(), "DELETE /archive/k?versionId=2 HTTP/1.1");
}

TEST(Client, LockedVersion_StaysHiddenAndIsNoFailure) {
  FakeStore store({http("204 No Content", "", "x-amz-delete-marker: true\r\n"), versions_answer(true),
                   http("403 Forbidden", "<Error><Code>AccessDenied</Code></Error>")});
  ASSERT_TRUE(Client(store.options()).remove("k"));
  EXPECT_EQ(store.requests().size(), 3u);
}

TEST(Client, ExpectedOwner_IsInEachRequest) {
  FakeStore store({http("403 Forbidden", "<Error><Code>AccessDenied</Code></Error>")});
  ClientOptions options = store.options();
  options.owner = "111122223333";
  Client client(options);
  EXPECT_FALSE(client.put("k", as_bytes("x")));
  EXPECT_FALSE(client.list({}));
  EXPECT_FALSE(client.remove("k"));
  EXPECT_TRUE(text_of(client.get("k")).ends_with("; also check that account 111122223333 owns the bucket"));
  ASSERT_EQ(store.requests().size(), 4u);
  for (const Recorded& request : store.requests()) {
    EXPECT_EQ(request.header("x-amz-expected-bucket-owner"), "111122223333");
    EXPECT_NE(request.header("authorization").find("x-amz-expected-bucket-owner"), std::string::npos);
  }
  EXPECT_FALSE(Client(store.options()).remove("k"));
  EXPECT_EQ(store.requests().back().head.find("bucket-owner"), std::string::npos);
}

TEST(Client, PutNew_DoesNotReplace) {
  FakeStore store(
      {http("200 OK"), http("412 Precondition Failed", "<Error><Code>PreconditionFailed</Code></Error>")});
  Client client(store.options());
  EXPECT_TRUE(client.put_new("k", as_bytes("v")));
  const Status again = client.put_new("k", as_bytes("v"));
  ASSERT_FALSE(again);
  EXPECT_EQ(again.error().code, Errc::kExists);
  EXPECT_EQ(store.requests().at(1).header("if-none-match"), "*");
}

TEST(Client, Google_GetsItsOwnConditionalWrite) {
  FakeStore store({http("412 Precondition Failed")});
  ClientOptions options = store.options();
  options.is_google = true;
  options.encryption = "AES256";
  const Status done = Client(options).put_new("k", as_bytes("hello"));
  ASSERT_FALSE(done);
  EXPECT_EQ(done.error().code, Errc::kExists);
  const Recorded request = store.requests().at(0);
  EXPECT_EQ(request.header("x-goog-if-generation-match"), "0");
  EXPECT_EQ(request.header("x-goog-hash"), "crc32c=mnG7TA==");
  EXPECT_TRUE(request.header("authorization").starts_with("GOOG4-HMAC-SHA256 "));
  EXPECT_EQ(request.head.find("x-amz-"), std::string::npos);
}

TEST(Client, EmptyContent_IsStored) {
  FakeStore store({http("200 OK")});
  ASSERT_TRUE(Client(store.options()).put("k", {}));
  EXPECT_EQ(store.requests().at(0).header("content-length"), "0");
}

TEST(Client, Get_ReadsAPart) {
  FakeStore store({http("206 Partial Content", "cde", "Content-Range: bytes 2-4/9\r\n")});
  EXPECT_EQ(text_of(Client(store.options()).get("k", 2, 3)), "cde");
  EXPECT_EQ(store.requests().at(0).header("range"), "bytes=2-4");
}

TEST(Client, Get_BehindTheEnd_IsEmpty) {
  FakeStore store({http("416 Range Not Satisfiable", "<Error><Code>InvalidRange</Code></Error>")});
  EXPECT_EQ(text_of(Client(store.options()).get("k", 9)), "");
  EXPECT_EQ(store.requests().at(0).header("range"), "bytes=9-");
}

TEST(Client, Get_OfNothing_IsNotFound) {
  FakeStore store({http("404 Not Found", "<Error><Code>NoSuchKey</Code></Error>")});
  Client client(store.options());
  const auto content = client.get("k");
  ASSERT_FALSE(content);
  EXPECT_EQ(content.error().code, Errc::kNotFound);
  EXPECT_EQ(content.error().message, "cannot read s3://archive/k: there is no such object");
  EXPECT_TRUE(client.remove("k"));
}

TEST(Client, List_AsksForKeysBehindOne) {
  FakeStore store({http("200 OK",
                        "<ListBucketResult><Contents><Key>t/2</Key><Size>7</Size></Contents>"
                        "</ListBucketResult>")});
  const auto listing = Client(store.options()).list({"t/", "t/1", "", 5});
  ASSERT_TRUE(listing) << listing.error().message;
  EXPECT_EQ(store.requests().at(0).line(),
            "GET /archive/?encoding-type=url&list-type=2&max-keys=5&prefix=t%2F&start-after=t%2F1 HTTP/1.1");
  ASSERT_EQ(listing->objects.size(), 1u);
  EXPECT_EQ(listing->objects[0].size, 7u);
}

TEST(Client, Remove_DeletesTheObject) {
  FakeStore store({http("204 No Content")});
  EXPECT_TRUE(Client(store.options()).remove("../k"));
  EXPECT_EQ(store.requests().at(0).line(), "DELETE /archive/../k HTTP/1.1");
}

TEST(Client, EmptyKey_IsRefused) {
  FakeStore store({http("204 No Content")});
  const Status done = Client(store.options()).remove("");
  ASSERT_FALSE(done);
  EXPECT_EQ(done.error().message, "cannot delete s3://archive/: an object needs a key");
  EXPECT_TRUE(store.requests().empty());
}

TEST(Client, Connection_IsUsedAgain) {
  FakeStore store({http("200 OK")});
  Client client(store.options());
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(client.put("k", as_bytes("x")));
  EXPECT_EQ(store.requests().back().connection, 1);
}

TEST(Client, Threads_HaveConnectionsOfTheirOwn) {
  FakeStore store({http("200 OK")});
  Client client(store.options());
  std::vector<std::thread> threads;
  for (int i = 0; i < 4; ++i)
    threads.emplace_back([&] {
      for (int n = 0; n < 50; ++n) EXPECT_TRUE(client.put("k", as_bytes("x")));
    });
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(store.requests().size(), 200u);
  for (const Recorded& request : store.requests()) EXPECT_LE(request.connection, 4);
}

}  // namespace
}  // namespace tributary::s3
