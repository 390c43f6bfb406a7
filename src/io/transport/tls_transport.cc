#include "certificate.h"
#include "client_hello.h"
#include "context.h"
#include "record_pipe.h"
#include "tls_errors.h"
#include "tributary/base/endpoint.h"
#include "tributary/security/principal.h"

namespace tributary::transport {
namespace {

constexpr size_t kRecordSize = RecordPipe::kRecordSize;
// One key of AES-GCM is safe for 2^24.5 records (RFC 8446, section 5.5).
constexpr size_t kRecordsPerKey = size_t{1} << 24;
// More can only be answers to a peer that asks for new keys again and again, and does not read.
constexpr size_t kMostUnsent = 2 * RecordPipe::kBatchSize;

// A position in the pieces of a call.
class PieceCursor {
 public:
  explicit PieceCursor(std::span<iovec> pieces) : pieces_(pieces) {
    for (const iovec& piece : pieces) left_ += piece.iov_len;
  }

  size_t left() const { return left_; }
  // The rest of the current piece. left() must not be 0.
  MutableBytes front() {
    while (offset_ >= pieces_.front().iov_len) {
      offset_ -= pieces_.front().iov_len;
      pieces_ = pieces_.subspan(1);
    }
    return {static_cast<uint8_t*>(pieces_.front().iov_base) + offset_, pieces_.front().iov_len - offset_};
  }
  void skip(size_t size) {
    offset_ += size;
    left_ -= size;
  }
  // Takes the bytes for the next record. Only if they lie in several pieces, they are copied to `spare`.
  ByteView take_record(std::array<uint8_t, kRecordSize>& spare) {
    const size_t size = std::min(left_, kRecordSize);
    if (const ByteView piece = front(); piece.size() >= size) {
      skip(size);
      return piece.first(size);
    }
    for (size_t filled = 0; filled < size;) {
      const ByteView piece = front();
      const size_t part = std::min(piece.size(), size - filled);
      std::memcpy(spare.data() + filled, piece.data(), part);
      filled += part;
      skip(part);
    }
    return {spare.data(), size};
  }

 private:
  std::span<iovec> pieces_;
  size_t offset_ = 0;
  size_t left_ = 0;
};

class TlsTransport final : public Transport {
 public:
  TlsTransport(std::shared_ptr<const Context> context, Descriptor socket, std::string host)
      : context_(std::move(context)), host_(std::move(host)), pipe_(std::move(socket)) {}

  ~TlsTransport() override {
    if (!established_ || (end_ && end_->code != Errc::kCancelled) || pipe_.unsent() != 0) return;
    SSL_shutdown(ssl_.get());
    ERR_clear_error();
    (void)pipe_.flush(false);
  }

  int descriptor() const override { return pipe_.descriptor(); }
  std::optional<std::string> client_name() const override { return client_name_; }
  bool can_send_files() const override { return false; }
  bool has_input() const override { return has_records() || (end_ && !end_reported_); }
  size_t missing_for(size_t wanted) const override {
    return has_input() ? 0 : wanted - std::min(wanted, undecrypted_);
  }

  Result<Wait> handshake() override {
    if (end_) return tl::unexpected(*end_);
    Result<Wait> wait = continue_handshake();
    pipe_.keep_input();
    if (wait) return wait;
    end_ = wait.error();
    established_ = false;
    (void)pipe_.flush(false);  // the alert
    pipe_.shut_down();
    ssl_.reset();
    return wait;
  }

  Result<std::optional<size_t>> receive(std::span<iovec> pieces) override {
    if (!established_) return not_established();
    PieceCursor room(pieces);
    const size_t wanted = room.left();
    decrypt(room);
    if (room.left() != 0 && !end_) {
      if (const Result<bool> filled = pipe_.fill(room.left()); !filled) end_ = filled.error();
      decrypt(room);
    }
    pipe_.keep_input();
    if (pipe_.unsent() != 0) send_answers();
    if (room.left() != wanted || !end_) return wanted - room.left();
    end_reported_ = true;
    if (end_->code == Errc::kCancelled) return std::nullopt;
    return tl::unexpected(*end_);
  }

  Result<size_t> send(std::span<iovec> pieces, bool more) override {
    if (!established_) return not_established();
    PieceCursor rest(pieces);
    size_t sent = 0;
    for (;;) {
      const size_t done = std::min(encrypted_, rest.left());
      const Result<bool> flushed = pipe_.flush(more || rest.left() > done);
      if (!flushed) return tl::unexpected(alert_or(flushed.error()));
      if (!*flushed) return sent;
      sent += done;
      encrypted_ -= done;
      rest.skip(done);
      if (rest.left() == 0) return sent;
      TRIBUTARY_TRY(encrypt_batch(rest));
    }
  }

