#include "tributary/client/handshake.h"

#include "tributary/wire/messages/api_versions.h"
#include "tributary/wire/messages/sasl_authenticate.h"
#include "tributary/wire/messages/sasl_handshake.h"
#include "tributary/wire/reader.h"
#include "tributary/wire/request_frame.h"

namespace tributary::client {
namespace {

using wire::ApiKey;
using wire::ErrorCode;

constexpr int32_t kHandshakeCorrelation = INT32_MAX;  // the owner's requests count from 1
constexpr int16_t kHandshakeWithFrames = 1;
// A server that does not know the version is asked in version 0, and then names no features. Version 5 has
// nothing that is needed here.
constexpr int16_t kVersionsWithFeatures = 4;
constexpr size_t kShownLength = 300;

tl::unexpected<Error> denied(std::string why) { return fail(Errc::kDenied, std::move(why)); }

// The server has chosen the text.
std::string shown(std::string_view text) { return fmt::format("{:?}", text.substr(0, kShownLength)); }

std::vector<Feature> features_of(const wire::ApiVersionsResponse& response) {
  std::map<std::string_view, Feature> by_name;
  for (const auto& supported : response.supported_features)
    by_name[supported.name] = {"", 0, supported.min_version, supported.max_version};
  for (const auto& finalized : response.finalized_features)
    by_name[finalized.name].finalized = finalized.max_version_level;
  std::vector<Feature> features;
  for (auto& [name, feature] : by_name) features.emplace_back(std::move(feature)).name = name;
  return features;
}

}  // namespace

Handshake::Handshake(std::string client_id, std::shared_ptr<const sasl::Client> login, std::string host,
                     bool may_block)
    : client_id_(std::move(client_id)),
      login_(std::move(login)),
      host_(std::move(host)),
      may_block_(may_block) {}

template <typename Request>
Frame Handshake::ask(const Request& request, int16_t version) {
  awaited_ = Request::kKey;
  version_ = version;
  return wire::frame_request(awaited_, version, kHandshakeCorrelation, client_id_,
                             [&](wire::Writer& out) { request.encode(out, version); });
}

template <typename Response>
Result<Response> Handshake::read(ByteView response) const {
  wire::Reader in(response);
  wire::ResponseHeader header;
  Response message;
  if (header.decode(in, wire::response_header_version(static_cast<int16_t>(awaited_), version_)) &&
      header.correlation_id == kHandshakeCorrelation && message.decode(in, version_))
    return message;
  return fail(Errc::kCorruption, "it does not speak the Kafka protocol");
}

Frame Handshake::begin() { return ask_versions(kVersionsWithFeatures); }

Frame Handshake::ask_versions(int16_t version) {
  return ask(wire::ApiVersionsRequest{"tributary", TRIBUTARY_VERSION}, version);
}

Result<std::optional<Frame>> Handshake::take(ByteView response) {
  if (awaited_ == ApiKey::kApiVersions) return take_versions(response);
  return awaited_ == ApiKey::kSaslHandshake ? take_mechanisms(response) : take_token(response);
}

// A server that does not know the version answers in version 0, with an error (KIP-511).
Result<std::optional<Frame>> Handshake::take_versions(ByteView bytes) {
  wire::Reader peek(bytes);
  peek.read_int32();
  if (version_ != 0 && peek.read_int16() == static_cast<int16_t>(ErrorCode::kUnsupportedVersion))
    return ask_versions(0);
  TRIBUTARY_ASSIGN(const auto response, read<wire::ApiVersionsResponse>(bytes));
  if (response.error_code != ErrorCode::kNone)
    return fail(Errc::kUnsupported,
                fmt::format("it rejected ApiVersions: {}", wire::error_name(response.error_code)));
  for (const auto& api : response.api_keys) greeting_.apis[api.api_key] = {api.min_version, api.max_version};
  greeting_.features = features_of(response);
  if (!login_) return std::nullopt;
  if (!greeting_.apis.contains(static_cast<int16_t>(ApiKey::kSaslAuthenticate)))
    return denied("it does not support SASL; set security.protocol to PLAINTEXT or SSL");
  return renew();
}

Result<Frame> Handshake::renew() {
  TRIBUTARY_ASSIGN(exchange_, login_->begin(host_, may_block_));
  return ask(wire::SaslHandshakeRequest{login_->mechanism()}, kHandshakeWithFrames);
}

Result<std::optional<Frame>> Handshake::take_mechanisms(ByteView bytes) {
  TRIBUTARY_ASSIGN(const auto response, read<wire::SaslHandshakeResponse>(bytes));
  if (response.error_code == ErrorCode::kNone) return answer({});
  if (response.error_code == ErrorCode::kUnsupportedSaslMechanism)
    return denied(fmt::format("its listener does not offer {}; it offers {}", login_->mechanism(),
                              shown(fmt::format("{}", fmt::join(response.mechanisms, ", ")))));
  if (response.error_code == ErrorCode::kIllegalSaslState)
    return denied("its listener does not use SASL authentication; set security.protocol to PLAINTEXT or SSL");
  return denied(fmt::format("it rejected SaslHandshake: {}", wire::error_name(response.error_code)));
}

Result<std::optional<Frame>> Handshake::take_token(ByteView bytes) {
  TRIBUTARY_ASSIGN(const auto response, read<wire::SaslAuthenticateResponse>(bytes));
  // Released Helm charts match "refused the ... login".
  if (response.error_code != ErrorCode::kNone)
    return denied(fmt::format("it refused the {} login: {}", login_->mechanism(),
                              shown(response.error_message.value_or(wire::error_name(response.error_code)))));
  session_lifetime_ms_ = std::max<int64_t>(response.session_lifetime_ms, 0);
  return answer(response.auth_bytes);
}

Result<std::optional<Frame>> Handshake::answer(ByteView challenge) {
  const auto token = exchange_->step(challenge);
  if (!token)
    return denied(fmt::format("{} authentication failed: {}", login_->mechanism(), token.error().message));
  if (!*token) {
    exchange_.reset();
    return std::nullopt;
  }
  const int16_t theirs = greeting_.apis.at(static_cast<int16_t>(ApiKey::kSaslAuthenticate)).max;
  return ask(wire::SaslAuthenticateRequest{**token, {}},
             std::clamp<int16_t>(theirs, 0, wire::SaslAuthenticateRequest::kMaxVersion));
}

}  // namespace tributary::client
