#include "tributary/s3/credentials.h"

#include <gmock/gmock.h>

#include "fake_store.h"
#include "tributary/base/random.h"
#include "unit/cloud/fake_surroundings.h"

namespace tributary::s3 {
namespace {

using cloud::surroundings_of;
using cloud::Texts;

std::string text_of(const Result<Credentials>& keys) {
  return keys ? fmt::format("{} {} {}", keys->access_key_id, keys->secret_access_key, keys->session_token)
              : keys.error().message;
}

std::string in_environment(const Texts& environment, const Texts& files = {}) {
  return text_of(environment_credentials(surroundings_of(environment, files))());
}

TEST(EnvironmentCredentials, Variables_ComeFirst) {
  EXPECT_EQ(in_environment(
                {{"AWS_ACCESS_KEY_ID", "AK"}, {"AWS_SECRET_ACCESS_KEY", "SK\n"}, {"AWS_SESSION_TOKEN", "T"}}),
            "AK SK T");
  EXPECT_EQ(in_environment({{"AWS_ACCESS_KEY_ID", "AK"}}),
            "AWS_ACCESS_KEY_ID is set, but AWS_SECRET_ACCESS_KEY is not");
}

TEST(EnvironmentCredentials, File_IsReadAsPeopleSaveIt) {
  const Texts files{
      {"/h/.aws/credentials",
       "\xEF\xBB\xBF# mine\r\n[default]\r\naws_access_key_id = AK\r\n aws_secret_access_key=S/K+=\r\n"
       "\r\n[ other ] ; of the archive\r\nAWS_ACCESS_KEY_ID=AK2  # new\r\naws_secret_access_key=SK2\r\n"
       "aws_session_token = T==\r\n[half]\r\naws_access_key_id=AK3"}};
  EXPECT_EQ(in_environment({{"HOME", "/h"}}, files), "AK S/K+= ");
  EXPECT_EQ(in_environment({{"HOME", "/h"}, {"AWS_PROFILE", "other"}}, files), "AK2 SK2 T==");
  EXPECT_EQ(in_environment({{"HOME", "/h"}, {"AWS_PROFILE", "half"}}, files),
            "found no credentials: AWS_ACCESS_KEY_ID is not set; /h/.aws/credentials: profile [half] has no "
            "aws_secret_access_key; cannot read /h/.aws/config");
  EXPECT_EQ(in_environment({{"AWS_SHARED_CREDENTIALS_FILE", "/f"}}, files),
            "found no credentials: AWS_ACCESS_KEY_ID is not set; cannot read /f; cannot read /.aws/config");
}

constexpr std::string_view kRoleKeys =
    R"({"Code":"Success","AccessKeyId":"AK","SecretAccessKey":"SK","Token":"T","Expiration":"2013-05-24T00:00:00Z"})";

TEST(RoleCredentials, Machine_IsAskedWithAToken) {
  FakeStore service({http("200 OK", "secret"), http("200 OK", "archiver\n"), http("200 OK", kRoleKeys)});
  const auto keys = role_credentials({service.url(), ""}, surroundings_of({}))();
  EXPECT_EQ(text_of(keys), "AK SK T");
  EXPECT_EQ(keys->expires_at->time_since_epoch(), std::chrono::seconds(1'369'353'600));
  const auto requests = service.requests();
  ASSERT_EQ(requests.size(), 3u);
  EXPECT_EQ(requests[0].line(), "PUT /latest/api/token HTTP/1.1");
  EXPECT_EQ(requests[2].line(), "GET /latest/meta-data/iam/security-credentials/archiver HTTP/1.1");
  EXPECT_EQ(requests[2].header("x-aws-ec2-metadata-token"), "secret");
}

// As in a container that the answer cannot reach.
TEST(RoleCredentials, MachineWhoseTokenDoesNotArrive_IsAskedWithoutOne) {
  FakeStore service({std::string(kSilence), http("200 OK", "archiver"), http("200 OK", kRoleKeys)});
  EXPECT_EQ(text_of(role_credentials({service.url(), ""}, surroundings_of({}))()), "AK SK T");
  const auto requests = service.requests();
  ASSERT_EQ(requests.size(), 3u);
  EXPECT_EQ(requests[2].line(), "GET /latest/meta-data/iam/security-credentials/archiver HTTP/1.1");
  EXPECT_EQ(requests[2].header("x-aws-ec2-metadata-token"), "");
}

TEST(RoleCredentials, ProxyThatGivesNoTokens_IsAskedWithoutOneUnlessThatIsForbidden) {
  for (const char* status : {"403 Forbidden", "404 Not Found", "405 Method Not Allowed"}) {
    FakeStore service({http(status), http(status), http("200 OK", "archiver"), http("200 OK", kRoleKeys)});
    EXPECT_FALSE(
        role_credentials({service.url(), ""}, surroundings_of({{"AWS_EC2_METADATA_V1_DISABLED", "true"}}))());
    EXPECT_EQ(text_of(role_credentials({service.url(), ""}, surroundings_of({}))()), "AK SK T") << status;
  }
}

TEST(RoleCredentials, MachineThatRequiresTheToken_SaysWhatToSet) {
  FakeStore service({std::string(kSilence), http("401 Unauthorized")});
  const auto keys = role_credentials({service.url(), ""}, surroundings_of({}))();
  ASSERT_FALSE(keys);
  EXPECT_EQ(keys.error().code, Errc::kInvalidArgument);
  EXPECT_NE(keys.error().message.find("HttpPutResponseHopLimit"), std::string::npos) << keys.error().message;
}

TEST(RoleCredentials, Container_IsAskedIfItHasARole) {
  FakeStore service({http("200 OK", kRoleKeys)});
  const auto container = role_credentials(
      {"", service.url()}, surroundings_of({{"AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "/v2/id"}}));
  EXPECT_EQ(text_of(container()), "AK SK T");
  const auto pod = role_credentials(
      {"", ""}, surroundings_of({{"AWS_CONTAINER_CREDENTIALS_FULL_URI", service.url() + "/v1"},
                                 {"AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", "/token"}},
                                {{"/token", "secret\n"}}));
  EXPECT_EQ(text_of(pod()), "AK SK T");
  EXPECT_EQ(service.requests().at(0).line(), "GET /v2/id HTTP/1.1");
  EXPECT_EQ(service.requests().at(1).line(), "GET /v1 HTTP/1.1");
  EXPECT_EQ(service.requests().at(1).header("authorization"), "secret");
}

cloud::Surroundings service_account(const FakeStore& service) {
  return surroundings_of({{"AWS_WEB_IDENTITY_TOKEN_FILE", "/token"},
                          {"AWS_ROLE_ARN", "arn:aws:iam::1:role/archiver"},
                          {"AWS_ENDPOINT_URL_STS", service.url() + "/"}},
                         {{"/token", "a.b-c\n"}});
}

TEST(RoleCredentials, ServiceAccount_GetsTheKeysOfItsRole) {
  FakeStore service({http("200 OK", R"(<?xml version="1.0"?>
<AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/">
  <AssumeRoleWithWebIdentityResult><Credentials>
    <SessionToken>T</SessionToken><SecretAccessKey>SK</SecretAccessKey>
    <Expiration>2013-05-24T00:00:00Z</Expiration><AccessKeyId>AK</AccessKeyId>
  </Credentials></AssumeRoleWithWebIdentityResult>
</AssumeRoleWithWebIdentityResponse>)")});
  const auto keys = role_credentials({"", ""}, service_account(service))();
  EXPECT_EQ(text_of(keys), "AK SK T");
  EXPECT_EQ(keys->expires_at->time_since_epoch(), std::chrono::seconds(1'369'353'600));
  EXPECT_EQ(service.requests().at(0).line(), "POST / HTTP/1.1");
  EXPECT_EQ(service.requests().at(0).header("content-type"), "application/x-www-form-urlencoded");
  EXPECT_EQ(service.requests().at(0).body,
            "Action=AssumeRoleWithWebIdentity&RoleArn=arn%3Aaws%3Aiam%3A%3A1%3Arole%2Farchiver&"
            "RoleSessionName=tributary&Version=2011-06-15&WebIdentityToken=a.b-c");
}

TEST(RoleCredentials, ServiceAccountWithoutTheRole_IsTold) {
  FakeStore service({http("403 Forbidden",
                          "<ErrorResponse><Error><Code>AccessDenied</Code><Message>Not authorized</Message>"
                          "</Error></ErrorResponse>")});
  const auto keys = role_credentials({"", ""}, service_account(service))();
  ASSERT_FALSE(keys);
  EXPECT_EQ(keys.error().code, Errc::kInvalidArgument);
  EXPECT_EQ(
      text_of(keys),
      "no credentials from " + service.url() +
          ": it responded with 403 AccessDenied (Not authorized): is this identity allowed to assume the "
          "role arn:aws:iam::1:role/archiver?");
}

TEST(RoleCredentials, PassingFaultsOfTheTokenService_AreKnownByTheirCodes) {
  for (const char* code : {"IDPCommunicationError", "InvalidIdentityToken", "Throttling"}) {
    FakeStore service(
        {http("400 Bad Request",
              fmt::format("<ErrorResponse><Error><Code>{}</Code></Error></ErrorResponse>", code))});
    EXPECT_EQ(role_credentials({"", ""}, service_account(service))().error().code, Errc::kIo) << code;
  }
}

TEST(EnvironmentCredentials, RegionOfTheBucket_CountsIfThereIsNoOther) {
  EXPECT_EQ(environment_region(with_default_region(surroundings_of({}), "cn-north-1")), "cn-north-1");
  EXPECT_EQ(environment_region(with_default_region(surroundings_of({{"AWS_DEFAULT_REGION", "a"}}), "b")),
            "a");
}

TEST(RoleCredentials, Errors_NameTheService) {
  FakeStore service({http("404 Not Found"), http("404 Not Found"), http("200 OK", "[]")});
  const auto source = role_credentials({service.url(), ""}, surroundings_of({}));
  const auto missing = source();
  ASSERT_FALSE(missing);
  EXPECT_EQ(missing.error().code, Errc::kInvalidArgument);
  EXPECT_EQ(missing.error().message,
            service.url() +
                "/latest/meta-data/iam/security-credentials/ responded with 404: does "
                "this machine or container have a role?");
  EXPECT_EQ(text_of(source()), "the role credentials service responded without credentials");
}

TEST(RoleCredentials, MetadataService_CanBeNamedAndForbidden) {
  FakeStore usual({http("404 Not Found")});
  FakeStore named([](const Recorded& request) {
    return http("200 OK", request.line().find("/r ") == std::string::npos ? "r" : kRoleKeys);
  });
  const auto keys_with = [&](const Texts& environment, const Texts& files = {}) {
    return text_of(role_credentials({usual.url(), ""}, surroundings_of(environment, files))());
  };
  EXPECT_EQ(keys_with({{"AWS_EC2_METADATA_SERVICE_ENDPOINT", named.url() + "/"}}), "AK SK T");
  EXPECT_EQ(keys_with({}, {{"/.aws/config", "[default]\nec2_metadata_service_endpoint = " + named.url()}}),
            "AK SK T");
  EXPECT_TRUE(keys_with({{"AWS_EC2_METADATA_DISABLED", "True"}})
                  .starts_with("found no role: AWS_EC2_METADATA_DISABLED"));
  EXPECT_TRUE(usual.requests().empty());
}

TEST(EnvironmentCredentials, ConfigFile_HasKeysAndRegion) {
  const Texts files{
      {"/h/c",
       "[default]\nregion = eu-west-1\n[profile backup]\ns3 =\n  region = nested\nregion=eu-north-1\n"
       "aws_access_key_id = AK\naws_secret_access_key = old\n[profile sso]\nsso_session = s\n"},
      {"/h/.aws/credentials", "[backup]\naws_secret_access_key = SK\n"}};
  Texts environment{{"HOME", "/h"}, {"AWS_CONFIG_FILE", "~/c"}};
  EXPECT_EQ(environment_region(surroundings_of(environment, files)), "eu-west-1");
  environment["AWS_PROFILE"] = "backup";
  EXPECT_EQ(environment_region(surroundings_of(environment, files)), "eu-north-1");
  EXPECT_EQ(in_environment(environment, files), "AK SK ");
  environment["AWS_DEFAULT_REGION"] = "sa-east-1";
  EXPECT_EQ(environment_region(surroundings_of(environment, files)), "sa-east-1");
  environment["AWS_PROFILE"] = "sso";
  EXPECT_TRUE(in_environment(environment, files).ends_with("; sso_session is not supported"));
}

TEST(EnvironmentCredentials, ProfileWithARole_TakesIt) {
  FakeStore service(
      {http("200 OK",
            "<AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>AK</AccessKeyId>"
            "<SecretAccessKey>SK</SecretAccessKey><SessionToken>T</SessionToken><Expiration>"
            "2013-05-24T00:00:00Z</Expiration></Credentials></AssumeRoleResult></AssumeRoleResponse>")});
  const Texts files{
      {"/.aws/config", "[default]\nrole_arn = r\nsource_profile = me\nexternal_id = e\nregion = eu-west-1"},
      {"/.aws/credentials", "[me]\naws_access_key_id = MINE\naws_secret_access_key = s"}};
  EXPECT_EQ(in_environment({{"AWS_ENDPOINT_URL_STS", service.url()}}, files), "AK SK T");
  const Recorded request = service.requests().at(0);
  EXPECT_EQ(request.body,
            "Action=AssumeRole&ExternalId=e&RoleArn=r&RoleSessionName=tributary&Version=2011-06-15");
  EXPECT_THAT(request.header("authorization"),
              testing::ContainsRegex("Credential=MINE/[0-9]{8}/eu-west-1/sts/"));
}

TEST(EnvironmentCredentials, AnyLayoutOfAProfile_GivesItsKeys) {
  Random random(1);
  const auto any = [&](std::initializer_list<const char*> texts) {
    return std::string(texts.begin()[random.below(texts.size())]);
  };
  for (int round = 0; round < 500; ++round) {
    const auto blank = [&] { return any({"", " ", "\t "}); };
    const auto end = [&] { return any({"\n", "\r\n", " # note\n", "\n\n; [x]\n"}); };
    const std::string secret = fmt::format("s{}+/=", random.below(1000));
    const std::string other = "[profile pp]" + end() + "aws_secret_access_key = other" + end();
    const std::string text = other + "[" + blank() + any({"p", "profile p", "profile  \"p\""}) + blank() +
                             "]" + end() + blank() + "aws_access_key_id" + blank() + "=" + blank() + "AK" +
                             end() + blank() + "AWS_Secret_Access_Key" + blank() + "=" + blank() + secret +
                             end() + other;
    ASSERT_EQ(in_environment({{"AWS_PROFILE", "p"}}, {{"/.aws/config", text}}), "AK " + secret + " ") << text;
  }
}

}  // namespace
}  // namespace tributary::s3
