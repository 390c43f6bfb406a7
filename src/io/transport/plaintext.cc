#include <sys/socket.h>

#include <cerrno>

#include "tributary/transport/transport.h"

namespace tributary::transport {
namespace {

class Plaintext final : public Transport {
 public:
  explicit Plaintext(Descriptor socket) : socket_(std::move(socket)) {}

  int descriptor() const override { return socket_.get(); }
  Result<Wait> handshake() override { return Wait::kNothing; }
  std::optional<std::string> client_name() const override { return std::nullopt; }
  bool has_input() const override { return false; }
  size_t missing_for(size_t wanted) const override { return wanted; }
  bool can_send_files() const override { return true; }

  // Most reads and writes have one piece, for which recv() and send() are cheaper.
  Result<std::optional<size_t>> receive(std::span<iovec> pieces) override {
    msghdr message = message_of(pieces);
    const ssize_t result = pieces.size() == 1
                               ? ::recv(socket_.get(), pieces[0].iov_base, pieces[0].iov_len, MSG_DONTWAIT)
                               : ::recvmsg(socket_.get(), &message, MSG_DONTWAIT);
    if (result == 0) return std::nullopt;
    return size_of(result);
  }

  Result<size_t> send(std::span<iovec> pieces, bool more) override {
    const msghdr message = message_of(pieces);
    const int flags = MSG_DONTWAIT | MSG_NOSIGNAL | (more ? MSG_MORE : 0);
    return size_of(pieces.size() == 1 ? ::send(socket_.get(), pieces[0].iov_base, pieces[0].iov_len, flags)
                                      : ::sendmsg(socket_.get(), &message, flags));
  }

 private:
  static msghdr message_of(std::span<iovec> pieces) {
    msghdr message{};
    message.msg_iov = pieces.data();
    message.msg_iovlen = pieces.size();
    return message;
  }

  static Result<size_t> size_of(ssize_t result) {
    if (result >= 0) return static_cast<size_t>(result);
    if (errno == EAGAIN || errno == EINTR) return 0;
    return fail(Errc::kIo, std::strerror(errno));
  }

  const Descriptor socket_;
};

}  // namespace

std::unique_ptr<Transport> plaintext(Descriptor socket) {
  return std::make_unique<Plaintext>(std::move(socket));
}

}  // namespace tributary::transport
