#include "fixtures.h"
#include "jwt.h"
#include "renewed.h"
#include "signer.h"
#include "tributary/base/json.h"
#include "tributary/base/random.h"
#include "unit/http/fake_server.h"

namespace tributary::sasl {
namespace {

using nlohmann::json;
using testing::HasSubstr;

class OAuthTest : public ListenerTest {
 protected:
  void SetUp() override { ASSERT_EQ(open(settings_), ""); }

  // A null among the changes removes a claim.
  json claims(const json& changes = json::object()) const {
    json all{{"iss", "issuer"}, {"aud", "kafka"}, {"sub", "ann"}, {"iat", now()}, {"exp", now() + 600}};
    all.merge_patch(changes);
    return all;
  }
  int64_t now() const { return clock_.wall_ms() / 1000; }
  Verdict send_bearer(const std::string& token) {
    return send("n,,\1auth=Bearer " + token + "\1other=1\1\1");
  }
  static bool waits(const Verdict& verdict) {
    return verdict.step.failure.empty() && verdict.step.delay_ms > 0;
  }
  // Returns the cause with which the connection is closed when the login has waited long enough.
  std::string bearer_that_waits(const std::string& token) {
    connect();
    take(handshake_frame("OAUTHBEARER"));
    EXPECT_TRUE(waits(send_bearer(token)));
    clock_.advance_ms(10'000);
    const Verdict last = send_bearer(token);
    EXPECT_FALSE(last.step.response) << "the client hears that its token is invalid";
    return last.step.failure;
  }
  void await_trouble(Trouble::Kind kind, const std::string& words) {
    for (;; std::this_thread::yield()) {
      const auto found = server_->troubles();
      if (!found.empty() && found[0].kind == kind && found[0].text.find(words) != std::string::npos) return;
    }
  }
  Verdict bearer(const std::string& token) {
    connect();
    take(handshake_frame("OAUTHBEARER"));
    Verdict first = send_bearer(token);
    for (; waits(first); first = send_bearer(token)) std::this_thread::yield();
    if (first.bytes.empty()) return first;
    EXPECT_EQ(first.error, wire::ErrorCode::kNone);
    Verdict last = send("\1");
    EXPECT_EQ(last.message, first.bytes);
    return last;
  }
  ClientPtr client(const Settings& settings) {
    const config::SecuritySettings of_client(values_of(settings), {""});
    connect();
    return make_oauth_client(client_context(of_client).value(), of_client, clock_).value();
  }

  static constexpr const char* kUrl = "sasl.oauthbearer.jwks.endpoint.url";
  static constexpr const char* kModule = "listener.name.l.oauthbearer.sasl.jaas.config";
  const Signer signer_{"P-256"};
  const TestFile keys_{key_set_of(signer_)};
  Settings settings_{{"sasl.enabled.mechanisms", "OAUTHBEARER"},
                     {kUrl, "file://" + keys_.path},
                     {"listener.name.l.oauthbearer.sasl.oauthbearer.expected.issuer", "issuer"},
                     {"sasl.oauthbearer.expected.audience", "kafka,other"}};
};

TEST_F(OAuthTest, EachAlgorithm_WithAFileThatChanges) {
  const std::map<std::string, std::vector<std::string>> algorithms{
      {"RSA", {"RS256", "RS384", "RS512", "PS256", "PS384", "PS512"}},
      {"P-256", {"ES256"}},
      {"P-384", {"ES384"}},
      {"P-521", {"ES512"}},
      {"Ed25519", {"EdDSA"}}};
  for (const auto& [kind, names] : algorithms) {
    const Signer signer(kind);
    EXPECT_FALSE(bearer(signer.token(names[0], claims())).step.principal);
    keys_.write(key_set_of(signer));
    for (const std::string& name : names)
      EXPECT_EQ(bearer(signer.token(name, claims())).user(), "User:ann") << name;
  }
}

TEST_F(OAuthTest, BrokenFile_LeavesTheKeys) {
  keys_.write("{\"keys\": [");
  EXPECT_EQ(bearer(signer_.token("ES256", claims())).lifetime_ms, 600'000);
  EXPECT_THAT(warnings(), HasSubstr("not a JWKS"));
  EXPECT_EQ(server_->troubles().at(0).kind, Trouble::Kind::kNoRestart);
  EXPECT_THAT(bearer_that_waits(Signer("P-384").token("ES384", claims())), HasSubstr("the key \"P-384\""));
  EXPECT_THAT(open(settings_), HasSubstr("not a JWKS"));
}

TEST_F(OAuthTest, WithoutKeys_ALoginWaitsAndIsNeverRefused) {
  std::atomic<bool> is_up = false;
  http::FakeServer provider([&](const http::Recorded&) {
    return is_up ? http::answer_text("200 OK", key_set_of(signer_)) : http::answer_text("503 Down");
  });
  settings_[kUrl] = provider.url() + "/keys";
  ASSERT_EQ(open(settings_), "");
  await_trouble(Trouble::Kind::kAdmitsNobody, "status 503");
  EXPECT_THAT(bearer_that_waits(signer_.token("ES256", claims())), HasSubstr("waited 10 s for the keys"));
  is_up = true;
  EXPECT_EQ(bearer(signer_.token("ES256", claims())).user(), "User:ann");
  EXPECT_TRUE(server_->troubles().empty());
  EXPECT_THAT(provider.requests().at(0).header("accept"), HasSubstr("application/jwk-set+json"));
}

TEST_F(OAuthTest, UnknownKey_IsRefusedOnlyOnTheProvidersWord) {
  const Signer next("P-384"), stranger("P-521");
  http::FakeServer provider({http::answer_text("200 OK", key_set_of(signer_)), http::answer_text("503 Down"),
                             http::answer_text("200 OK", key_set_of(next))});
  settings_[kUrl] = provider.url();
  ASSERT_EQ(open(settings_), "");
  EXPECT_EQ(bearer(signer_.token("ES256", claims())).user(), "User:ann");
  EXPECT_EQ(bearer(next.token("ES384", claims())).user(), "User:ann");
  ASSERT_EQ(open(settings_), "");
  EXPECT_THAT(bearer(stranger.token("ES512", claims())).user(), HasSubstr("the JWKS has no key"));
}

TEST_F(OAuthTest, ProviderThatFails_EndangersARestartUnlessTheKeysAreSaved) {
  std::atomic<bool> is_up = true;
  http::FakeServer provider([&](const http::Recorded&) {
    return is_up ? http::answer_text("200 OK", key_set_of(signer_)) : http::answer_text("503 Down");
  });
  settings_[kUrl] = provider.url();
  settings_["sasl.oauthbearer.jwks.endpoint.refresh.ms"] = "100";
  for (const auto kind : {Trouble::Kind::kNoRestart, Trouble::Kind::kOldKeys}) {
    // The first folder cannot be made, because a file has that name.
    key_folder_ = kind == Trouble::Kind::kNoRestart ? keys_.path : keys_.path + ".saved";
    is_up = true;
    ASSERT_EQ(open(settings_), "");
    EXPECT_EQ(bearer(signer_.token("ES256", claims())).user(), "User:ann");
    is_up = false;
    await_trouble(kind, "status 503");
  }
  ASSERT_EQ(open(settings_), "");
  EXPECT_EQ(bearer(signer_.token("ES256", claims())).user(), "User:ann");
  settings_[kUrl] += "/of-another-realm";
  ASSERT_EQ(open(settings_), "");
  await_trouble(Trouble::Kind::kAdmitsNobody, "status 503");
  std::filesystem::remove_all(key_folder_);
}

TEST_F(OAuthTest, Client_RepeatsAfterPassingFaultsAndShowsOthers) {
  http::FakeServer provider(
      {http::answer_text("503 Down"), http::answer_text("400 No", R"({"error":"temporarily_unavailable"})"),
       http::answer_text("400 No", R"({"error":"invalid_scope","error_description":"add /.default"})")});
  const auto asking =
      client({{"sasl.oauthbearer.token.endpoint.url", provider.url()},
              {"sasl.login.retry.backoff.max.ms", "600000"},
              {"sasl.jaas.config", fmt::format("{} required clientId=a clientSecret=b;", kOAuthModule)}});
  EXPECT_THAT(asking->begin("", true).error().message, HasSubstr("\"invalid_scope\" (add /.default)"));
  EXPECT_EQ(provider.requests().size(), 3U);
}

TEST_F(OAuthTest, Claims_AreChecked) {
  const std::vector<std::pair<json, std::string>> cases{
      {{{"aud", json::array({"x", "other"})}}, "User:ann"},
      {{{"exp", now() - 29}, {"nbf", nullptr}}, "User:ann"},
      {{{"nbf", now() + 30}}, "User:ann"},
      {{{"exp", now() - 30}}, "expired 30 s ago"},
      {{{"nbf", now() + 31}}, "becomes valid in 31 s"},
      {{{"exp", "never"}}, "claim exp"},
      {{{"iat", nullptr}}, "claim iat"},
      {{{"sub", " "}}, "claim sub"},
      {{{"aud", "web"}}, "audience \"web\", expected \"kafka,other\""},
      {{{"aud", nullptr}}, "audience"},
      {{{"iss", "issuer2"}}, "issuer \"issuer2\", expected \"issuer\""}};
  for (const auto& [changes, expected] : cases)
    EXPECT_THAT(bearer(signer_.token("ES256", claims(changes))).user(), HasSubstr(expected));
}

TEST_F(OAuthTest, AnyChangeOfAToken_IsRefused) {
  const std::string good = signer_.token("ES256", claims());
  for (uint64_t seed = 0; seed < 500; ++seed) {
    Random random(seed);
    std::string token = good;
    token[random.below(token.size())] = "Aa0.z"[random.below(5)];
    if (random.one_in(4)) token.resize(1 + random.below(token.size()));
    ASSERT_EQ(bearer(token).step.principal.has_value(), token == good) << seed;
  }
}

TEST_F(OAuthTest, DeeplyNestedJson_IsRefused) {
  const auto nested = [](size_t depth) {
    return to_base64url("{\"sub\":" + std::string(depth, '[') + std::string(depth, ']') + "}");
  };
  EXPECT_FALSE(bearer(nested(6000) + "..").step.principal);
  settings_[kModule] = fmt::format("{} required unsecuredValidatorRequiredScope=b;", kOAuthModule);
  ASSERT_EQ(open(settings_), "");
  EXPECT_FALSE(bearer(to_base64url(R"({"alg":"none"})") + "." + nested(150'000) + ".").step.principal);
}

TEST_F(OAuthTest, UnsignedTokens_NeedExplicitOptions) {
  const auto log_in_unsigned = [&](std::string_view scope) {
    return log_in(client(
        {{"sasl.jaas.config",
          fmt::format("{} required unsecuredLoginStringClaim_sub=eve unsecuredLoginListClaim_scope=\"{}\";",
                      kOAuthModule, scope)}}));
  };
  settings_[kModule] = fmt::format("{} required unsecuredLoginStringClaim_sub=unused;", kOAuthModule);
  ASSERT_EQ(open(settings_), "");
  EXPECT_THAT(log_in_unsigned("|a").user(), HasSubstr("algorithm \"none\""));
  settings_.erase(kUrl);
  settings_[kModule] = fmt::format("{} required;", kOAuthModule);
  EXPECT_THAT(open(settings_), HasSubstr(kUrl));
  settings_[kModule] = fmt::format("{} required unsecuredValidatorRequiredScope=b;", kOAuthModule);
  ASSERT_EQ(open(settings_), "");
  EXPECT_THAT(warnings(), HasSubstr("anybody can authenticate"));
  EXPECT_EQ(log_in_unsigned("|a|b").user(), "User:eve");
  EXPECT_THAT(log_in_unsigned("|a").message, HasSubstr("insufficient_scope"));
}

TEST_F(OAuthTest, Start_NeedsIssuerAndAudience) {
  EXPECT_THAT(open({{"sasl.enabled.mechanisms", "OAUTHBEARER"}, {kUrl, "file://" + keys_.path}}),
              HasSubstr("set sasl.oauthbearer.expected.issuer and sasl.oauthbearer.expected.audience"));
}

TEST_F(OAuthTest, Client_GetsItsTokenFromAFileOrAnEndpoint) {
  const std::string token = signer_.token("ES256", claims());
  const TestFile file(token + "\n");
  EXPECT_TRUE(client({{"sasl.oauthbearer.token.endpoint.url", "file:" + file.path}})->begin("", false));
  EXPECT_EQ(log_in(client({{"sasl.oauthbearer.token.endpoint.url", "file:" + file.path}})).user(),
            "User:ann");
  http::FakeServer provider({http::answer_text("401 No", R"({"error":"invalid_client"})"),
                             http::answer_text("200 OK", json_text(json{{"access_token", token}}))});
  const auto asking =
      client({{"sasl.oauthbearer.token.endpoint.url", provider.url() + "/token?key=s3cr3t"},
              {"sasl.jaas.config",
               fmt::format("{} required clientId=id clientSecret=s3cr3t scope=\"a b\";", kOAuthModule)}});
  EXPECT_EQ(asking->begin("", true).error().message,
            provider.url() + "/token responded with status 401 and the error \"invalid_client\"");
  clock_.advance_ms(1000);
  EXPECT_EQ(log_in(asking).user(), "User:ann");
  EXPECT_TRUE(asking->begin("", false));
  ASSERT_EQ(provider.requests().size(), 2U);
  EXPECT_EQ(provider.requests()[1].body, "grant_type=client_credentials&scope=a%20b");
  EXPECT_EQ(provider.requests()[1].header("authorization"), "Basic aWQ6czNjcjN0");
}

TEST(RenewedTest, Value_IsFetchedInTheBackgroundAndAgainAfterItsEnd) {
  ManualClock clock;
  int fetches = 0;
  Renewed<int> renewed(clock, [&](const std::atomic<bool>&) {
    return Renewed<int>::Fetched{std::make_shared<int>(++fetches), 10'000};
  });
  EXPECT_EQ(renewed.get(false).error().code, Errc::kWouldBlock);
  EXPECT_EQ(*renewed.get(true).value(), 1);
  clock.advance_ms(7999);
  EXPECT_EQ(*renewed.get(false).value(), 1);
  clock.advance_ms(2001);
  EXPECT_EQ(*renewed.get(true).value(), 2);
}

}  // namespace
}  // namespace tributary::sasl
