#include "fixtures.h"
#include "tributary/base/random.h"
#include "tributary/base/text.h"

namespace tributary::sasl {
namespace {

using namespace std::string_literals;
using testing::HasSubstr;
using wire::ErrorCode;

class SessionTest : public ListenerTest {
 protected:
  void SetUp() override { ASSERT_EQ(open(settings_), ""); }
  void limit_sessions() {
    settings_["listener.name.l.connections.max.reauth.ms"] = "4000";
    ASSERT_EQ(open(settings_), "");
  }
  Verdict plain(const std::string& user, const std::string& password) {
    return log_in(make_plain_client({user, password}));
  }

  static constexpr const char* kUsers = "listener.name.l.plain.sasl.jaas.config";
  Settings settings_{{"sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256"},
                     {kUsers, std::string(kPlainModule) + " required user_ann=secret user_bob=other;"}};
};

TEST_F(SessionTest, BeforeTheHandshake_OneSuccessfulApiVersions) {
  EXPECT_EQ(route(frame_of(wire::ApiVersionsRequest{}, 99)), Kind::kServe);
  EXPECT_EQ(route(frame_of(wire::ApiVersionsRequest{}, 3)), Kind::kServe);  // it has no software name
  EXPECT_EQ(route(frame_of(wire::ApiVersionsRequest{}, 0)), Kind::kServe);
  EXPECT_EQ(route(frame_of(wire::ApiVersionsRequest{}, 0)), Kind::kClose);
  connect();
  EXPECT_EQ(route(token_frame("\0ann\0secret"s)), Kind::kClose);
  connect();
  EXPECT_EQ(route(metadata_frame()), Kind::kClose);
  EXPECT_THAT(why_, HasSubstr("Metadata before authentication; L offers PLAIN, SCRAM-SHA-256"));
  EXPECT_EQ(route(handshake_frame("PLAIN")), Kind::kClose);
}

TEST_F(SessionTest, DuringTheLogin_OtherRequestsAreRefused) {
  for (const auto& frame :
       {metadata_frame(), handshake_frame("PLAIN"), frame_of(wire::ApiVersionsRequest{}, 0)}) {
    connect();
    take(handshake_frame("PLAIN"));
    EXPECT_EQ(route(frame), Kind::kRefuse);
  }
}

TEST_F(SessionTest, UnknownMechanism_GetsTheList) {
  const auto step = take(handshake_frame("GSSAPI"));
  wire::Reader in(ByteView(*step.response).subspan(4));
  wire::SaslHandshakeResponse response;
  ASSERT_TRUE(response.decode(in, 1));
  EXPECT_EQ(response.error_code, ErrorCode::kUnsupportedSaslMechanism);
  EXPECT_THAT(response.mechanisms, testing::ElementsAre("PLAIN", "SCRAM-SHA-256"));
  EXPECT_NE(step.failure, "");
}

TEST_F(SessionTest, WrongPasswordAndUnknownUser_LookAlike) {
  const Verdict wrong = plain("ann", "s3cr3t");
  EXPECT_EQ(route(metadata_frame()), Kind::kClose);
  connect();
  const Verdict unknown = plain("eve\n", "s3cr3t");
  EXPECT_EQ(wrong.error, ErrorCode::kSaslAuthenticationFailed);
  EXPECT_EQ(wrong.step.response, unknown.step.response);
  EXPECT_EQ(wrong.step.delay_ms, 100);
  EXPECT_EQ(wrong.step.failure, "PLAIN authentication failed: wrong password for user \"ann\"");
  EXPECT_EQ(unknown.step.failure, "PLAIN authentication failed: this listener has no user \"eve\\n\"");
}

TEST_F(SessionTest, AnyUserName_IsOneShortLineInTheLog) {
  for (uint64_t seed = 0; seed < 1000; ++seed) {
    Random random(seed);
    std::string name(1 + random.below(300), ' ');
    for (char& c : name) c = static_cast<char>(1 + random.below(255));
    connect();
    const std::string failure = plain(name, "x").step.failure;
    ASSERT_TRUE(failure.size() < 1100 && failure.find_first_of("\r\n\x1B") == std::string::npos) << seed;
  }
}

TEST_F(SessionTest, BareTokens_AfterHandshake0) {
  take(handshake_frame("PLAIN", 0));
  const auto good = take(as_bytes("ann\0ann\0secret"s));
  EXPECT_EQ(good.response, std::vector<uint8_t>());
  EXPECT_EQ(good.principal->text, "User:ann");
  connect();
  take(handshake_frame("PLAIN", 0));
  const auto bad = take(as_bytes("bob\0ann\0secret"s));
  EXPECT_FALSE(bad.response || bad.principal || bad.failure.empty());
}

TEST_F(SessionTest, SessionWithoutEnd_IsNotRenewed) {
  EXPECT_EQ(plain("ann", "secret").lifetime_ms, 0);
  clock_.advance_ms(1'000'000'000);
  EXPECT_EQ(route(metadata_frame()), Kind::kServe);
  EXPECT_EQ(route(handshake_frame("PLAIN")), Kind::kServe);
}

TEST_F(SessionTest, Session_EndsUnlessItIsRenewed) {
  limit_sessions();
  EXPECT_EQ(plain("ann", "secret").lifetime_ms, 4000);
  clock_.advance_ms(9000);
  const Verdict again = plain("ann", "secret");
  EXPECT_EQ(again.lifetime_ms, 4000);
  EXPECT_FALSE(again.step.principal);
  EXPECT_EQ(route(handshake_frame("PLAIN")), Kind::kServe) << "at most once a second";
  clock_.advance_ms(4000);
  EXPECT_EQ(route(metadata_frame()), Kind::kServe);
  clock_.advance_ms(1);
  EXPECT_EQ(route(metadata_frame()), Kind::kClose);
}

TEST_F(SessionTest, Renewal_KeepsPrincipalMechanismAndKindOfLogin) {
  limit_sessions();
  plain("ann", "secret");
  EXPECT_EQ(plain("bob", "other").message,
            "Cannot change principals during re-authentication from User.ann: User.bob");
  users_->add(crypto::Hash::kSha256, "ann", "secret");
  const auto scram = make_scram_client(crypto::Hash::kSha256, {"ann", "secret"});
  connect();
  plain("ann", "secret");
  const Verdict other = log_in(scram);
  EXPECT_FALSE(other.step.response);
  EXPECT_THAT(other.step.failure, HasSubstr("a different mechanism"));
  users_->token = {"ann", "hmac", clock_.wall_ms() + 1000};
  connect();
  EXPECT_EQ(log_in(scram).user(), "User:ann");
  EXPECT_EQ(log_in(make_scram_client(crypto::Hash::kSha256, {"token-1", to_base64("hmac"), true})).error,
            ErrorCode::kSaslAuthenticationFailed);
}

TEST_F(SessionTest, TooLongName_IsRefused) {
  const std::string name(security::kLongestUserName + 1, 'a');
  users_->add(crypto::Hash::kSha256, name, "secret");
  EXPECT_THAT(log_in(make_scram_client(crypto::Hash::kSha256, {name, "secret"})).user(),
              HasSubstr("has 4097 bytes"));
}

TEST_F(SessionTest, Reload_ChangesUsersUnlessItFails) {
  settings_[kUsers] = std::string(kPlainModule) + " required user_cy=new;";
  ASSERT_TRUE(server_->reload(values_of(settings_)));
  settings_[kUsers] = "broken";
  EXPECT_FALSE(server_->reload(values_of(settings_)));
  EXPECT_EQ(plain("cy", "new").user(), "User:cy");
  connect();
  EXPECT_FALSE(plain("ann", "secret").step.principal);
}

TEST_F(SessionTest, Start_NamesWhatIsMissing) {
  EXPECT_THAT(open({{"sasl.enabled.mechanisms", "PLAIN"}}),
              HasSubstr("set listener.name.l.plain.sasl.jaas.config"));
  EXPECT_THAT(open({}), HasSubstr("sasl.enabled.mechanisms"));
  EXPECT_THAT(open({{"sasl.enabled.mechanisms", "plain"}}), HasSubstr("use PLAIN"));
  EXPECT_THAT(open({{"sasl.enabled.mechanisms", ""}}), HasSubstr("offers no mechanism"));
}

TEST_F(SessionTest, AnyOrderOfFrames_ServesNobodyWithoutALogin) {
  limit_sessions();
  const std::vector<std::vector<uint8_t>> frames{metadata_frame(),
                                                 frame_of(wire::ApiVersionsRequest{}, 0),
                                                 handshake_frame("PLAIN"),
                                                 handshake_frame("PLAIN", 0),
                                                 handshake_frame("SCRAM-SHA-256"),
                                                 token_frame("\0ann\0secret"s, 2),
                                                 token_frame("\0ann\0no"s),
                                                 token_frame("n,,n=ann,r=abc"),
                                                 {}};
  int logins = 0;
  for (uint64_t seed = 0; seed < 5000; ++seed) {
    Random random(seed);
    connect();
    bool is_in = false, has_failed = false;
    for (int i = 0; i < 6; ++i) {
      const size_t choice = random.below(frames.size());
      auto frame = frames[choice];
      if (random.one_in(8)) frame.resize(random.below(frame.size() + 1));
      const Kind kind = route(frame);
      ASSERT_TRUE(kind != Kind::kServe || (!has_failed && (is_in || choice == 1))) << seed;
      has_failed |= kind == Kind::kClose || kind == Kind::kRefuse;
      if (kind != Kind::kLogin) continue;
      const auto step = session_->take(frame, clock_.monotonic_ns());
      ASSERT_TRUE(!step.principal || (choice == 5 && !has_failed && !is_in)) << seed;
      is_in |= step.principal.has_value();
      has_failed |= !step.failure.empty();
    }
    logins += is_in ? 1 : 0;
  }
  EXPECT_GT(logins, 10);
}

}  // namespace
}  // namespace tributary::sasl
