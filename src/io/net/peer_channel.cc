#include "tributary/net/peer_channel.h"

#include <fmt/format.h>

#include <boost/asio/connect.hpp>
#include <boost/asio/post.hpp>

#include "tributary/base/bytes.h"
#include "tributary/net/buffer.h"
#include "tributary/wire/api_versions_table.h"
#include "tributary/wire/messages/header.h"
#include "tributary/wire/request_frame.h"

namespace tributary::net {
namespace {

namespace asio = boost::asio;
using boost::system::error_code;

int64_t steady_ms() {
  const auto now = std::chrono::steady_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
}

}  // namespace

std::shared_ptr<PeerChannel> Peers::channel(std::string client_id,
                                            std::optional<PeerChannel::LocalPeer> local) const {
  return std::make_shared<PeerChannel>(context, client::ChannelOptions{std::move(client_id), security},
                                       std::move(local));
}

PeerChannel::PeerChannel(asio::io_context& context, client::ChannelOptions options,
                         std::optional<LocalPeer> local)
    : resolver_(context),
      socket_(context),
      deadline_(context),
      delays_(delays_of(context)),
      options_(std::move(options)),
      local_(std::move(local)) {}

PeerChannel::~PeerChannel() {
  error_code ignored;
  if (channel_) socket_.release(ignored);
}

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
  was_denied_ = failed_authentication_ = false;
  const Call& call = calls_.front();
  set_deadline();
  if (connected_to_ == call.to) return send();
  disconnect();
  if (!is_local()) return connect();
  const auto handshake = std::make_shared<client::Handshake>(options_.client_id, nullptr, "", false);
  greet_locally(handshake, handshake->begin());
}

// If this node was stalled itself, the response may be waiting to be read.
void PeerChannel::set_deadline() {
  deadline_.after(std::chrono::milliseconds(calls_.front().timeout_ms), [self = shared_from_this()] {
    self->deadline_.after(std::chrono::milliseconds(self->delays_.allowance_ms()),
                          [self] { self->fail_call("no response in time"); });
  });
}

void PeerChannel::connect() {
  const Endpoint& to = calls_.front().to;
  if (options_.security.check_address) {
    if (const Status allowed = options_.security.check_address(to); !allowed)
      return fail_call(allowed.error().message);
  }
  resolver_.async_resolve(
      to.host, std::to_string(to.port),
      [self = shared_from_this(), generation = generation_](const error_code& error, const auto& addresses) {
        if (generation != self->generation_) return;
        if (error) return self->fail_call(error.message());
        asio::async_connect(self->socket_, addresses,
                            self->guarded("connect", [self] { self->take_connection(); }));
      });
}

void PeerChannel::take_connection() {
  error_code ignored;  // a broken socket fails at its first use
  socket_.set_option(asio::ip::tcp::no_delay(true), ignored);
  socket_.native_non_blocking(true, ignored);
  channel_ = std::make_shared<client::Channel>(Descriptor(socket_.native_handle()), calls_.front().to.host,
                                               options_);
  advance([this](ByteView) { take_greeting(channel_->greeting()); });
}

void PeerChannel::greet_locally(const std::shared_ptr<client::Handshake>& handshake, client::Frame frame) {
  exchange_locally(std::move(frame), [this, handshake](ByteView answer) {
    auto next = handshake->take(answer);
    if (!next) return fail_call(next.error().message);
    *next ? greet_locally(handshake, std::move(**next)) : take_greeting(handshake->greeting());
  });
}

void PeerChannel::take_greeting(const client::Greeting& greeting) {
  served_ = greeting.apis;
  connected_to_ = calls_.front().to;
  const uint64_t generation = generation_;
  if (on_greeting_) on_greeting_(served_);
  if (generation == generation_) send();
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
  client::Frame frame = wire::frame_request(call.key, version, ++correlation_, options_.client_id,
                                            [&](wire::Writer& out) { call.encode(out, version); });
  Next take = [this, version](ByteView answer) {
    auto in = open_answer(answer, version);
    if (!in) return fail_call("the response belongs to another request");
    round_trip_ = Delays::Clock::now() - sent_;
    finish(&*in, version);
  };
  sent_ = Delays::Clock::now();
  if (is_local()) return exchange_locally(std::move(frame), std::move(take));
  channel_->send(std::move(frame));
  advance(std::move(take));
}

void PeerChannel::advance(Next then) {
  const auto channel = channel_;  // it has the response, and `then` may close it
  const uint64_t before = channel->progress();
  const auto wait = channel->advance(steady_ms());
  if (!wait) {
    was_refused_ = false;
    was_denied_ = wait.error().code == Errc::kDenied;
    failed_authentication_ = channel->is_authenticating();
    return fail_call(wait.error().message);
  }
  // To give up a slow login would only make the peer compute it again.
  if (!connected_to_ || (*wait != transport::Wait::kNothing && channel->progress() != before)) set_deadline();
  if (*wait == transport::Wait::kNothing) return then(channel->answer());
  socket_.async_wait(
      *wait == transport::Wait::kReadable ? asio::socket_base::wait_read : asio::socket_base::wait_write,
      guarded("wait", [this, then = std::move(then)]() mutable { advance(std::move(then)); }));
}

// Posts the request and the response, so that neither side is called from within the other.
void PeerChannel::exchange_locally(client::Frame frame, Next then) {
  const auto request = std::make_shared<const client::Frame>(std::move(frame));
  const auto respond = [self = shared_from_this(), generation = generation_, request,
                        then = std::move(then)](ByteView answer) {
    asio::post(self->socket_.get_executor(),
               [self, generation, then, bytes = std::vector(answer.begin(), answer.end())] {
                 if (generation == self->generation_) then(bytes);
               });
  };
  asio::post(socket_.get_executor(), [this, generation = generation_, request, respond] {
    if (generation == generation_) local_->serve(ByteView(*request).subspan(kFrameLengthSize), respond);
  });
}

std::optional<wire::Reader> PeerChannel::open_answer(ByteView answer, int16_t version) const {
  wire::Reader in(answer);
  wire::ResponseHeader header;
  if (!header.decode(in, wire::response_header_version(static_cast<int16_t>(calls_.front().key), version)))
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
  if (channel_) socket_.release(ignored);
  channel_.reset();
  socket_.close(ignored);
}

void PeerChannel::close() {
  closed_ = true;
  if (busy_) fail_call("this node is stopping");
}

}  // namespace tributary::net
