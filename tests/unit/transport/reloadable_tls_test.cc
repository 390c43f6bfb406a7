#include "fixture.h"
#include "tributary/config/load.h"
#include "tributary/transport/tls_checks.h"

namespace tributary::transport {
namespace {

class ReloadTest : public TlsFixture {
 protected:
  config::SecuritySettings from_file(const std::string& path, Pairs more = {}) const {
    more["ssl.keystore.location"] = path;
    return settings_of({{"ssl.truststore.certificates", ca_.crt()}}, more);
  }
  // Kubernetes swaps a link like this.
  std::string point_to(const std::string& bytes) {
    std::filesystem::create_symlink(write(std::to_string(++files_), bytes), directory_ / "next");
    std::filesystem::rename(directory_ / "next", directory_ / "store");
    return directory_ / "store";
  }
  Result<bool> settle(ReloadableTls& tls) const {
    EXPECT_EQ(tls.refresh(now_), false) << "the file may still be growing";
    return tls.refresh(now_);
  }
  static bool shows(const ReloadableTls& tls, const Party& party) {
    return tls.certificates().front().serial == serial_of(party.certificate.get());
  }
  TlsFindings findings(const Party& party, NodeUse use, const std::string& issuers = "") const {
    return check_listener({"L", server_settings(key_store(party, issuers)), "localhost", use}, now_);
  }

