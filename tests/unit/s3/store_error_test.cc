#include "store_error.h"

#include <gtest/gtest.h>

namespace tributary::s3 {
namespace {

const std::chrono::system_clock::time_point kNow{std::chrono::seconds(1'369'353'600)};  // 2013-05-24

std::string message_of(long status, std::string_view error, http::Headers headers = {},
                       cloud::Verb verb = cloud::Verb::kGet) {
  const std::string body = fmt::format("<?xml version=\"1.0\"?>\n<Error>{}</Error>", error);
  const ByteView bytes = as_bytes(body);
  return StoreError({status, std::move(headers), {bytes.begin(), bytes.end()}})
      .failure({verb, "us-east-1", kNow})
      .error.message;
}

TEST(StoreError, WrongClock_IsMeasured) {
  const std::string_view error =
      "<Code>RequestTimeTooSkewed</Code><Message>The difference is too large.</Message>";
  EXPECT_EQ(message_of(403, error, {{"date", "Thu, 23 May 2013 23:40:00 GMT"}}),
            "the store responded with 403 RequestTimeTooSkewed (The difference is too large.): this "
            "machine's clock is "
            "1200 s ahead of the store's: set it");
  EXPECT_TRUE(message_of(403, error, {{"date", "Fri, 24 May 2013 01:00:00 GMT"}})
                  .ends_with("this machine's clock is 3600 s behind the store's: set it"));
}

TEST(StoreError, ThrottlingWithTheStatus400_Passes) {
  const ByteView body = as_bytes(std::string_view("<Error><Code>KMS.ThrottlingException</Code></Error>"));
  EXPECT_EQ(StoreError({400, {}, {body.begin(), body.end()}}).failure({cloud::Verb::kPut, "", kNow}).remedy,
            cloud::Remedy::kWait);
}

TEST(StoreError, WrongRegion_IsCorrected) {
  EXPECT_TRUE(message_of(301, "<Code>PermanentRedirect</Code>", {{"x-amz-bucket-region", "eu-west-1"}})
                  .ends_with(": set the region to eu-west-1 instead of us-east-1"));
  EXPECT_TRUE(message_of(400, "<Code>AuthorizationHeaderMalformed</Code><Region>eu-west-1</Region>")
                  .ends_with(": set the region to eu-west-1 instead of us-east-1"));
  EXPECT_TRUE(
      message_of(301, "<Code>PermanentRedirect</Code><Endpoint>s3.eu-west-1.amazonaws.com</Endpoint>")
          .ends_with(": the bucket is at s3.eu-west-1.amazonaws.com: set region and endpoint accordingly"));
}

TEST(StoreError, OwnRegion_IsNoAdvice) {
  EXPECT_EQ(
      message_of(403, "<Code>AccessDenied</Code><Message>Access Denied</Message>",
                 {{"x-amz-bucket-region", "us-east-1"}}),
      "the store responded with 403 AccessDenied (Access Denied): allow these credentials s3:GetObject");
}

TEST(StoreError, MissingPermission_IsNamed) {
  const std::string_view denied = "<Code>AccessDenied</Code>";
  EXPECT_TRUE(message_of(403, denied, {}, cloud::Verb::kPutNew).ends_with("s3:PutObject"));
  EXPECT_TRUE(message_of(403, denied, {}, cloud::Verb::kList).ends_with("s3:ListBucket"));
  EXPECT_TRUE(message_of(403, denied, {}, cloud::Verb::kRemove).ends_with("s3:DeleteObject"));
  EXPECT_TRUE(
      message_of(403, "<Code>AccessDenied</Code><Message>not authorized to perform: kms:Decrypt</Message>")
          .ends_with("kms:GenerateDataKey and kms:Decrypt on it"));
}

TEST(StoreError, ObjectInGlacier_IsExplained) {
  EXPECT_NE(message_of(403, "<Code>InvalidObjectState</Code>").find("restore-object"), std::string::npos);
}

TEST(StoreError, OtherServers_AreNoticed) {
  EXPECT_EQ(message_of(404, ""), "the store responded with 404: is the endpoint an S3 store?");
}

}  // namespace
}  // namespace tributary::s3