 private:
  bool is_server() const { return context_->side == Side::kServer; }
  bool has_records() const { return established_ && !end_ && (!pipe_.input().empty() || has_decrypted_); }
  tl::unexpected<Error> not_established() const {
    return tl::unexpected(end_.value_or(Error{Errc::kInvalidArgument, "the TLS handshake is not complete"}));
  }

  static TlsTransport& owner_of(const SSL* ssl) {
    return *static_cast<TlsTransport*>(SSL_get_ex_data(ssl, 0));
  }

  static int note_refused_chain(int good, X509_STORE_CTX* check) {
    if (good == 1) return 1;
    TlsTransport& self =
        owner_of(static_cast<SSL*>(X509_STORE_CTX_get_ex_data(check, SSL_get_ex_data_X509_STORE_CTX_idx())));
    self.refused_chain_ = explain_refused_chain(*self.context_, check, self.host_);
    return 0;
  }

  static void note_alert(const SSL* ssl, int event, int alert) {
    if (event == SSL_CB_READ_ALERT) owner_of(ssl).alert_ = alert & 0xFF;
  }

  Status start_openssl() {
    ssl_.reset(SSL_new(context_->openssl.get()));
    BIO* bio = ssl_ ? pipe_.make_bio() : nullptr;
    if (bio == nullptr) return fail(Errc::kNoSpace, "TLS cannot start: " + openssl_error());
    SSL* ssl = ssl_.get();
    SSL_set_bio(ssl, bio, bio);
    SSL_set_ex_data(ssl, 0, this);
    SSL_set_verify(ssl, SSL_get_verify_mode(ssl), note_refused_chain);
    SSL_set_info_callback(ssl, note_alert);
    if (is_server()) {
      SSL_set_accept_state(ssl);
      return {};
    }
    SSL_set_connect_state(ssl);
    if (context_->checks_host && !demand_host(SSL_get0_param(ssl), host_))
      return fail(Errc::kInvalidArgument,
                  fmt::format("the host {} cannot appear in a certificate", shown(host_)));
    std::string name = host_.substr(0, host_.find_last_not_of('.') + 1);
    if (!name.empty() && !is_address(name))
      SSL_ctrl(ssl, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, name.data());
    return {};
  }

  Result<Wait> continue_handshake() {
    if (!ssl_ && !is_server()) {
      TRIBUTARY_TRY(start_openssl());
      TRIBUTARY_TRY(run_handshake());
    }
    for (bool has_read = false;; has_read = true) {
      const Result<bool> flushed = pipe_.flush(false);
      if (!flushed) return lost_in_handshake(alert_or(flushed.error()));
      if (!*flushed) return Wait::kWritable;
      if (established_) return Wait::kNothing;
      if (has_read) return Wait::kReadable;
      const Result<bool> filled = pipe_.fill(0);
      if (!filled) return lost_in_handshake(filled.error());
      if (!*filled) return Wait::kReadable;
      TRIBUTARY_TRY(take_handshake_input());
    }
  }

  Status take_handshake_input() {
    if (!ssl_) {
      TRIBUTARY_ASSIGN(const bool is_whole, has_whole_client_hello(pipe_.input()));
      if (!is_whole) return {};
      TRIBUTARY_TRY(start_openssl());
    }
    const char kind = pipe_.input().front();
    if (!std::exchange(has_heard_, true) && kind != SSL3_RT_HANDSHAKE && kind != SSL3_RT_ALERT)
      return fail(Errc::kInvalidArgument,
                  "the peer does not speak TLS; check the port and security.protocol");
    return run_handshake();
  }

  Status run_handshake() {
    ERR_clear_error();
    pipe_.was_starved();
    if (SSL_do_handshake(ssl_.get()) != 1) {
      if (pipe_.was_starved()) return {};
      return tl::unexpected(failure());
    }
    established_ = true;
    const X509* certificate = is_server() ? SSL_get0_peer_certificate(ssl_.get()) : nullptr;
    return certificate != nullptr ? name_client(subject_of(certificate)) : Status();
  }

  Status name_client(const std::string& subject) {
    std::optional<std::string> name = context_->rules.apply(subject);
    if (!name) {
      return fail(
          Errc::kInvalidArgument,
          fmt::format(
              "no rule in {} matches the client's certificate {}; add one, or DEFAULT as the last rule",
              context_->settings.name_of("ssl.principal.mapping.rules"), shown(subject)));
    }
    if (name->size() > security::kLongestUserName) {
      return fail(Errc::kTooLarge,
                  fmt::format("the client's certificate {} gives a user name of more than {} bytes",
                              shown(subject), security::kLongestUserName));
    }
    client_name_ = std::move(name);
    return {};
  }