  int files_ = 0;
  TimestampMs now_ = real_time();
};

TEST_F(ReloadTest, NewConnectionsGetTheNewFileAndOpenOnesContinue) {
  const auto tls = ReloadableTls::open(Side::kServer, from_file(point_to(node_.pem()))).value();
  const Link old(*tls, *client());
  EXPECT_EQ(settle(*tls), false);
  point_to(make_party("node", &ca_, {.hosts = {"moved"}}).pem());
  EXPECT_EQ(settle(*tls), true);
  EXPECT_TRUE(Link(*tls, *client(), "moved").works());
  ASSERT_TRUE(send_text(*old.client, "still"));
  EXPECT_EQ(receive_text(*old.server), "still");
}

TEST_F(ReloadTest, KeepsTheOldStoresUntilTheNewOnesAreUsable) {
  const auto tls =
      ReloadableTls::open(Side::kServer, from_file(point_to(node_.pem())), NodeUse::kServerAndClient).value();
  const Party next = make_party("node", &ca_), other = make_authority("Other");
  const std::pair<std::string, std::string> bad[] = {
      {next.pem().substr(0, 500), "is truncated"},
      {to_pem(next.key.get()) + node_.crt(), "does not match"},
      {make_party("node", &ca_, {.from_day = -9, .until_day = -1}).pem(), "expired on"},
      {make_party("node", &other).pem(), "is in neither file"},
      {make_party("node", &ca_, {.usage = "serverAuth"}).pem(), "not valid for clientAuth"},
      {make_party("node", &ca_, {.from_day = 1}).pem(), "is not valid before"}};
  for (const auto& [bytes, why] : bad) {
    point_to(bytes);
    EXPECT_THAT(error_of(settle(*tls)), HasSubstr(why));
    EXPECT_EQ(tls->refresh(now_ += 60'000), false) << "it says so once";
    EXPECT_THAT(tls->failure().value_or(""), HasSubstr(why));
    EXPECT_TRUE(shows(*tls, node_));
  }
  EXPECT_EQ(tls->refresh(now_ + 2 * kDay), true);
  EXPECT_EQ(tls->failure(), std::nullopt);
}

TEST_F(ReloadTest, FollowsEveryFileOfTheStores) {
  const auto locked = [&](const Party& party, const std::string& password) {
    const Bio out(BIO_new_file((directory_ / "key").c_str(), "w"));
    PEM_write_bio_PKCS8PrivateKey(out.get(), party.key.get(), EVP_aes_128_cbc(), password.data(),
                                  static_cast<int>(password.size()), nullptr, nullptr);
    return directory_ / "key";
  };
  const std::string yaml = fmt::format(
      "listener.name.one.ssl: {{keystore.key_file: {}, keystore.certificate.chain_file: {}, "
      "key.password_file: {}}}\n"
      "ssl.truststore.certificates_file: {}\n",
      locked(node_, "first").string(), point_to(node_.crt()), write("password", "first\n"),
      write("trust", ca_.crt()));
  const auto loaded = config::load({{write("node.yaml", yaml)}, {}, {}}, config::real_surroundings());
  ASSERT_EQ(describe(loaded.errors), "");
  const auto tls =
      ReloadableTls::open(Side::kServer, config::SecuritySettings::of_listener(loaded.values, "ONE")).value();
  const Party next = make_party("node", &ca_);
  point_to(next.crt());
  EXPECT_THAT(error_of(settle(*tls)), HasSubstr("does not match"));
  locked(next, "second");
  EXPECT_THAT(error_of(settle(*tls)), HasSubstr("listener.name.one.ssl.key.password_file"));
  write("password", "second\n");
  EXPECT_EQ(settle(*tls), true);
  EXPECT_TRUE(shows(*tls, next));
  write("trust", "");
  EXPECT_THAT(error_of(settle(*tls)), HasSubstr("trust (ssl.truststore.certificates_file) is empty"));
  write("trust", ca_.crt() + make_authority("Other").crt());
  EXPECT_EQ(settle(*tls), true);
  EXPECT_EQ(tls->certificates().size(), 3U);
}

TEST_F(ReloadTest, OtherSettingsMustKeepSubjectAndNames) {
  const auto tls = ReloadableTls::open(Side::kServer, server_settings()).value();
  const auto verdict = [&](const Party& party, const Pairs& more = {}) {
    return error_of(tls->check_change(from_file(write("new", party.pem()), more), now_));
  };
  const Party wider = make_party("node", &ca_, {.hosts = {"::1", "more", "127.0.0.1", "localhost"}});
  const Party narrower = make_party("node", &ca_, {.hosts = {"localhost"}}),
              renamed = make_party("other", &ca_);
  EXPECT_THAT(verdict(narrower), HasSubstr("lacks the alternative name \"127.0.0.1\""));
  EXPECT_EQ(verdict(narrower, {{"ssl.allow.san.changes", "true"}}), "no error");
  EXPECT_THAT(verdict(renamed), HasSubstr("has a different subject"));
  EXPECT_EQ(verdict(renamed, {{"ssl.allow.dn.changes", "true"}}), "no error");
  EXPECT_EQ(verdict(wider), "no error");
  EXPECT_TRUE(shows(*tls, node_));
  EXPECT_FALSE(tls->change_settings(server_settings({{"log.dirs", "x"}})));
  EXPECT_TRUE(tls->change_settings(from_file(directory_ / "new")));
  EXPECT_EQ(tls->refresh(now_), true);
  EXPECT_TRUE(shows(*tls, wider));
}

TEST_F(ReloadTest, ChecksAListenerBeforeTheStart) {
  using ::testing::ElementsAre;
  const Party other = make_authority("Other"), foreign = make_party("node", &other);
  const auto is_clean = [](const TlsFindings& found) {
    return found.errors.empty() && found.warnings.empty();
  };
  EXPECT_TRUE(is_clean(findings(node_, NodeUse::kServerAndClient)));
  EXPECT_TRUE(is_clean(findings(foreign, NodeUse::kNone, other.crt())));
  EXPECT_THAT(findings(foreign, NodeUse::kServer, other.crt()).errors,
              ElementsAre(HasSubstr("is not trusted")));
  EXPECT_THAT(findings(foreign, NodeUse::kNone).warnings,
              ElementsAre(HasSubstr("issuer \"CN=Other\" of \"CN=node\" is in neither file")));
  const Party only_server = make_party("node", &ca_, {.usage = "serverAuth"});
  EXPECT_TRUE(is_clean(findings(only_server, NodeUse::kServer)));
  EXPECT_THAT(findings(only_server, NodeUse::kServerAndClient).errors,
              ElementsAre(HasSubstr("the certificate is not valid for clientAuth")));
  EXPECT_THAT(findings(make_party("node", &ca_, {.hosts = {"a", "b"}}), NodeUse::kNone).warnings,
              ElementsAre(HasSubstr("L advertises localhost, but its certificate lists a, b")));
  EXPECT_TRUE(is_clean(findings(make_party("node", &ca_, {.until_day = 31}), NodeUse::kServer)));
  EXPECT_THAT(findings(make_party("node", &ca_, {.until_day = 29}), NodeUse::kServer).warnings,
              ElementsAre(HasSubstr("expires on")));
  const Party expired = make_party("node", &ca_, {.from_day = -9, .until_day = -1});
  EXPECT_THAT(findings(expired, NodeUse::kServer).errors, ElementsAre(HasSubstr("expired on")));
  EXPECT_THAT(findings(expired, NodeUse::kNone).warnings, ElementsAre(HasSubstr("expired on")));
}

}  // namespace
}  // namespace tributary::transport
