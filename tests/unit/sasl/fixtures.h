// A listener with SASL, and a client that speaks to it frame by frame.
#pragma once
#include <fstream>

#include "clients.h"
#include "mechanism.h"
#include "tributary/wire/messages/api_versions.h"
#include "tributary/wire/messages/sasl_authenticate.h"
#include "tributary/wire/messages/sasl_handshake.h"
#include "tributary/wire/request_frame.h"

namespace tributary::sasl {

using Settings = std::map<std::string, std::string>;

inline config::Values values_of(const Settings& settings) {
  config::Values values;
  for (const auto& [name, value] : settings) values.set(name, value, {});
  return values;
}

struct FakeUsers final : ScramUsers {
  void add(crypto::Hash hash, const std::string& name, std::string_view password,
           const std::string& salt = "salt", int32_t iterations = crypto::kFewestIterations) {
    users[{hash, name}] =
        scram_credential(hash, salted_password(hash, password, salt, iterations), salt, iterations);
  }
  std::vector<crypto::ScramCredential> find(crypto::Hash hash, std::string_view user) const override {
    const auto found = users.find({hash, std::string(user)});
    return found == users.end() ? std::vector<crypto::ScramCredential>() : std::vector{found->second};
  }
  std::optional<crypto::ScramCredential> find_near(crypto::Hash, std::string_view) const override {
    return users.empty() ? std::nullopt : std::optional(users.begin()->second);
  }
  std::optional<Token> find_token(std::string_view id) const override {
    return id == "token-1" ? token : std::nullopt;
  }
  std::string decoy_key() const override { return key; }

  std::map<std::pair<crypto::Hash, std::string>, crypto::ScramCredential> users;
  std::optional<Token> token;
  std::string key = "cluster";
};

template <typename Request>
std::vector<uint8_t> frame_of(const Request& request, int16_t version, wire::ApiKey key = Request::kKey) {
  auto frame =
      wire::frame_request(key, version, 7, "test", [&](wire::Writer& out) { request.encode(out, version); });
  frame.erase(frame.begin(), frame.begin() + 4);
  return frame;
}

inline std::vector<uint8_t> handshake_frame(std::string_view mechanism, int16_t version = 1) {
  wire::SaslHandshakeRequest request;
  request.mechanism = mechanism;
  return frame_of(request, version);
}

inline std::vector<uint8_t> token_frame(std::string_view token, int16_t version = 1) {
  wire::SaslAuthenticateRequest request;
  request.auth_bytes = as_bytes(token);
  return frame_of(request, version);
}

inline std::vector<uint8_t> metadata_frame() {
  return frame_of(wire::ApiVersionsRequest{}, 0, wire::ApiKey::kMetadata);
}

// What the last SaslAuthenticate of a login has brought.
struct Verdict {
  wire::ErrorCode error = wire::ErrorCode::kNone;
  std::string message, bytes;
  int64_t lifetime_ms = 0;
  ServerSession::Step step;

  std::string user() const { return step.principal ? step.principal->text : "nobody: " + step.failure; }
};

class ListenerTest : public testing::Test {
 protected:
  using Kind = ServerSession::Route::Kind;

  // Returns the error, if any.
  std::string open(const Settings& settings) {
    session_.reset();
    const auto warn = [this](const std::string& text) {
      const std::lock_guard lock(mutex_);
      warnings_ += text;
    };
    auto made = make_server(values_of(settings), "L", {clock_, users_, warn, false, key_folder_});
    if (!made) return made.error().message;
    server_ = *made;
    connect();
    return "";
  }
  void connect() { session_ = server_->begin(); }

  Kind route(ByteView frame) {
    const auto route = session_->route(frame, clock_.monotonic_ns());
    why_ = route.why;
    return route.kind;
  }
  ServerSession::Step take(ByteView frame) {
    EXPECT_EQ(route(frame), Kind::kLogin) << why_;
    return session_->take(frame, clock_.monotonic_ns());
  }
  Verdict send(std::string_view token) {
    Verdict verdict;
    verdict.step = take(token_frame(token));
    if (!verdict.step.response) return verdict;
    wire::Reader in(*verdict.step.response);
    EXPECT_EQ(in.read_int32(), 7);
    wire::SaslAuthenticateResponse response;
    EXPECT_TRUE(response.decode(in, 1));
    verdict.error = response.error_code;
    verdict.message = response.error_message.value_or("");
    verdict.bytes = as_text(response.auth_bytes);
    verdict.lifetime_ms = response.session_lifetime_ms;
    return verdict;
  }
  Verdict log_in(const ClientPtr& client) {
    take(handshake_frame(client->mechanism()));
    const auto exchange = client->begin("host", true).value();
    for (Verdict verdict;;) {
      const auto token = exchange->step(as_bytes(verdict.bytes));
      EXPECT_TRUE(token) << token.error().message;
      if (!token || !*token) return verdict;
      verdict = send(as_text(**token));
      if (!verdict.step.failure.empty()) return verdict;
    }
  }
  std::string warnings() {
    const std::lock_guard lock(mutex_);
    return warnings_;
  }

  ManualClock clock_;
  std::mutex mutex_;
  std::string warnings_, why_, key_folder_;
  std::shared_ptr<FakeUsers> users_ = std::make_shared<FakeUsers>();
  std::shared_ptr<ListenerServer> server_;
  std::unique_ptr<ServerSession> session_;
};

// A file that is removed at the end.
class TestFile {
 public:
  explicit TestFile(std::string_view text) { write(text); }
  ~TestFile() { std::filesystem::remove(path); }
  void write(std::string_view text) const { std::ofstream(path) << text; }

  const std::string path = testing::TempDir() + "sasl-" + crypto::random_text();
};

}  // namespace tributary::sasl