  tl::unexpected<Error> lost_in_handshake(Error error) const {
    if (error.code == Errc::kInvalidArgument) return tl::unexpected(std::move(error));
    if (is_server() || has_heard_) return fail(Errc::kCancelled, std::move(error.message));
    return fail(Errc::kIo,
                "the peer does not speak TLS, or is not accepting connections: it closed the connection "
                "without responding to the handshake; check the port and security.protocol");
  }

  // Returns why a call of OpenSSL has failed.
  Error failure() {
    std::string why = explain_openssl_error(*context_);
    if (!refused_chain_.empty()) return {Errc::kInvalidArgument, refused_chain_};
    if (alert_ == SSL_AD_CLOSE_NOTIFY || alert_ == SSL_AD_USER_CANCELLED)
      return {Errc::kCancelled, "the peer has closed the connection"};
    return {Errc::kInvalidArgument, alert_ ? explain_alert(*context_, *alert_) : std::move(why)};
  }

  // A server that refuses our certificate says so and closes. We may notice the close first.
  Error alert_or(Error error) {
    if (is_server() || !ssl_ || has_received_) return error;
    if (!end_ && pipe_.fill(0)) {
      uint8_t byte = 0;
      pipe_.was_starved();
      if (SSL_peek(ssl_.get(), &byte, 1) <= 0 && !pipe_.was_starved()) end_ = failure();
      has_decrypted_ = SSL_pending(ssl_.get()) > 0;
      pipe_.keep_input();
    }
    return end_ && end_->code == Errc::kInvalidArgument ? *end_ : std::move(error);
  }

  void decrypt(PieceCursor& room) {
    while (room.left() != 0 && has_records()) {
      const MutableBytes piece = room.front();
      size_t size = 0;
      const size_t offered = pipe_.input().size();
      pipe_.was_starved();
      if (SSL_read_ex(ssl_.get(), piece.data(), piece.size(), &size) == 1) {
        room.skip(size);
        has_received_ = true;
      } else if (!pipe_.was_starved()) {
        end_ = failure();
      }
      undecrypted_ = size > 0 ? 0 : undecrypted_ + offered - pipe_.input().size();
      has_decrypted_ = size == piece.size() && SSL_pending(ssl_.get()) > 0;
    }
  }

  // Sends what OpenSSL has written while it was reading. If the socket is broken, the next call finds out.
  void send_answers() {
    (void)pipe_.flush(false);
    if (pipe_.unsent() > kMostUnsent && !end_)
      end_ = Error{Errc::kTooLarge, "the peer sends TLS messages, but does not read the responses"};
  }

  Status encrypt_batch(PieceCursor rest) {
    std::array<uint8_t, kRecordSize> spare;
    pipe_.begin_batch();
    SSL_clear_mode(ssl_.get(), SSL_MODE_RELEASE_BUFFERS);  // all records of the batch share one buffer
    while (rest.left() != 0 && encrypted_ < RecordPipe::kBatchSize) {
      if (++records_ % kRecordsPerKey == 0 && SSL_version(ssl_.get()) == TLS1_3_VERSION)
        SSL_key_update(ssl_.get(), SSL_KEY_UPDATE_NOT_REQUESTED);
      const ByteView record = rest.take_record(spare);
      if (rest.left() == 0 || encrypted_ + record.size() >= RecordPipe::kBatchSize)
        SSL_set_mode(ssl_.get(), SSL_MODE_RELEASE_BUFFERS);
      size_t size = 0;
      if (SSL_write_ex(ssl_.get(), record.data(), record.size(), &size) != 1) {
        (void)pipe_.flush(false);
        Error error = failure();
        if (!end_) end_ = std::move(error);
        return tl::unexpected(*end_);
      }
      encrypted_ += size;
    }
    return {};
  }

  const std::shared_ptr<const Context> context_;
  const std::string host_;
  RecordPipe pipe_;
  Owned<SSL, SSL_free> ssl_;  // a server has none before the whole ClientHello
  bool has_heard_ = false;    // OpenSSL has got bytes of the peer
  bool established_ = false;
  bool has_received_ = false;
  bool has_decrypted_ = false;  // OpenSSL has the rest of a record
  size_t undecrypted_ = 0;      // it has read these since the end of the last record with data
  std::optional<std::string> client_name_;
  size_t encrypted_ = 0;  // bytes at the start of the next send() that are in the pipe already
  size_t records_ = 0;
  std::string refused_chain_;
  std::optional<int> alert_;  // the last one from the peer
  std::optional<Error> end_;  // why there is no more input
  bool end_reported_ = false;
};

}  // namespace

std::unique_ptr<Transport> make_tls_transport(std::shared_ptr<const Context> context, Descriptor socket,
                                              std::string host) {
  return std::make_unique<TlsTransport>(std::move(context), std::move(socket), std::move(host));
}

}  // namespace tributary::transport
