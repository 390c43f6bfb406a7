#include "tributary/azure/client.h"

#include <gmock/gmock.h>

#include "account.h"
#include "answers.h"
#include "tributary/base/random.h"
#include "tributary/base/text.h"
#include "unit/cloud/fake_surroundings.h"
#include "unit/http/fake_server.h"

namespace tributary::azure {
namespace {

using http::answer_text;
using http::FakeServer;
using testing::HasSubstr;

std::string account_in(std::string_view secret, const ClientOptions& options = {}) {
  const auto account =
      parse_secret(secret).and_then([&](const Credentials& keys) { return find_account(options, keys); });
  return account ? fmt::format("{} {}{}", account->name, account->origin, account->path)
                 : account.error().message;
}

TEST(Secret, ConnectionStrings_NameTheirAccount) {
  EXPECT_EQ(account_in("DefaultEndpointsProtocol=https;AccountName=a;AccountKey=a2V5;EndpointSuffix=core."
                       "chinacloudapi.cn"),
            "a https://a.blob.core.chinacloudapi.cn");
  EXPECT_EQ(account_in("BlobEndpoint=https://a.blob.core.windows.net/;SharedAccessSignature=sv=1&sig=x"),
            "a https://a.blob.core.windows.net");
  EXPECT_EQ(account_in("UseDevelopmentStorage=true"),
            "devstoreaccount1 http://127.0.0.1:10000/devstoreaccount1");
  EXPECT_THAT(account_in("a2V5"), HasSubstr("set tributary.archive.azure.account"));
  ClientOptions options;
  options.account = "b";
  EXPECT_EQ(account_in("a2V5", options), "b https://b.blob.core.windows.net");
  EXPECT_THAT(account_in("AccountName=a;AccountKey=a2V5", options),
              HasSubstr("for the account a, not for b"));
}

TEST(Secret, Signature_IsReadAsPeopleCopyIt) {
  for (const char* text :
       {"sv=1&sig=a%2Bb%3D", "?sv=1&sig=a+b=", "\"sv=1&sig=a%2Bb%3D\"", "https://a/c?sv=1&sig=a%2Bb%3D"})
    EXPECT_EQ(parse_secret(text)->signature, (http::Parameters{{"sv", "1"}, {"sig", "a+b="}})) << text;
}

TEST(Secret, AnyLayout_GivesTheKey_AndNoErrorShowsIt) {
  Random random(1);
  for (int round = 0; round < 1000; ++round) {
    std::string key(16 + random.below(50), '\0');
    for (char& c : key) c = static_cast<char>(random.below(256));
    std::vector<std::string> parts{"accountname=a", "AccountKey = " + to_base64(key),
                                   "QueueEndpoint=https://q/"};
    std::swap(parts[0], parts[random.below(3)]);
    std::string text = fmt::format("{}", fmt::join(parts, random.one_in(2) ? ";" : ";\r\n "));
    ASSERT_EQ(parse_secret(text).value_or(Credentials()).key, key) << text;
    text.erase(random.below(text.size()), 1 + random.below(3));
    if (const auto damaged = parse_secret(text); !damaged) {
      ASSERT_THAT(damaged.error().message, testing::Not(HasSubstr(to_base64(key).substr(4, 8))));
    }
  }
}

ClientOptions options_for(const FakeServer& store) {
  ClientOptions options;
  options.container = "box";
  options.endpoint = store.url() + "/a";
  options.credentials = [] { return Credentials{.key = "key"}; };
  return options;
}

std::string refusal(std::string_view status, std::string_view code, std::string_view more = "") {
  return answer_text(
      status, fmt::format("<Error><Code>{}</Code><Message>m\nRequestId:1</Message>{}</Error>", code, more));
}

TEST(Client, StoreWithAnOlderApi_IsListedWithoutAStart) {
  FakeServer store(
      {refusal("400 Bad Request", "InvalidHeaderValue", "<HeaderName>x-ms-version</HeaderName>"),
       answer_text("200 OK",
                   "<EnumerationResults><Blobs><BlobPrefix><Name>a/</Name></BlobPrefix><BlobPrefix>"
                   "<Name Encoded=\"true\">b%01/</Name></BlobPrefix></Blobs></EnumerationResults>")});
  const auto listing = Client(options_for(store)).list({"", "a/", "/"});
  ASSERT_TRUE(listing) << listing.error().message;
  EXPECT_EQ(listing->prefixes, std::vector<std::string>{"b\x01/"});
  EXPECT_THAT(store.requests().at(0).line(), HasSubstr("startFrom=a0 "));
  EXPECT_THAT(store.requests().at(1).line(), testing::Not(HasSubstr("startFrom")));
}

TEST(Client, AccountWithVersions_KeepsOnlyTheCurrentOne) {
  const auto blob = [](const char* name, int id, const char* more = "") {
    return fmt::format("<Blob><Name>{}</Name><VersionId>v{}</VersionId>{}</Blob>", name, id, more);
  };
  const std::string blobs =
      blob("k", 1) + blob("k", 2, "<IsCurrentVersion>true</IsCurrentVersion>") + blob("k2", 3);
  FakeServer store(
      {answer_text("201 Created", "", "etag: e\r\nx-ms-version-id: v2\r\n"),
       answer_text("200 OK", "<EnumerationResults><Blobs>" + blobs + "</Blobs></EnumerationResults>"),
       answer_text("202 Accepted")});
  ASSERT_TRUE(Client(options_for(store)).replace("k", as_bytes("x")));
  ASSERT_EQ(store.requests().size(), 3u);
  EXPECT_THAT(store.requests()[1].line(), HasSubstr("include=versions&prefix=k"));
  EXPECT_THAT(store.requests()[2].line(),
              testing::AllOf(HasSubstr("DELETE "), HasSubstr("/k?versionid=v1 ")));
}

TEST(Client, OldVersions_AreListedOverAllPages) {
  const auto page = [](const std::string& name, const std::string& marker) {
    return answer_text("200 OK", fmt::format(R"(<EnumerationResults><Blobs>
      <Blob><Name>{}</Name><VersionId>1</VersionId></Blob>
      <Blob><Name>live</Name><VersionId>2</VersionId><IsCurrentVersion>true</IsCurrentVersion></Blob>
      <Blob><Name>unversioned</Name></Blob></Blobs><NextMarker>{}</NextMarker></EnumerationResults>)",
                                             name, marker));
  };
  FakeServer store({page("a", "m"), page("b", "")});
  EXPECT_THAT(Client(options_for(store)).list_old_versions("t/").value(), testing::ElementsAre("a", "b"));
  EXPECT_THAT(store.requests().at(1).line(), HasSubstr("marker=m"));
}

TEST(Client, Refusals_NameTheWayOut) {
  const auto error_after = [](const std::string& answer) {
    FakeServer store({answer});
    return Client(options_for(store)).get("k").error().message;
  };
  EXPECT_EQ(
      error_after(refusal("404 Not Found", "ContainerNotFound")),
      "cannot read az://box/k: the store responded with 404 ContainerNotFound (m): create the container, or "
      "correct its name");
  EXPECT_THAT(error_after(refusal("403 Forbidden", "AuthorizationPermissionMismatch")),
              HasSubstr("read (r)"));
  EXPECT_THAT(error_after(refusal("409 Conflict", "BlobArchived")), HasSubstr("rehydrate"));
}

TEST(Client, NewConnectionString_BringsAKeyButDoesNotMoveTheArchive) {
  FakeServer store({refusal("403 Forbidden", "AuthenticationFailed"), answer_text("202 Accepted"),
                    refusal("403 Forbidden", "AuthenticationFailed")});
  ClientOptions options = options_for(store);
  options.endpoint = "";
  options.credentials = [&, calls = 0]() mutable {
    ++calls;
    return Credentials{.endpoint = store.url() + (calls < 3 ? "/a" : "/b"), .key = std::to_string(calls)};
  };
  Client client(options);
  EXPECT_TRUE(client.remove("k"));
  EXPECT_THAT(client.remove("k").error().message, HasSubstr("restart the broker"));
}

TEST(Blobs, OfAHierarchicalNamespace_AreRefused) {
  const auto page =
      parse_blobs(as_bytes("<EnumerationResults><Blobs><Blob><Name>a</Name><Properties><ResourceType>file"
                           "</ResourceType></Properties></Blob></Blobs></EnumerationResults>"));
  EXPECT_THAT(page.error().message, HasSubstr("hierarchical namespace"));
}

// A part of an answer must not look like the end of a listing.
TEST(Blobs, AnyAnswerThatIsCutShort_IsAnError) {
  Random random(2);
  for (int round = 0; round < 200; ++round) {
    const uint64_t count = random.below(5);
    std::string xml = "<EnumerationResults><Blobs>";
    for (uint64_t i = 0; i < count; ++i)
      xml += fmt::format(
          "<Blob><Name>&amp;{0}</Name><Properties><Content-Length>{0}</Content-Length></Properties></Blob>",
          i);
    xml += "</Blobs><NextMarker>m</NextMarker></EnumerationResults>";
    const auto page = parse_blobs(as_bytes(xml));
    ASSERT_TRUE(page && page->objects.size() == count && !page->is_complete) << xml;
    ASSERT_FALSE(parse_blobs(as_bytes(xml).first(random.below(xml.size() - 1))));
  }
}

TEST(Identity, UpdateOfTheMachinesService_Passes) {
  for (const auto& [status, code] : {std::pair("410 Gone", Errc::kIo),
                                     {"404 Not Found", Errc::kIo},
                                     {"400 Bad Request", Errc::kInvalidArgument}}) {
    FakeServer machine({answer_text(status)});
    EXPECT_EQ(identity_credentials(machine.url(), cloud::surroundings_of({}))().error().code, code) << status;
  }
}

TEST(Identity, AppAndServicePrincipal_AskTheirServices) {
  FakeServer service({answer_text("200 OK", R"({"access_token": "t"})")}),
      machine({answer_text("400 Bad Request")});
  const auto token_with = [&](const cloud::Texts& environment) {
    const auto keys = identity_credentials(machine.url(), cloud::surroundings_of(environment))();
    return keys ? keys->token : keys.error().message;
  };
  EXPECT_EQ(token_with({{"IDENTITY_ENDPOINT", service.url() + "/msi"},
                        {"IDENTITY_HEADER", "h"},
                        {"AZURE_CLIENT_ID", "c"}}),
            "t");
  EXPECT_THAT(service.requests().at(0).line(),
              testing::StartsWith("GET /msi?api-version=2019-08-01&client_id=c&resource="));
  EXPECT_EQ(service.requests().at(0).header("x-identity-header"), "h");
  EXPECT_EQ(token_with({{"AZURE_AUTHORITY_HOST", service.url() + "/"},
                        {"AZURE_CLIENT_ID", "c"},
                        {"AZURE_TENANT_ID", "n"},
                        {"AZURE_CLIENT_SECRET", "s"}}),
            "t");
  EXPECT_EQ(service.requests().at(1).line(), "POST /n/oauth2/v2.0/token HTTP/1.1");
  EXPECT_THAT(service.requests().at(1).body, HasSubstr("client_secret=s"));
  EXPECT_THAT(token_with({}), HasSubstr("give this machine a managed identity"));
}

}  // namespace
}  // namespace tributary::azure
