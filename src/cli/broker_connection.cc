#include "broker_connection.h"

#include <fmt/format.h>

#include <algorithm>

#include "port_probe.h"
#include "tributary/wire/api_versions_table.h"
#include "tributary/wire/messages/api_versions.h"
#include "tributary/wire/messages/header.h"
#include "tributary/wire/request_frame.h"

namespace tributary::cli {
namespace {

constexpr std::string_view kClientId = "tributary-cli";
// No answer to this program is nearly as long. A port that announces more does not speak Kafka.
constexpr int32_t kLargestAnswer = 256 * 1024 * 1024;

// If the answer to one of these requests is lost, the change may have been made or not.
bool changes_something(wire::ApiKey key) {
  switch (key) {
    case wire::ApiKey::kCreateTopics:
    case wire::ApiKey::kDeleteTopics:
    case wire::ApiKey::kCreatePartitions:
    case wire::ApiKey::kDeleteRecords:
    case wire::ApiKey::kIncrementalAlterConfigs:
    case wire::ApiKey::kOffsetCommit:
    case wire::ApiKey::kOffsetDelete:
    case wire::ApiKey::kDeleteGroups:
      return true;
    default:
      return false;
  }
}

std::vector<Feature> features_of(const wire::ApiVersionsResponse& response) {
  std::vector<Feature> features;
  features.reserve(response.supported_features.size());
  for (const auto& supported : response.supported_features) {
    features.push_back({std::string(supported.name), 0, supported.min_version, supported.max_version});
  }
  for (const auto& finalized : response.finalized_features) {
    auto found = std::ranges::find(features, finalized.name, &Feature::name);
    if (found == features.end())
      found = features.insert(features.end(), {std::string(finalized.name), 0, 0, 0});
    found->finalized = finalized.max_version_level;
  }
  std::ranges::sort(features, {}, &Feature::name);
  return features;
}

}  // namespace

Result<BrokerConnection> BrokerConnection::open(const Address& address, Deadline deadline, bool trace,
                                                Deadline last) {
  TRIBUTARY_ASSIGN(BrokerConnection connection, open_any(address, deadline, trace, last));
  if (connection.serves(wire::ApiKey::kMetadata)) return connection;
  return fail(Errc::kIo, fmt::format("{} is a controller listener; give the address of a client listener",
                                     connection.address().to_string()));
}

Result<BrokerConnection> BrokerConnection::open_any(const Address& address, Deadline deadline, bool trace,
                                                    Deadline last) {
  TRIBUTARY_ASSIGN(Socket socket, Socket::connect(address, deadline));
  BrokerConnection connection(std::move(socket), trace, last);
  TRIBUTARY_TRY(connection.handshake(deadline));
  return connection;
}

// A broker that does not know the version answers in version 0, with the versions that it knows (KIP-511).
Status BrokerConnection::handshake(Deadline deadline) {
  wire::ApiVersionsRequest request;
  request.client_software_name = kClientId;
  request.client_software_version = TRIBUTARY_VERSION;
  int16_t version = wire::ApiVersionsRequest::kMaxVersion;
  wire::Writer body;
  request.encode(body, version);
  TRIBUTARY_ASSIGN(std::vector<uint8_t> bytes, exchange(wire::ApiKey::kApiVersions, version, body, deadline));
  wire::Reader peek(bytes);
  peek.read_int32();
  if (peek.read_int16() == static_cast<int16_t>(wire::ErrorCode::kUnsupportedVersion)) {
    version = 0;
    wire::Writer empty;
    TRIBUTARY_ASSIGN(bytes, exchange(wire::ApiKey::kApiVersions, version, empty, deadline));
  }
  wire::Reader in(bytes);
  wire::ApiVersionsResponse response;
  if (!decode_header(in, wire::ApiKey::kApiVersions, version) || !response.decode(in, version))
    return not_kafka();
  if (response.error_code != wire::ErrorCode::kNone) {
    return fail(Errc::kUnsupported, fmt::format("{} refused ApiVersions: {}", address().to_string(),
                                                wire::error_name(response.error_code)));
  }
  for (const auto& api : response.api_keys) served_[api.api_key] = {api.min_version, api.max_version};
  features_ = features_of(response);
  return {};
}

Result<int16_t> BrokerConnection::negotiate(wire::ApiKey key, VersionRange ours) const {
  const auto found = served_.find(static_cast<int16_t>(key));
  if (found == served_.end()) {
    return fail(Errc::kUnsupported, fmt::format("the broker at {} does not serve {}", address().to_string(),
                                                wire::api_name(key)));
  }
  const VersionRange theirs = found->second;
  const int16_t version = std::min(ours.max, theirs.max);
  if (version < ours.min || version < theirs.min) {
    return fail(
        Errc::kUnsupported,
        fmt::format("the broker at {} serves {} in versions {} to {}, but this program needs {} to {}",
                    address().to_string(), wire::api_name(key), theirs.min, theirs.max, ours.min, ours.max));
  }
  return version;
}

Result<std::vector<uint8_t>> BrokerConnection::exchange(wire::ApiKey key, int16_t version, wire::Writer& body,
                                                        Deadline deadline) {
  if (trace_) fmt::print(stderr, "{}: {} v{}\n", address().to_string(), wire::api_name(key), version);
  const auto frame = wire::frame_request(key, version, ++correlation_, kClientId,
                                         [&](wire::Writer& out) { out.write_raw(body.to_vector()); });
  TRIBUTARY_TRY(socket_.send(frame, deadline));
  auto answer = receive_frame(key, deadline);
  if (!answer && changes_something(key))
    answer.error().message += fmt::format(
        "; {} was sent, so it may still take effect: check before trying again", wire::api_name(key));
  return answer;
}

Result<std::vector<uint8_t>> BrokerConnection::receive_frame(wire::ApiKey key, Deadline deadline) {
  std::array<uint8_t, 4> prefix{};
  auto received = socket_.receive(prefix, deadline);
  // If the first request gets no answer, the port may not belong to a broker. Later the broker is just slow.
  if (!received && received.error().code == Errc::kIo && served_.empty())
    return not_kafka("no answer in time");
  TRIBUTARY_TRY(received);
  if (*received == 0 && !served_.empty()) return closed(key);
  const auto size = load_be<int32_t>(prefix.data());
  if (*received < prefix.size() || size < 4 || size > kLargestAnswer) return not_kafka();
  std::vector<uint8_t> bytes(static_cast<size_t>(size));
  TRIBUTARY_ASSIGN(const size_t body, socket_.receive(bytes, deadline));
  if (body < bytes.size()) return closed(key);
  return bytes;
}

bool BrokerConnection::decode_header(wire::Reader& in, wire::ApiKey key, int16_t version) const {
  wire::ResponseHeader header;
  return header.decode(in, wire::response_header_version(static_cast<int16_t>(key), version)) &&
         header.correlation_id == correlation_;
}

tl::unexpected<Error> BrokerConnection::too_long(size_t bytes) {
  return fail(Errc::kInvalidArgument,
              fmt::format("a name or value has {} bytes, but Kafka's protocol allows {}", bytes, INT16_MAX));
}

tl::unexpected<Error> BrokerConnection::undecodable(wire::ApiKey key, int16_t version) const {
  return fail(Errc::kCorruption, fmt::format("{}: the answer to {} v{} is malformed", address().to_string(),
                                             wire::api_name(key), version));
}

tl::unexpected<Error> BrokerConnection::not_kafka(std::string_view otherwise) const {
  return fail(Errc::kIo, fmt::format("{}: {}", address().to_string(),
                                     identify_port(address(), last_).value_or(std::string(otherwise))));
}

tl::unexpected<Error> BrokerConnection::closed(wire::ApiKey key) const {
  return fail(Errc::kIo,
              fmt::format("{}: the broker closed the connection on {}; it may be shutting down, or its "
                          "listener needs SASL",
                          address().to_string(), wire::api_name(key)));
}

}  // namespace tributary::cli
