#include "tributary/net/peer_channel.h"

#include <fmt/format.h>

#include <boost/asio/connect.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>

#include "tributary/base/bytes.h"
#include "tributary/net/buffer.h"
#include "tributary/wire/api_versions_table.h"
#include "tributary/wire/messages/api_versions.h"
#include "tributary/wire/messages/header.h"
#include "tributary/wire/request_frame.h"

namespace tributary::net {
namespace {

namespace asio = boost::asio;
using boost::system::error_code;

// Far more than any response between nodes has. A peer that announces more does not speak Kafka.
constexpr int32_t kLargestAnswer = 256 << 20;

}  // namespace

template <typename Then>
auto PeerChannel::guarded(std::string_view what, Then then) {
  return [self = shared_from_this(), generation = generation_, what, then = std::move(then)](
             const error_code& error, auto&&...) mutable {
    if (generation != self->generation_) return;
    self->was_refused_ = error == asio::error::connection_refused;
    if (error) return self->fail_call(fmt::format("{}: {}", what, error.message()));
    then();
  };
}

void PeerChannel::enqueue(Call call) {
  calls_.push_back(std::move(call));
  asio::post(socket_.get_executor(), [self = shared_from_this()] { self->begin(); });
}

void PeerChannel::begin() {
  if (busy_ || calls_.empty()) return;
  if (closed_) return fail_call("this node is stopping");
  busy_ = true;
  const Call& call = calls_.front();
  deadline_.expires_after(std::chrono::milliseconds(call.timeout_ms));
  deadline_.async_wait([self = shared_from_this(), number = ++call_number_](const error_code& error) {
    if (!error && self->busy_ && number == self->call_number_) self->fail_call("no response in time");
  });
  if (connected_to_ == call.to) return send();
  disconnect();
  is_local() ? greet(wire::ApiVersionsRequest::kMaxVersion) : connect();
}

void PeerChannel::connect() {
  const Endpoint& to = calls_.front().to;
  resolver_.async_resolve(
      to.host, std::to_string(to.port),
      [self = shared_from_this(), generation = generation_](const error_code& error, const auto& addresses) {
        if (generation != self->generation_) return;
        if (error) return self->fail_call(error.message());
        asio::async_connect(self->socket_, addresses, self->guarded("connect", [self] {
          self->socket_.set_option(asio::ip::tcp::no_delay(true));
          self->greet(wire::ApiVersionsRequest::kMaxVersion);
        }));
      });
}

// A node that does not support the version answers in version 0, with an error and its versions (KIP-511).
void PeerChannel::greet(int16_t version) {
  wire::ApiVersionsRequest request;
  request.client_software_name = "tributary";
  request.client_software_version = TRIBUTARY_VERSION;
  exchange(frame_of(wire::ApiKey::kApiVersions, version,
                    [&](wire::Writer& out, int16_t v) { request.encode(out, v); }),
           [this, version] { take_greeting(version); });
}

void PeerChannel::take_greeting(int16_t version) {
  auto in = open_answer(wire::ApiKey::kApiVersions, version);
  if (!in) return fail_call("it does not speak the Kafka protocol");
  wire::Reader peek = *in;
  if (version != 0 && peek.read_int16() == static_cast<int16_t>(wire::ErrorCode::kUnsupportedVersion))
    return greet(0);
  wire::ApiVersionsResponse response;
  if (!response.decode(*in, version) || response.error_code != wire::ErrorCode::kNone)
    return fail_call("it answered ApiVersions with an error");
  served_.clear();
  for (const auto& api : response.api_keys) served_[api.api_key] = {api.min_version, api.max_version};
  connected_to_ = calls_.front().to;
  if (on_greeting_) on_greeting_(served_);
  send();
}

void PeerChannel::send() {
  const Call& call = calls_.front();
  const auto served = served_.find(static_cast<int16_t>(call.key));
  if (served == served_.end())
    return fail_call(fmt::format("it does not serve {}: it has not joined a cluster yet, or has another role",
                                 wire::api_name(call.key)));
  const int16_t version = std::min(call.max_version, served->second.max);
  if (version < std::max(call.min_version, served->second.min))
    return fail_call(
        fmt::format("it does not support the version of {} that this node needs", wire::api_name(call.key)));
  exchange(frame_of(call.key, version, call.encode), [this, version] {
    auto in = open_answer(calls_.front().key, version);
    if (!in) return fail_call("the response belongs to another request");
    finish(&*in, version);
  });
}

std::vector<uint8_t> PeerChannel::frame_of(wire::ApiKey key, int16_t version,
                                           const std::function<void(wire::Writer&, int16_t)>& encode) {
  return wire::frame_request(key, version, ++correlation_, client_id_,
                             [&](wire::Writer& out) { encode(out, version); });
}

void PeerChannel::exchange(std::vector<uint8_t> frame, Next then) {
  if (is_local()) return exchange_locally(std::move(frame), std::move(then));
  outgoing_ = std::move(frame);
  asio::async_write(socket_, asio::buffer(outgoing_),
                    guarded("send", [this, then = std::move(then)] { read_answer(then); }));
}

// Posts the request and the response, so that neither side is called from within the other.
void PeerChannel::exchange_locally(std::vector<uint8_t> frame, Next then) {
  const auto request = std::make_shared<const std::vector<uint8_t>>(std::move(frame));
  const auto respond = [self = shared_from_this(), generation = generation_, request,
                        then = std::move(then)](ByteView answer) {
    asio::post(self->socket_.get_executor(),
               [self, generation, then, bytes = std::vector(answer.begin(), answer.end())]() mutable {
                 if (generation != self->generation_) return;
                 self->incoming_ = std::move(bytes);
                 then();
               });
  };
  asio::post(socket_.get_executor(), [this, generation = generation_, request, respond] {
    if (generation == generation_) local_->serve(ByteView(*request).subspan(kFrameLengthSize), respond);
  });
}

void PeerChannel::read_answer(Next then) {
  incoming_.resize(kFrameLengthSize);
  asio::async_read(socket_, asio::buffer(incoming_), guarded("receive", [this, then = std::move(then)] {
                     const auto size = load_be<int32_t>(incoming_.data());
                     if (size < 0 || size > kLargestAnswer)
                       return fail_call("it does not speak the Kafka protocol");
                     incoming_.resize(static_cast<size_t>(size));
                     asio::async_read(socket_, asio::buffer(incoming_), guarded("receive", then));
                   }));
}

std::optional<wire::Reader> PeerChannel::open_answer(wire::ApiKey key, int16_t version) {
  wire::Reader in(incoming_);
  wire::ResponseHeader header;
  if (!header.decode(in, wire::response_header_version(static_cast<int16_t>(key), version)))
    return std::nullopt;
  if (header.correlation_id != correlation_) return std::nullopt;
  return in;
}

void PeerChannel::finish(wire::Reader* answer, int16_t version) {
  busy_ = false;
  deadline_.cancel();
  const Call call = std::move(calls_.front());
  calls_.pop_front();
  if (!call.done(answer, version)) {
    fault_ = fmt::format("the response to {} is malformed", wire::api_name(call.key));
    disconnect();
  }
  begin();
}

void PeerChannel::fail_call(std::string why) {
  const Endpoint& to = calls_.front().to;
  fault_ = fmt::format("{}: {}", join_address(to.host, to.port), why);
  disconnect();
  finish(nullptr, 0);
}

void PeerChannel::disconnect() {
  ++generation_;
  connected_to_.reset();
  resolver_.cancel();
  error_code ignored;
  socket_.close(ignored);
}

void PeerChannel::close() {
  closed_ = true;
  if (busy_) fail_call("this node is stopping");
}

}  // namespace tributary::net
