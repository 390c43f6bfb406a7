#include "tributary/client/broker_connection.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

#include "port_probe.h"
#include "tributary/wire/api_versions_table.h"
#include "tributary/wire/messages/header.h"
#include "tributary/wire/request_frame.h"

namespace tributary::client {
namespace {

constexpr std::string_view kClientId = "tributary-cli";
constexpr std::chrono::seconds kLongestPauseInResponse{
    5};  // a response that is arriving outlasts its deadline

// fmt::print() would throw if standard error cannot be written.
void trace_request(const Address& address, std::string_view request) {
  std::fputs(fmt::format("{}: {}\n", address.to_string(), request).c_str(), stderr);
}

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
    case wire::ApiKey::kAlterShareGroupOffsets:
    case wire::ApiKey::kDeleteShareGroupOffsets:
    case wire::ApiKey::kCreateAcls:
    case wire::ApiKey::kDeleteAcls:
    case wire::ApiKey::kAlterClientQuotas:
    case wire::ApiKey::kAlterUserScramCredentials:
      return true;
    default:
      return false;
  }
}

}  // namespace

BrokerConnection::BrokerConnection(Descriptor socket, Address address, const ConnectionOptions& options)
    : address_(std::move(address)),
      channel_(std::make_unique<client::Channel>(
          std::move(socket), address_.host,
          client::ChannelOptions{
              .client_id = std::string(kClientId), .security = options.security, .may_block = true})),
      trace_(options.trace) {}

Result<BrokerConnection> BrokerConnection::open(const Address& address, Deadline deadline,
                                                const ConnectionOptions& options) {
  TRIBUTARY_ASSIGN(BrokerConnection connection, open_any(address, deadline, options));
  if (connection.serves(wire::ApiKey::kMetadata)) return connection;
  return fail(Errc::kIo, fmt::format("{} is a controller listener; give the address of a client listener",
                                     connection.address().to_string()));
}

Result<BrokerConnection> BrokerConnection::open_any(const Address& address, Deadline deadline,
                                                    const ConnectionOptions& options) {
  if (options.security.check_address)
    TRIBUTARY_TRY(options.security.check_address({"", address.host, address.port}));
  TRIBUTARY_ASSIGN(Descriptor socket, connect_to(address, deadline));
  BrokerConnection connection(std::move(socket), address, options);
  if (options.trace) trace_request(address, "ApiVersions");
  if (Status greeted = connection.advance(deadline); !greeted)
    return tl::unexpected(connection.explain_failed_greeting(std::move(greeted.error()), options));
  return connection;
}

Status BrokerConnection::advance(Deadline deadline) {
  for (;;) {
    const auto now = std::chrono::steady_clock::now();
    const uint64_t before = channel_->progress();
    const auto wait = channel_->advance(
        std::chrono::duration_cast<std::chrono::milliseconds>(now.time_since_epoch()).count());
    if (channel_->is_receiving() && channel_->progress() != before)
      deadline = std::max(deadline, now + kLongestPauseInResponse);
    if (!wait)
      return fail(wait.error().code, fmt::format("{}: {}", address_.to_string(), wait.error().message));
    if (*wait == transport::Wait::kNothing) return {};
    TRIBUTARY_TRY(wait_for_socket(channel_->descriptor(), *wait, address_, deadline));
  }
}

// If ApiVersions gets no proper answer in plaintext, the port may not belong to a broker.
Error BrokerConnection::explain_failed_greeting(Error error, const ConnectionOptions& options) const {
  if (error.code != Errc::kIo && error.code != Errc::kCorruption) return error;
  if (options.security.tls || !channel_->greeting().apis.empty())
    return {Errc::kIo, std::move(error.message)};
  auto kind = identify_port(address_, options.last);
  const bool is_silent = error.code == Errc::kIo && !channel_->was_closed();
  if (!kind && is_silent) return error;
  return {Errc::kIo, fmt::format("{}: {}", address_.to_string(),
                                 kind.value_or("this port does not speak the Kafka protocol"))};
}

Result<int16_t> BrokerConnection::negotiate(wire::ApiKey key, VersionRange ours) const {
  const client::Served& served = channel_->greeting().apis;
  const auto found = served.find(static_cast<int16_t>(key));
  if (found == served.end()) {
    return fail(Errc::kUnsupported, fmt::format("the broker at {} does not support {}", address().to_string(),
                                                wire::api_name(key)));
  }
  const VersionRange theirs = found->second;
  const int16_t version = std::min(ours.max, theirs.max);
  if (version < ours.min || version < theirs.min) {
    return fail(
        Errc::kUnsupported,
        fmt::format("the broker at {} supports {} in versions {} to {}, but this program needs {} to {}",
                    address().to_string(), wire::api_name(key), theirs.min, theirs.max, ours.min, ours.max));
  }
  return version;
}

Result<ByteView> BrokerConnection::exchange(wire::ApiKey key, int16_t version, wire::Writer& body,
                                            Deadline deadline) {
  if (is_broken_)
    return fail(Errc::kIo,
                fmt::format("{}: an earlier request on this connection has failed", address_.to_string()));
  if (trace_) trace_request(address(), fmt::format("{} v{}", wire::api_name(key), version));
  channel_->send(wire::frame_request(key, version, ++correlation_, kClientId,
                                     [&](wire::Writer& out) { out.write_raw(body.to_vector()); }));
  Status answered = advance(deadline);
  if (answered) return channel_->answer();
  is_broken_ = true;
  Error error = std::move(answered.error());
  if (error.code == Errc::kCorruption) error.code = Errc::kIo;  // the connection is of no further use
  if (channel_->was_closed())
    error.message = fmt::format(
        "{}: the broker closed the connection on {}; it may be shutting down or unable to reach the "
        "controllers, or its listener needs SASL (use --user)",
        address_.to_string(), wire::api_name(key));
  if (changes_something(key))
    error.message += fmt::format("; {} was sent, so it may still take effect: check before trying again",
                                 wire::api_name(key));
  return tl::unexpected(std::move(error));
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
  return fail(Errc::kCorruption, fmt::format("{}: the response to {} v{} is malformed", address().to_string(),
                                             wire::api_name(key), version));
}

}  // namespace tributary::client
