#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/rsa.h>

#include "fixtures.h"
#include "jwt.h"
#include "renewed.h"
#include "tributary/base/json.h"
#include "tributary/base/random.h"
#include "unit/http/fake_server.h"

namespace tributary::sasl {
namespace {

using nlohmann::json;
using testing::HasSubstr;

std::string number_bytes(const BIGNUM* number, int size) {
  std::vector<uint8_t> bytes(static_cast<size_t>(size));
  BN_bn2binpad(number, bytes.data(), size);
  return std::string(as_text(bytes));
}

// A private key, whose id is its kind.
class Signer {
 public:
  explicit Signer(const std::string& kind)
      : kind_(kind),
        key_(kind == "RSA"       ? EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", size_t{2048})
             : kind == "Ed25519" ? EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519")
                                 : EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", kind.c_str()),
             EVP_PKEY_free) {}

  json public_key() const {
    if (kind_ == "RSA")
      return {{"kid", kind_}, {"kty", "RSA"}, {"n", part(OSSL_PKEY_PARAM_RSA_N)}, {"e", "AQAB"}};
    if (kind_ != "Ed25519")
      return {{"kid", kind_},
              {"kty", "EC"},
              {"crv", kind_},
              {"x", part(OSSL_PKEY_PARAM_EC_PUB_X)},
              {"y", part(OSSL_PKEY_PARAM_EC_PUB_Y)}};
    std::array<uint8_t, 32> point;
    size_t size = point.size();
    EVP_PKEY_get_raw_public_key(key_.get(), point.data(), &size);
    return {{"kid", kind_}, {"kty", "OKP"}, {"crv", kind_}, {"x", to_base64url(as_text(point))}};
  }

  std::string token(const std::string& algorithm, const json& claims) const {
    const std::string text = to_base64url(json_text(json{{"alg", algorithm}, {"kid", kind_}})) + "." +
                             to_base64url(json_text(claims));
    const std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> context(EVP_MD_CTX_new(), EVP_MD_CTX_free);
    EVP_PKEY_CTX* of_key = nullptr;
    const std::string hash = "SHA" + algorithm.substr(2);
    EVP_DigestSignInit_ex(context.get(), &of_key, algorithm == "EdDSA" ? nullptr : hash.c_str(), nullptr,
                          nullptr, key_.get(), nullptr);
    if (algorithm.starts_with("PS")) {
      EVP_PKEY_CTX_set_rsa_padding(of_key, RSA_PKCS1_PSS_PADDING);
      EVP_PKEY_CTX_set_rsa_pss_saltlen(of_key, RSA_PSS_SALTLEN_DIGEST);
    }
    std::array<uint8_t, 256> signature;
    size_t size = signature.size();
    EVP_DigestSign(context.get(), signature.data(), &size, as_bytes(text).data(), text.size());
    if (!algorithm.starts_with("ES")) return text + "." + to_base64url(as_text({signature.data(), size}));
    const uint8_t* encoded = signature.data();
    const std::unique_ptr<ECDSA_SIG, void (*)(ECDSA_SIG*)> pair(
        d2i_ECDSA_SIG(nullptr, &encoded, static_cast<long>(size)), ECDSA_SIG_free);
    return text + "." +
           to_base64url(number_bytes(ECDSA_SIG_get0_r(pair.get()), bytes()) +
                        number_bytes(ECDSA_SIG_get0_s(pair.get()), bytes()));
  }

 private:
  int bytes() const { return (EVP_PKEY_get_bits(key_.get()) + 7) / 8; }
  std::string part(const char* name) const {
    BIGNUM* number = nullptr;
    EVP_PKEY_get_bn_param(key_.get(), name, &number);
    const std::string text = to_base64url(number_bytes(number, bytes()));
    BN_free(number);
    return text;
  }

  std::string kind_;
  std::shared_ptr<EVP_PKEY> key_;
};

std::string key_set_of(const Signer& signer) {
  return json_text(json{{"keys", json::array({signer.public_key()})}});
}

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
  Verdict bearer(const std::string& token) {
    connect();
    take(handshake_frame("OAUTHBEARER"));
    const Verdict first = send("n,,\1auth=Bearer " + token + "\1other=1\1\1");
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
  EXPECT_THAT(open(settings_), HasSubstr("not a JWKS"));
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
  EXPECT_THAT(warnings(), HasSubstr("anybody can log in"));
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
            provider.url() + "/token answers with status 401 and the error \"invalid_client\"");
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
