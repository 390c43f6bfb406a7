#include "tributary/crypto/scram.h"
#include "fixtures.h"
#include "scram_messages.h"
#include "tributary/base/random.h"
#include "tributary/base/text.h"

namespace tributary::sasl {
namespace {

using testing::HasSubstr;

// RFC 7677, section 3.
constexpr std::string_view kRfcFirst = "n,,n=user,r=rOprNGfwEbeRWgbNEkqO";
constexpr std::string_view kRfcChallenge =
    "r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096";
constexpr std::string_view kRfcFinal =
    "c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,p=dHzbZapWIk4jUhN+"
    "Ute9ytag9zjfMHgsqmmiz7AndVQ=";
constexpr std::string_view kRfcSignature = "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=";

std::unique_ptr<ClientExchange> rfc_client() {
  auto exchange =
      make_scram_client(crypto::Hash::kSha256, {"user", "pencil"}, [] { return "rOprNGfwEbeRWgbNEkqO"; })
          ->begin("", false)
          .value();
  EXPECT_EQ(as_text(**exchange->step({})), kRfcFirst);
  return exchange;
}

TEST(ScramClient, RfcExample) {
  const auto exchange = rfc_client();
  EXPECT_EQ(as_text(**exchange->step(as_bytes(kRfcChallenge))), kRfcFinal);
  EXPECT_FALSE(exchange->step({}));
  EXPECT_FALSE(exchange->step(as_bytes("v=7rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=")));
  EXPECT_EQ(exchange->step(as_bytes(kRfcSignature)).value(), std::nullopt);
}

TEST(ScramClient, BadChallenge_IsRefused) {
  for (const std::string_view challenge :
       {"r=rOprNGfwEbeRWgbNEkqOx,s=AAAA,i=1", "r=rOprNGfwEbeRWgbNEkqOx,s=AAAA,i=2000000000",
        "r=other,s=AAAA,i=4096", "r=rOprNGfwEbeRWgbNEkqO,s=AAAA,i=4096", ""})
    EXPECT_FALSE(rfc_client()->step(as_bytes(challenge))) << challenge;
}

class ScramTest : public ListenerTest {
 protected:
  void SetUp() override { ASSERT_EQ(open({{"sasl.enabled.mechanisms", "SCRAM-SHA-256,SCRAM-SHA-512"}}), ""); }

  Verdict scram(crypto::Hash hash, const PasswordLogin& login) {
    connect();
    return log_in(make_scram_client(hash, login));
  }
  ServerFirst challenge_for(const std::string& user) {
    connect();
    take(handshake_frame("SCRAM-SHA-256"));
    challenge_ = send("n,,n=" + user + ",r=abc").bytes;
    return parse_server_first(challenge_).value();
  }
  // With the right proof for ann.
  Verdict finish(const std::string& without_proof) {
    constexpr crypto::Hash kHash = crypto::Hash::kSha256;
    const std::string key = hmac(kHash, salted_password(kHash, "secret", "salt", 4096), "Client Key");
    const std::string signature =
        hmac(kHash, digest(kHash, key), "n=ann,r=abc," + challenge_ + "," + without_proof);
    return send(without_proof + ",p=" + to_base64(crypto::exclusive_or(key, signature)));
  }

