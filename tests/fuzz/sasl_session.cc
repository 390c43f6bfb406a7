// Any sequence of frames, each behind a byte with its length: nobody gets in, because the passwords are
// random, and only ApiVersions is served.
#include "tributary/base/assert.h"
#include "tributary/sasl/jaas.h"
#include "tributary/sasl/listener_server.h"
#include "tributary/wire/api_key.h"

namespace tributary::sasl {
namespace {

constexpr std::string_view kMechanisms[] = {"PLAIN", "SCRAM-SHA-256", "OAUTHBEARER"};

struct OneUser final : ScramUsers {
  std::vector<crypto::ScramCredential> find(crypto::Hash, std::string_view user) const override {
    return std::vector(user == "a" ? 1 : 0, credential);
  }
  std::optional<crypto::ScramCredential> find_near(crypto::Hash, std::string_view) const override {
    return credential;
  }
  std::optional<Token> find_token(std::string_view) const override { return std::nullopt; }
  std::string decoy_key() const override { return "key"; }

  const crypto::ScramCredential credential =
      scram_credential(crypto::Hash::kSha256, crypto::random_text(), "salt", crypto::kFewestIterations);
};

std::shared_ptr<ListenerServer> open_listener() {
  static const ManualClock clock;
  config::Values values;
  values.set("sasl.enabled.mechanisms", fmt::format("{}", fmt::join(kMechanisms, ",")), {});
  values.set("listener.name.l.plain.sasl.jaas.config",
             to_text({std::string(kPlainModule), {{"user_a", crypto::random_text()}}}), {});
  values.set(
      "listener.name.l.oauthbearer.sasl.jaas.config",
      to_text({std::string(kOAuthModule), {{"unsecuredValidatorRequiredScope", crypto::random_text()}}}), {});
  return make_server(values, "L", {clock, std::make_shared<OneUser>(), [](const std::string&) {}}).value();
}

void offer(ServerSession& session, ByteView frame) {
  using Kind = ServerSession::Route::Kind;
  const Kind kind = session.route(frame, 0).kind;
  if (kind == Kind::kServe)
    TRIBUTARY_ASSERT(load_be<int16_t>(frame.data()) == static_cast<int16_t>(wire::ApiKey::kApiVersions));
  if (kind == Kind::kLogin) TRIBUTARY_ASSERT(!session.take(frame, 0).principal);
}

}  // namespace
}  // namespace tributary::sasl

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  static const auto server = sasl::open_listener();
  if (size == 0) return 0;
  const auto session = server->begin();
  // The first byte may choose a handshake of version 0, after which frames go straight to the mechanism.
  if (data[0] < std::size(sasl::kMechanisms)) {
    const std::string_view name = sasl::kMechanisms[data[0]];
    std::vector<uint8_t> handshake{0, 17, 0, 0, 0, 0, 0, 0, 0, 0, 0, static_cast<uint8_t>(name.size())};
    handshake.insert(handshake.end(), name.begin(), name.end());
    sasl::offer(*session, handshake);
  }
  for (ByteView rest(data + 1, size - 1); !rest.empty();) {
    const ByteView frame = rest.subspan(1, std::min<size_t>(rest[0], rest.size() - 1));
    rest = rest.subspan(1 + frame.size());
    sasl::offer(*session, frame);
  }
  return 0;
}
