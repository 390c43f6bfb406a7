// What a client says on a new connection before its first request: ApiVersions, and then SASL if it has a
// login. It does no IO. Requests come with their length prefix, and responses without.
#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tributary/sasl/client.h"
#include "tributary/wire/api_key.h"

namespace tributary::client {

using Frame = std::vector<uint8_t>;

struct VersionRange {
  int16_t min, max;
};
using Served = std::map<int16_t, VersionRange>;  // by API key

struct Feature {
  std::string name;
  int16_t finalized = 0;  // 0 if the feature is not finalized
  int16_t supported_min = 0, supported_max = 0;
};

// The server's response to ApiVersions.
struct Greeting {
  Served apis;
  std::vector<Feature> features;  // sorted by name
};

class Handshake {
 public:
  // `login` may be null. For `may_block`, see sasl::Client::begin().
  Handshake(std::string client_id, std::shared_ptr<const sasl::Client> login, std::string host,
            bool may_block);

  Frame begin();
  // Begins another login, before the session ends (KIP-368).
  Result<Frame> renew();
  // Takes the response to the last request. Returns the next one, or null at the end. The error is kDenied if
  // the login has failed, and kCorruption if the server does not speak Kafka's protocol.
  Result<std::optional<Frame>> take(ByteView response);

  bool is_logging_in() const { return awaited_ != wire::ApiKey::kApiVersions; }
  bool has_sent_credentials() const { return awaited_ == wire::ApiKey::kSaslAuthenticate; }
  const Greeting& greeting() const { return greeting_; }
  int64_t session_lifetime_ms() const { return session_lifetime_ms_; }  // 0: the session does not end

 private:
  template <typename Request>
  Frame ask(const Request& request, int16_t version);
  template <typename Response>
  Result<Response> read(ByteView response) const;
  Frame ask_versions(int16_t version);
  Result<std::optional<Frame>> take_versions(ByteView bytes);
  Result<std::optional<Frame>> take_mechanisms(ByteView bytes);
  Result<std::optional<Frame>> take_token(ByteView bytes);
  Result<std::optional<Frame>> answer(ByteView challenge);

  const std::string client_id_;
  const std::shared_ptr<const sasl::Client> login_;
  const std::string host_;
  const bool may_block_;
  wire::ApiKey awaited_ = wire::ApiKey::kApiVersions;
  int16_t version_ = 0;
  Greeting greeting_;
  std::unique_ptr<sasl::ClientExchange> exchange_;
  int64_t session_lifetime_ms_ = 0;
};

}  // namespace tributary::client