  std::string challenge_;
};

TEST_F(ScramTest, RfcExample) {
  users_->add(crypto::Hash::kSha256, "user", "pencil", *from_exact_base64("W22ZaJ0SNY7soEsUEjb6gQ=="));
  const auto server =
      make_scram_server(crypto::Hash::kSha256, users_, [] { return "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0"; });
  const auto exchange = server->begin();
  EXPECT_EQ(exchange->step(kRfcFirst, 0).value().challenge, kRfcChallenge);
  const Turn last = exchange->step(kRfcFinal, 0).value();
  EXPECT_EQ(last.challenge, kRfcSignature);
  EXPECT_EQ(last.login.value().user, "user");
}

TEST_F(ScramTest, Failures_DifferOnlyInTheLog) {
  users_->add(crypto::Hash::kSha512, "a,b=c", "secret");
  EXPECT_EQ(scram(crypto::Hash::kSha512, {"a,b=c", "secret"}).user(), "User:a,b=c");
  const Verdict wrong = scram(crypto::Hash::kSha512, {"a,b=c", "no"}),
                unknown = scram(crypto::Hash::kSha512, {"eve", "no"});
  EXPECT_EQ(wrong.message,
            "Authentication failed during authentication due to invalid credentials with SASL mechanism "
            "SCRAM-SHA-512");
  EXPECT_EQ(wrong.step.response, unknown.step.response);
  EXPECT_THAT(unknown.step.failure, HasSubstr("no SCRAM user \"eve\""));
  EXPECT_THAT(scram(crypto::Hash::kSha256, {"a,b=c", "secret"}).step.failure,
              HasSubstr("has SCRAM-SHA-512, not SCRAM-SHA-256"));
}

TEST_F(ScramTest, UnknownUser_HasAStableSaltLikeTheRealOnes) {
  users_->add(crypto::Hash::kSha256, "ann", "secret", std::string(70, '\xF0'), 8192);
  const ServerFirst eve = challenge_for("eve");
  EXPECT_EQ(eve.salt.size(), 70U);
  EXPECT_EQ(eve.iterations, 8192);
  EXPECT_FALSE(crypto::is_salt_text(eve.salt));
  EXPECT_EQ(challenge_for("eve").salt, eve.salt);
  EXPECT_NE(challenge_for("eva").salt, eve.salt);
  users_->key = "another cluster";
  EXPECT_NE(challenge_for("eve").salt, eve.salt);
  users_->add(crypto::Hash::kSha256, "ann", "secret", crypto::random_text());
  EXPECT_TRUE(crypto::is_salt_text(challenge_for("eve").salt));
}

TEST_F(ScramTest, FinalNonce_IsTheChallengesOrLibrdkafkasRepetition) {
  users_->add(crypto::Hash::kSha256, "ann", "secret");
  for (const std::string before : {"", "abc", "ab", "xyz", "abcabc"}) {
    const std::string nonce = challenge_for("ann").nonce;
    EXPECT_EQ(finish(fmt::format("c=biws,r={}{}", before, nonce)).step.principal.has_value(),
              before.empty() || before == "abc")
        << before;
  }
  const std::string earlier = challenge_for("ann").nonce;
  challenge_for("ann");
  EXPECT_FALSE(finish("c=biws,r=" + earlier).step.principal);
  EXPECT_FALSE(finish("c=eSws,r=" + challenge_for("ann").nonce).step.principal);
}

TEST_F(ScramTest, DelegationToken_LogsInAsItsOwnerUntilItExpires) {
  users_->token = {"ann", "hmac", clock_.wall_ms() + 5000};
  const PasswordLogin token{"token-1", to_base64("hmac"), true};
  const Verdict good = scram(crypto::Hash::kSha512, token);
  EXPECT_EQ(good.step.principal, security::Principal::of_user("ann", true));
  EXPECT_EQ(good.lifetime_ms, 5000);
  EXPECT_FALSE(scram(crypto::Hash::kSha512, {token.user, token.password, false}).step.principal);
  EXPECT_FALSE(scram(crypto::Hash::kSha512, {token.user, "wrong", true}).step.principal);
  clock_.advance_ms(5001);
  EXPECT_THAT(scram(crypto::Hash::kSha512, token).user(), HasSubstr("has expired"));
}

TEST(ScramMessages, FirstMessage_AsKafkaAcceptsIt) {
  for (const std::string_view good :
       {"n,a=x,n=x,r=a", "n,,m=1,n=x,r=a", "n,,n=x,r=a,other=1,tokenauth=false"})
    EXPECT_FALSE(parse_client_first(good).value().by_token) << good;
  for (const std::string_view bad :
       {"", "n,", "n,,", "y,,n=x,r=a", "p=tls-unique,,n=x,r=a", "n,,n=x", "n,,n=,r=a", "n,,n=x=,r=a",
        "n,,n=\xC3\xA4,r=a", "n,,n=x,r=a b", "n,,n=x,r=a,", "n,,n=x,r=a,1=b", "n,x,n=x,r=a"})
    EXPECT_FALSE(parse_client_first(bad)) << bad;
}

TEST(ScramMessages, AnyName_ComesBack) {
  for (uint64_t seed = 0; seed < 2000; ++seed) {
    Random random(seed);
    std::string name(1 + random.below(8), ' ');
    for (char& c : name) c = "=,2C3Dnr"[random.below(8)];
    ASSERT_EQ(parse_client_first("n,,n=" + escape_name(name) + ",r=a").value().user, name) << seed;
  }
}

}  // namespace
}  // namespace tributary::sasl
