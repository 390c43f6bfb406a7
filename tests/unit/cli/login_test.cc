// From options, client properties and profiles to security settings.
#include "operator/cli/common/login.h"

#include <gmock/gmock.h>

#include <fstream>
#include <random>

#include "operator/cli/records/kafka_security.h"
#include "tributary/ops/rights.h"
#include "tributary/sasl/jaas.h"

namespace tributary::cli {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::Pair;

Result<std::string> typed_password(const std::string& user) { return "typed by " + user; }

Result<config::SecuritySettings> settings_from(std::string_view file, const LoginOptions& options = {}) {
  ClientProperties properties = parse_client_properties(file);
  TRIBUTARY_TRY(apply_options(options, properties));
  return to_security_settings(properties, typed_password);
}

ClientProperties module_options(const config::SecuritySettings& settings) {
  return sasl::parse_jaas_module(settings.get("sasl.jaas.config")).value().options;
}

LoginOptions as_user(std::string name) {
  LoginOptions options;
  options.user = std::move(name);
  return options;
}

constexpr std::string_view kJavaFile = R"(
security.protocol = SASL_SSL
sasl.mechanism=PLAIN
sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required \
    username="alice" password="s3 cret";
linger.ms=5
)";

TEST(ClientProperties, JavasAndLibrdkafkasKeys_MeanTheSame) {
  const auto java = settings_from(kJavaFile).value();
  const auto c = settings_from(
                     "security.protocol=sasl_ssl \nsasl.mechanisms=PLAIN\nsasl.username=alice\n"
                     "sasl.password=s3 cret\nssl.endpoint.identification.algorithm=none")
                     .value();
  for (const char* key : {"security.protocol", "sasl.mechanism", "sasl.jaas.config"})
    EXPECT_EQ(java.get(key), c.get(key)) << key;
  EXPECT_EQ(java.get("ssl.endpoint.identification.algorithm"), "https");
  EXPECT_EQ(c.get("ssl.endpoint.identification.algorithm"), "");
}

TEST(ClientProperties, WhatWouldNotBeEnforced_IsRefused) {
  for (const char* file :
       {"ssl.crl.location=x", "security.protocol=SSL\nssl.ca.location=/dev/null",
        "enable.ssl.certificate.verification=false", "config.providers=file\nssl.key.password=${file:x:y}",
        "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN"})
    EXPECT_FALSE(settings_from(file)) << file;
}

TEST(ClientProperties, RandomPasswords_SurviveAProfile) {
  std::mt19937 random(11);
  constexpr std::string_view kCharacters = " \t\n\r\\=:#!\"u0a\xc3\xa9";
  for (int round = 0; round < 2000; ++round) {
    std::string password(random() % 12, ' ');
    for (char& c : password) c = kCharacters[random() % kCharacters.size()];
    const ClientProperties properties = {{"sasl.password", password}, {"k" + password, "v"}};
    ASSERT_EQ(parse_client_properties(to_text(properties)), properties);
  }
}

TEST(LoginOptions, ChooseTheProtocol_AndNeverWeakenIt) {
  LoginOptions tls;
  tls.tls = true;
  EXPECT_EQ(settings_from("")->get("security.protocol"), "PLAINTEXT");
  EXPECT_EQ(settings_from("", tls)->get("security.protocol"), "SSL");
  EXPECT_EQ(settings_from("", as_user("bob"))->get("security.protocol"), "SASL_PLAINTEXT");
  EXPECT_EQ(settings_from("", as_user("bob"))->get("sasl.mechanism"), "SCRAM-SHA-512");
  EXPECT_EQ(settings_from("security.protocol=ssl", as_user("bob"))->get("security.protocol"), "SASL_SSL");
  EXPECT_EQ(settings_from(kJavaFile, tls)->get("security.protocol"), "SASL_SSL");
}

TEST(LoginOptions, AnotherUser_DoesNotGetTheFilesPassword) {
  EXPECT_THAT(module_options(*settings_from(kJavaFile, as_user("alice"))),
              Contains(Pair("password", "s3 cret")));
  const auto bob = settings_from(kJavaFile, as_user("bob")).value();
  EXPECT_THAT(module_options(bob), Contains(Pair("password", "typed by bob")));
  EXPECT_EQ(bob.get("sasl.mechanism"), "PLAIN");
}

