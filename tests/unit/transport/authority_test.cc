#include "tributary/transport/authority.h"

#include "fixture.h"

namespace tributary::transport {
namespace {

class AuthorityTest : public TlsFixture {
 protected:
  Result<std::vector<IssuedFile>> issue(const std::vector<Holder>& holders, int days = 90) const {
    return issue_certificates(directory_, holders, days, real_time());
  }
  bool connects() const {
    const auto of = [&](const char* file) {
      return settings_of({{"ssl.keystore.location", directory_ / file},
                          {"ssl.truststore.location", directory_ / "ca.crt"},
                          {"ssl.client.auth", "required"}});
    };
    const Link both(*make_tls_server(of("n1.pem")).value(), *make_tls_client(of("alice.pem")).value(), "::1");
    return both.works() && both.server->client_name() == "CN=alice";
  }
  const Holder node_holder_{"n1", {"localhost", "::1"}}, client_holder_{"alice", {}};
};

TEST_F(AuthorityTest, AddsAndRenewsUnderTheSameAuthority) {
  ASSERT_TRUE(issue({node_holder_}));
  const std::string authority = read("ca.key") + read("ca.crt"), node = read("n1.pem");
  const auto files = issue({node_holder_, client_holder_}, 30'000).value();
  EXPECT_EQ(files[0].action, IssuedFile::Action::kKept);
  EXPECT_EQ(files[1].action, IssuedFile::Action::kRenewed);
  EXPECT_EQ(files[2].action, IssuedFile::Action::kCreated);
  EXPECT_EQ(files[1].expires, files[0].expires);
  EXPECT_EQ(read("ca.key") + read("ca.crt"), authority);
  EXPECT_NE(read("n1.pem"), node);
  EXPECT_TRUE(connects());
  for (const char* name : {"ca.key", "n1.pem", "alice.pem"})
    EXPECT_EQ(std::filesystem::status(directory_ / name).permissions(), std::filesystem::perms{0600}) << name;
}

TEST_F(AuthorityTest, ContinuesAfterAnInterruption) {
  ASSERT_TRUE(issue({node_holder_}));
  std::filesystem::remove(directory_ / "ca.crt");
  write(".draft", "half");
  ASSERT_TRUE(issue({client_holder_}));
  EXPECT_TRUE(connects());
  EXPECT_FALSE(std::filesystem::exists(directory_ / ".draft"));
}

TEST_F(AuthorityTest, ReplacesNothingThatItHasNotMade) {
  ASSERT_TRUE(issue({node_holder_}));
  write("foreign.pem", carol_.pem());
  EXPECT_THAT(error_of(issue({client_holder_, {"foreign", {}}})), HasSubstr("was not issued by this CA"));
  EXPECT_FALSE(std::filesystem::exists(directory_ / "alice.pem"));
  EXPECT_THAT(error_of(issue({{"n1", {}}})), HasSubstr("belongs to a node"));
  const std::string certificate = read("ca.crt");
  std::filesystem::remove(directory_ / "ca.key");
  EXPECT_THAT(error_of(issue({client_holder_})), HasSubstr("ca.key cannot be read"));
  write("ca.key", to_pem(ca_.key.get()));
  EXPECT_THAT(error_of(issue({client_holder_})), HasSubstr("is not the certificate of a CA with the key"));
  EXPECT_EQ(read("ca.crt"), certificate);
}

TEST_F(AuthorityTest, RefusesBadNamesBeforeItWrites) {
  for (const Holder& bad : std::vector<Holder>{
           {"../x", {}}, {"ca", {}}, {"", {}}, {"n", {"host:9092"}}, {"n", {""}}, client_holder_})
    EXPECT_EQ(issue({client_holder_, bad}).error().code, Errc::kInvalidArgument) << bad.name;
  EXPECT_TRUE(std::filesystem::is_empty(directory_));
}

}  // namespace
}  // namespace tributary::transport
