#include "tributary/gcs/client.h"

#include <gmock/gmock.h>

#include "answers.h"
#include "tributary/base/json.h"
#include "tributary/base/random.h"
#include "tributary/gcs/credentials.h"
#include "unit/cloud/fake_surroundings.h"
#include "unit/http/fake_server.h"

namespace tributary::gcs {
namespace {

using cloud::surroundings_of;
using http::answer_text;
using http::FakeServer;
using testing::HasSubstr;

Client client_of(const FakeServer& store) {
  ClientOptions options;
  options.bucket = "b";
  options.endpoint = store.url();
  options.tokens = [calls = 0]() mutable { return cloud::Token{std::to_string(++calls), std::nullopt}; };
  return Client(options);
}

TEST(Client, PutNew_HasItsConditionAndARenewedToken) {
  FakeServer store({answer_text("401 Unauthorized"), answer_text("200 OK", R"({"crc32c": "mnG7TA=="})")});
  Client client = client_of(store);
  EXPECT_TRUE(client.put_new("a/k", as_bytes("hello")));
  EXPECT_EQ(store.requests().at(1).line(),
            "POST /upload/storage/v1/b/b/o?ifGenerationMatch=0&name=a%2Fk&uploadType=media HTTP/1.1");
  EXPECT_EQ(store.requests().at(1).header("authorization"), "Bearer 2");
  EXPECT_THAT(client.put("k", as_bytes("other")).error().message, HasSubstr("different bytes"));
}

TEST(Client, RemoveInAVersionedBucket_DeletesOnlyTheOldGenerationsOfThatObject) {
  FakeServer store({answer_text("204 No Content"),
                    answer_text("200 OK", R"({"kind": "storage#objects", "items": [
      {"name": "k", "generation": "1", "timeDeleted": "t"}, {"name": "k", "generation": "2"},
      {"name": "k2", "generation": "3", "timeDeleted": "t"}]})"),
                    answer_text("204 No Content")});
  ASSERT_TRUE(client_of(store).remove("k"));
  ASSERT_EQ(store.requests().size(), 3u);
  EXPECT_THAT(store.requests()[1].line(), HasSubstr("&prefix=k&versions=true "));
  EXPECT_EQ(store.requests()[2].line(), "DELETE /storage/v1/b/b/o/k?generation=1 HTTP/1.1");
}

TEST(Client, OldGenerations_AreListedOverAllPages) {
  FakeServer store({answer_text("200 OK", R"({"kind": "storage#objects", "nextPageToken": "m", "items": [
      {"name": "a", "generation": "1", "timeDeleted": "t"}, {"name": "live", "generation": "2"}]})"),
                    answer_text("200 OK", R"({"kind": "storage#objects", "items": [
      {"name": "b", "generation": "3", "timeDeleted": "t"}]})")});
  EXPECT_THAT(client_of(store).list_old_versions("t/").value(), testing::ElementsAre("a", "b"));
  EXPECT_THAT(store.requests().at(1).line(), HasSubstr("pageToken=m"));
}

TEST(Client, BucketWithoutVersions_IsNotAskedAtEachDeletion) {
  FakeServer store({answer_text("204 No Content"), answer_text("200 OK", R"({"kind": "storage#objects"})"),
                    answer_text("204 No Content")});
  Client client = client_of(store);
  ASSERT_TRUE(client.remove("k") && client.remove("l"));
  EXPECT_EQ(store.requests().size(), 3u);
}

TEST(Client, OnlyAMissingObject_IsNotFound) {
  const auto error_after = [](std::string_view status, std::string_view body) {
    FakeServer store({answer_text(status, body)});
    return client_of(store).get("k").error();
  };
  EXPECT_EQ(error_after("404 Not Found", "No such object: b/k").code, Errc::kNotFound);
  for (const char* body : {"The specified bucket does not exist.", "<html>", ""})
    EXPECT_EQ(error_after("404 Not Found", body).code, Errc::kInvalidArgument) << body;
  EXPECT_EQ(error_after("403 Forbidden", R"({"error": {"message": "m"}})").message,
            "cannot read gs://b/k: the store responded with 403 (m): allow the service account "
            "storage.objects.get");
}

// A part of an answer must not look like the end of a listing.
TEST(Client, LimitOfRatesWithTheStatus403_Passes) {
  const ByteView body =
      as_bytes(std::string_view(R"({"error": {"errors": [{"reason": "rateLimitExceeded"}]}})"));
  EXPECT_EQ(explain_error(cloud::Verb::kPut, {403, {}, {body.begin(), body.end()}}).remedy,
            cloud::Remedy::kWait);
}

TEST(Objects, AnyAnswerThatIsCutShort_IsAnError) {
  Random random(1);
  for (int round = 0; round < 200; ++round) {
    const uint64_t count = random.below(5);
    nlohmann::json answer{{"kind", "storage#objects"}, {"nextPageToken", "t"}};
    for (uint64_t i = 0; i < count; ++i)
      answer["items"].push_back({{"name", "\"\n"}, {"size", std::to_string(i)}});
    const std::string text = json_text(answer);
    const auto page = parse_objects(as_bytes(text));
    ASSERT_TRUE(page && page->objects.size() == count && !page->is_complete) << text;
    ASSERT_FALSE(parse_objects(as_bytes(text).first(random.below(text.size()))));
  }
}

TEST(Credentials, WrongKeyFile_IsExplainedAndNotShown) {
  const auto error_with = [](const std::string& text) {
    return service_account_tokens("/f", surroundings_of({}, {{"/f", text}}))().error().message;
  };
  EXPECT_EQ(error_with("{\"private_key\": \"hidden"),
            "/f: this is not the JSON key file of a service account");
  EXPECT_THAT(error_with(R"({"type": "authorized_user"})"), HasSubstr("other types are not supported"));
  EXPECT_EQ(error_with(R"({"type": "service_account", "client_email": "e", "private_key": "hidden"})"),
            "/f: its private_key is not an RSA key in PEM format");
}

TEST(Credentials, HmacKey_ComesFromTheFileOrTheEnvironment) {
  const auto surroundings = surroundings_of(
      {{"GS_ACCESS_KEY_ID", "E"}, {"GS_SECRET_ACCESS_KEY", "S"}},
      {{"/f", "\xEF\xBB\xBF{\"metadata\": {\"accessId\": \"F\"}, \"secret\": \"S\"}"}, {"/g", "S"}});
  EXPECT_EQ(hmac_credentials("", surroundings)()->access_key_id, "E");
  EXPECT_EQ(hmac_credentials("/f", surroundings)()->access_key_id, "F");
  EXPECT_THAT(hmac_credentials("/g", surroundings)().error().message, HasSubstr("/g has no HMAC key"));
}

}  // namespace
}  // namespace tributary::gcs
