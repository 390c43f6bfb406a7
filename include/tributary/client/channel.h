// A client's end of one connection: TLS, the handshake, logins before a session ends, and one request at a
// time. It never waits. Its owner does that, by epoll, Asio or poll. After an error it is of no further use.
// One thread.
#pragma once
#include <memory>
#include <optional>
#include <string>

#include "tributary/client/handshake.h"
#include "tributary/client/security.h"

namespace tributary::client {

struct ChannelOptions {
  std::string client_id;
  Security security;
  size_t max_answer_bytes = 256 << 20;  // a peer that announces more does not speak Kafka
  bool asks_versions = true;            // if not, ApiVersions is sent only for a login
  bool may_block = false;               // see sasl::Client::begin()
};

class Channel {
 public:
  // `socket` is connected to `host`, and does not block.
  Channel(Descriptor socket, const std::string& host, const ChannelOptions& options);

  int descriptor() const { return transport_->descriptor(); }
  // `request` has its length prefix. The last one must have been answered.
  void send(Frame request);
  // Does what can be done now. Returns kNothing when the handshake is over and the request, if there is one,
  // has been answered. The error is kDenied if certificates or the login were refused, and kCorruption if the
  // peer does not speak Kafka's protocol.
  Result<transport::Wait> advance(int64_t now_ms);
  // To be called if the socket becomes readable between requests. Fails if the connection has ended.
  Status check_idle();

  ByteView answer() const;  // without its length; valid until the next call of advance()
  const Greeting& greeting() const { return handshake_.greeting(); }
  bool is_receiving() const { return exchange_ == Exchange::kRequest && received_ > 0; }
  // Grows while the bytes of a request or response travel. Owners time out only if it does not.
  uint64_t progress() const { return progress_; }
  bool was_closed() const { return was_closed_; }  // by the peer
  // After an error: whether it occurred while the peer was checking the SASL credentials.
  bool is_authenticating() const {
    return exchange_ != Exchange::kRequest && !was_served_ && handshake_.has_sent_credentials();
  }

 private:
  enum class Exchange : uint8_t { kNone, kHandshake, kRequest };

  Result<transport::Wait> shake_hands();
  Status begin_request(int64_t now_ms);
  Status continue_handshake(int64_t now_ms);
  void begin(Exchange exchange, Frame request);
  Result<transport::Wait> transfer();
  Result<transport::Wait> receive();
  Result<size_t> expected_bytes() const;
  void make_room(size_t bytes);
  Error closed();

  const std::unique_ptr<transport::Transport> transport_;
  Handshake handshake_;
  const size_t max_answer_bytes_;
  const bool needs_handshake_;
  const bool logs_in_;
  bool is_secured_ = false;  // the transport's handshake is over
  bool was_served_ = false;
  bool was_closed_ = false;
  int64_t renew_at_ms_ = INT64_MAX, session_ends_ms_ = INT64_MAX;
  std::optional<Frame> waiting_;
  Exchange exchange_ = Exchange::kNone;
  Frame outgoing_;
  size_t sent_ = 0;
  std::unique_ptr<uint8_t[]> incoming_;  // kept as long as responses fill it
  size_t capacity_ = 0;
  size_t received_ = 0;
  uint64_t progress_ = 0;
};

}  // namespace tributary::client
