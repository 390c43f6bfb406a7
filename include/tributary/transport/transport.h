// The bytes of one connection, in plaintext or through TLS. Clients, nodes, links and the tool all use it.
// The socket does not block, and the owner waits for it in its own way. One thread at a time.
#pragma once
#include <sys/uio.h>

#include <memory>
#include <optional>
#include <span>
#include <string>

#include "tributary/base/descriptor.h"
#include "tributary/base/result.h"

namespace tributary::transport {

// What the owner has to wait for before it calls again.
enum class Wait : uint8_t { kNothing, kReadable, kWritable };

class Transport {
 public:
  virtual ~Transport() = default;  // closes the socket

  virtual int descriptor() const = 0;
  // Must be called until it returns kNothing, before anything is sent or received. A call may compute for a
  // millisecond. The error is kCancelled if the peer has merely gone away; all others deserve a log line, and
  // name the cause and the remedy.
  virtual Result<Wait> handshake() = 0;
  // After the handshake of a server: the user name that the client's certificate maps to, if it has shown
  // one.
  virtual std::optional<std::string> client_name() const = 0;

  // Fills the pieces in order. Returns 0 if nothing has arrived, and null at the end of the input.
  virtual Result<std::optional<size_t>> receive(std::span<iovec> pieces) = 0;
  // Returns true if receive() has more, although the socket may not be readable.
  virtual bool has_input() const = 0;
  // Returns how many bytes the socket must deliver at least, until receive() can return `wanted` more.
  virtual size_t missing_for(size_t wanted) const = 0;
  // Returns how many bytes have reached the socket, or 0 if it is full. The next call must begin with the
  // bytes that were not sent, and may have more behind them. `more`: another call follows at once.
  virtual Result<size_t> send(std::span<iovec> pieces, bool more) = 0;
  // Returns true if the owner may write to descriptor() itself, with sendfile.
  virtual bool can_send_files() const = 0;
};

std::unique_ptr<Transport> plaintext(Descriptor socket);

}  // namespace tributary::transport
