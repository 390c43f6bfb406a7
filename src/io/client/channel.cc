#include "tributary/client/channel.h"

#include "tributary/base/assert.h"

namespace tributary::client {
namespace {

using transport::Wait;

constexpr size_t kLengthSize = 4;
constexpr size_t kFirstRead = 64 << 10;
constexpr size_t kMostKept = 1 << 20;  // a larger buffer is freed after a small response
constexpr size_t kLargestHandshakeAnswer = 1 << 20;
constexpr int64_t kLongestSessionMs = int64_t{1} << 50;
constexpr int64_t kRenewalPercent = 85;
constexpr int64_t kRenewalPauseMs = 1100;  // servers refuse more than one login a second

std::unique_ptr<transport::Transport> transport_of(Descriptor socket, const std::string& host,
                                                   const Security& security) {
  return security.tls ? security.tls->connect(std::move(socket), host)
                      : transport::plaintext(std::move(socket));
}

}  // namespace

Channel::Channel(Descriptor socket, const std::string& host, const ChannelOptions& options)
    : transport_(transport_of(std::move(socket), host, options.security)),
      handshake_(options.client_id, options.security.sasl, host, options.may_block),
      max_answer_bytes_(options.max_answer_bytes),
      needs_handshake_(options.asks_versions || options.security.sasl),
      logs_in_(options.security.sasl != nullptr) {}

void Channel::send(Frame request) {
  TRIBUTARY_ASSERT(!waiting_ && exchange_ != Exchange::kRequest, "a request is still in progress");
  waiting_ = std::move(request);
}

Result<Wait> Channel::advance(int64_t now_ms) {
  if (!is_secured_) {
    TRIBUTARY_ASSIGN(const Wait wait, shake_hands());
    if (wait != Wait::kNothing) return wait;
  }
  while (exchange_ != Exchange::kNone || waiting_) {
    if (exchange_ == Exchange::kNone) TRIBUTARY_TRY(begin_request(now_ms));
    TRIBUTARY_ASSIGN(const Wait wait, transfer().map_error([this](Error error) {
      // With TLS 1.3, a client hears only after its handshake that its certificate was refused.
      if (!was_served_ && error.code == Errc::kInvalidArgument) error.code = Errc::kDenied;
      was_closed_ = was_closed_ || error.code == Errc::kIo;  // the socket fails after a reset
      return error;
    }));
    if (wait != Wait::kNothing) return wait;
    if (std::exchange(exchange_, Exchange::kNone) == Exchange::kRequest) {
      was_served_ = true;
    } else {
      TRIBUTARY_TRY(continue_handshake(now_ms));
    }
  }
  return Wait::kNothing;
}

Result<Wait> Channel::shake_hands() {
  auto wait = transport_->handshake();
  if (!wait) {
    const bool is_lost = wait.error().code == Errc::kCancelled || wait.error().code == Errc::kIo;
    return fail(is_lost ? Errc::kIo : Errc::kDenied, wait.error().message);
  }
  is_secured_ = *wait == Wait::kNothing;
  if (is_secured_ && needs_handshake_) begin(Exchange::kHandshake, handshake_.begin());
  return wait;
}

// If no new login can begin, the old session serves as long as it lasts.
Status Channel::begin_request(int64_t now_ms) {
  if (now_ms >= renew_at_ms_) {
    auto login = handshake_.renew();
    if (login) return begin(Exchange::kHandshake, std::move(*login)), Status{};
    if (now_ms >= session_ends_ms_) return tl::unexpected(std::move(login.error()));
  }
  begin(Exchange::kRequest, *std::exchange(waiting_, std::nullopt));
  return {};
}

Status Channel::continue_handshake(int64_t now_ms) {
  TRIBUTARY_ASSIGN(auto next, handshake_.take(answer()));
  if (next) return begin(Exchange::kHandshake, std::move(*next)), Status{};
  const int64_t lifetime = std::min(handshake_.session_lifetime_ms(), kLongestSessionMs);
  session_ends_ms_ = lifetime == 0 ? INT64_MAX : now_ms + lifetime;
  renew_at_ms_ =
      lifetime == 0 ? INT64_MAX : now_ms + std::max(lifetime * kRenewalPercent / 100, kRenewalPauseMs);
  return {};
}

void Channel::begin(Exchange exchange, Frame request) {
  if (capacity_ > kMostKept && received_ < capacity_ / 8) {
    incoming_.reset();
    capacity_ = 0;
  }
  exchange_ = exchange;
  outgoing_ = std::move(request);
  sent_ = received_ = 0;
}

// A response cannot be there the moment that its request has left, so no read is wasted on it.
Result<Wait> Channel::transfer() {
  if (sent_ == outgoing_.size()) return receive();
  while (sent_ < outgoing_.size()) {
    iovec piece{outgoing_.data() + sent_, outgoing_.size() - sent_};
    TRIBUTARY_ASSIGN(const size_t sent, transport_->send({&piece, 1}, false));
    if (sent == 0) return Wait::kWritable;
    if (sent_ > 0) progress_ += sent;  // the kernel takes the first bytes even if the peer is gone
    sent_ += sent;
  }
  return transport_->has_input() ? receive() : Wait::kReadable;
}

Result<Wait> Channel::receive() {
  for (bool has_more = true;; has_more = transport_->has_input()) {
    TRIBUTARY_ASSIGN(const size_t expected, expected_bytes());
    if (received_ == expected) return Wait::kNothing;
    if (!has_more) return Wait::kReadable;
    make_room(expected);
    iovec piece{incoming_.get() + received_, capacity_ - received_};
    TRIBUTARY_ASSIGN(const auto got, transport_->receive({&piece, 1}));
    if (!got) return tl::unexpected(closed());
    received_ += *got;
    progress_ += *got;
  }
}

// Returns the size of the whole response, or a guess while its length has not arrived.
Result<size_t> Channel::expected_bytes() const {
  if (received_ < kLengthSize) return kFirstRead;
  const auto size = load_be<uint32_t>(incoming_.get());
  const size_t largest = exchange_ == Exchange::kHandshake ? kLargestHandshakeAnswer : max_answer_bytes_;
  if (!was_served_ && incoming_[0] == 0x15 && incoming_[1] == 0x03)
    return fail(Errc::kCorruption, "its listener needs TLS; set security.protocol to SSL or SASL_SSL");
  if (size > largest || received_ > kLengthSize + size)
    return fail(Errc::kCorruption, "the peer sent a malformed response");
  return kLengthSize + size;
}

// If the peer never sends the bytes that it has announced, the memory for them is never touched.
void Channel::make_room(size_t bytes) {
  if (bytes <= capacity_) return;
  auto larger = std::make_unique_for_overwrite<uint8_t[]>(bytes);
  if (received_ > 0) std::memcpy(larger.get(), incoming_.get(), received_);
  incoming_ = std::move(larger);
  capacity_ = bytes;
}

ByteView Channel::answer() const {
  return ByteView(incoming_.get(), received_).subspan(std::min(received_, kLengthSize));
}

Status Channel::check_idle() {
  uint8_t byte = 0;
  iovec piece{&byte, 1};
  TRIBUTARY_ASSIGN(const auto got, transport_->receive({&piece, 1}));
  if (!got) return tl::unexpected(closed());
  if (*got > 0) return fail(Errc::kCorruption, "the peer sent a response without a request");
  return {};
}

// Servers say nothing to a client that has not logged in.
Error Channel::closed() {
  was_closed_ = true;
  if (exchange_ == Exchange::kHandshake && handshake_.is_logging_in())
    return {Errc::kIo, "the peer closed the connection during authentication; its log may say why"};
  const bool may_need_login = exchange_ == Exchange::kRequest && !was_served_ && !logs_in_;
  return {Errc::kIo, may_need_login
                         ? "the peer closed the connection; it may be stopping, or require authentication"
                         : "the peer closed the connection"};
}

}  // namespace tributary::client
