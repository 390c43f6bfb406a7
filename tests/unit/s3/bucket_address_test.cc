#include "bucket_address.h"

#include <gtest/gtest.h>

#include "fake_store.h"

namespace tributary::s3 {
namespace {

std::string url_of(const std::string& endpoint, const std::string& bucket = "logs", bool path_style = false) {
  ClientOptions options;
  options.endpoint = endpoint;
  options.bucket = bucket;
  options.path_style = path_style;
  const auto address = bucket_address(options, "cn-north-1");
  return address ? address->scheme + "://" + address->host + address->path : address.error().message;
}

TEST(BucketAddress, Bucket_StandsInTheHostNameOrThePath) {
  EXPECT_EQ(url_of(""), "https://logs.s3.cn-north-1.amazonaws.com.cn/");
  EXPECT_EQ(url_of("https://store:9000/"), "https://logs.store:9000/");
  EXPECT_EQ(url_of("https://store:9000", "logs", true), "https://store:9000/logs/");
  EXPECT_EQ(url_of("https://store", "my.logs"), "https://store/my.logs/");
  EXPECT_EQ(url_of("http://10.0.0.7:9000"), "http://10.0.0.7:9000/logs/");
  EXPECT_EQ(url_of("http://[::1]:9000"), "http://[::1]:9000/logs/");
}

TEST(BucketAddress, WrongEndpoint_IsExplained) {
  for (const std::string endpoint : {"store:9000", "ftp://store", "http://", "https://store/path"})
    EXPECT_EQ(url_of(endpoint), "the endpoint '" + endpoint + "' is not of the form http(s)://host[:port]");
  EXPECT_EQ(url_of("http://store", ""), "no bucket is configured");
}

// Naming a client sends nothing.
TEST(BucketAddress, GooglesEndpoints_ChooseItsDialect) {
  const auto is_google = [](const std::string& endpoint) {
    ClientOptions options;
    options.endpoint = endpoint;
    return Client(options).name("").starts_with("gs://");
  };
  EXPECT_TRUE(is_google("https://storage.googleapis.com"));
  EXPECT_TRUE(is_google("https://Storage.europe-west3.rep.googleapis.com:443/"));
  EXPECT_FALSE(is_google("https://storage.googleapis.com.example"));
  EXPECT_FALSE(is_google(""));
}

TEST(BucketAddress, Proxy_IsAskedForTheHost) {
  FakeStore proxy({http("200 OK", "hello")});
  ClientOptions options = proxy.options();
  options.endpoint = "http://store.invalid:9000";
  ::setenv("http_proxy", proxy.url().c_str(), 1);
  const auto content = Client(options).get("k");
  ::unsetenv("http_proxy");
  ASSERT_TRUE(content) << content.error().message;
  EXPECT_EQ(proxy.requests().at(0).line(), "GET http://archive.store.invalid:9000/k HTTP/1.1");
  EXPECT_EQ(proxy.requests().at(0).header("host"), "archive.store.invalid:9000");
}

}  // namespace
}  // namespace tributary::s3