TEST(KafkaSecurity, Librdkafka_GetsTheSameLogin) {
  const auto security = to_kafka_security(*settings_from("", as_user("b\"ob"))).value();
  EXPECT_THAT(security.settings, testing::UnorderedElementsAre(Pair("security.protocol", "SASL_PLAINTEXT"),
                                                               Pair("sasl.mechanism", "SCRAM-SHA-512"),
                                                               Pair("sasl.username", "b\"ob"),
                                                               Pair("sasl.password", "typed by b\"ob")));
  const BearerToken token = to_bearer_token("n,,\001auth=Bearer a.b.c=\001zone=x=y\001\001");
  EXPECT_EQ(token.value, "a.b.c=");
  EXPECT_THAT(token.extensions, testing::ElementsAre("zone", "x=y"));
}

class ProfilesTest : public testing::Test {
 protected:
  void TearDown() override { std::filesystem::remove_all(directory_); }
  const std::filesystem::path directory_ = testing::TempDir() + "profiles-" + std::to_string(getpid());
  const Profiles profiles_{directory_};
};

TEST_F(ProfilesTest, OnlyTheOwner_CanReadThem) {
  using std::filesystem::perms;
  ASSERT_TRUE(profiles_.save("prod", {{"sasl.password", "x"}}));
  EXPECT_EQ(std::filesystem::status(directory_ / "prod.properties").permissions(),
            perms::owner_read | perms::owner_write);
  EXPECT_THAT(profiles_.names(), testing::ElementsAre("prod"));
  for (const char* name : {"", "../x", "a/b", ".hidden"}) EXPECT_FALSE(profiles_.save(name, {})) << name;
}

TEST_F(ProfilesTest, CurrentOne_KeepsItsPasswordFromOtherBrokers) {
  ASSERT_TRUE(profiles_.save("a", {{"bootstrap.servers", "a:1, b:1"},
                                   {"security.protocol", "SASL_PLAINTEXT"},
                                   {"sasl.mechanism", "PLAIN"},
                                   {"sasl.username", "a"}}));
  ASSERT_TRUE(profiles_.set_current("a"));
  LoginOptions named;
  named.profile = "a";
  EXPECT_TRUE(find_login({}, profiles_, typed_password, "b:1"));
  EXPECT_FALSE(find_login({}, profiles_, typed_password, "b:1,c:1"));
  EXPECT_TRUE(find_login(named, profiles_, typed_password, "c:1"));
  LoginOptions other_ca;
  other_ca.tls_ca = "other.crt";
  EXPECT_THAT(find_login(other_ca, profiles_, typed_password, "c:1").error().message,
              HasSubstr("is not among"));
}

TEST_F(ProfilesTest, CurrentOne_CountsUnlessAnotherIsNamed) {
  ASSERT_TRUE(profiles_.save("a", {{"sasl.username", "a"}}));
  ASSERT_TRUE(profiles_.save("b", {{"sasl.username", "b"}}));
  EXPECT_FALSE(profiles_.set_current("c"));
  ASSERT_TRUE(profiles_.set_current("a"));
  const auto user = [&](const LoginOptions& options) {
    return find_login(options, profiles_, typed_password).value().settings.get("sasl.username");
  };
  LoginOptions named, with_file;
  named.profile = "b";
  with_file.command_config = directory_ / "empty";
  std::ofstream(with_file.command_config) << "";
  EXPECT_EQ(user({}), "a");
  EXPECT_EQ(user(named), "b");
  EXPECT_EQ(user(with_file), "") << "the profile's login must not go to the file's cluster";
  ASSERT_TRUE(profiles_.remove("a"));
  EXPECT_EQ(user({}), "");
}

TEST(MissingRights, NameOnlyWhatWasRefused) {
  ops::MissingRights rights;
  EXPECT_EQ(rights.explain("consume"), "");
  rights.notice("consume: GROUP_AUTHORIZATION_FAILED: no");
  EXPECT_THAT(rights.explain("consume"), HasSubstr("'consume' needs READ on the group."));
  rights.notice("TOPIC_AUTHORIZATION_FAILED");
  EXPECT_THAT(rights.explain("group offset-delete"), HasSubstr("READ on the topic, and DELETE on the group"));
}

}  // namespace
}  // namespace tributary::cli
