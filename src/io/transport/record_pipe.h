// Carries TLS records between OpenSSL and a socket. OpenSSL reads and writes one record at a time; the pipe
// moves many with each system call, through buffers that belong to the thread. A connection only has memory
// of its own for what is left over when a call ends.
#pragma once
#include <string>
#include <string_view>

#include "openssl.h"
#include "tributary/base/descriptor.h"
#include "tributary/base/result.h"

namespace tributary::transport {

class RecordPipe {
 public:
  static constexpr size_t kRecordSize = 16 * 1024;  // of plaintext
  static constexpr size_t kBatchSize = 17 * kRecordSize;

  explicit RecordPipe(Descriptor socket) : socket_(std::move(socket)) {}
  RecordPipe(const RecordPipe&) = delete;

  int descriptor() const { return socket_.get(); }
  // Returns OpenSSL's end of the pipe. Its writes always succeed.
  BIO* make_bio();

  // Adds about `wanted` bytes from the socket to input(). Returns false if nothing has arrived. The error is
  // kCancelled at the end of the input. keep_input() must follow before the thread serves another connection.
  Result<bool> fill(size_t wanted);
  std::string_view input() const { return input_; }
  void keep_input();
  // Returns true if OpenSSL has asked for more than input() since the last call.
  bool was_starved() { return std::exchange(starved_, false); }

  // What OpenSSL writes from now on is collected in the thread's buffer. flush() must follow.
  void begin_batch();
  // Returns true if all output has reached the socket.
  Result<bool> flush(bool more);
  size_t unsent() const { return unsent_.size() - unsent_begin_; }

  // Ends the output, and drops what has arrived. A close with unread input would reset the connection, and
  // the peer might lose our last record.
  void shut_down();

 private:
  static int read_for_openssl(BIO* bio, char* out, size_t room, size_t* size);
  static int write_for_openssl(BIO* bio, const char* bytes, size_t size, size_t* written);
  Result<size_t> send_some(std::string_view bytes, bool more);

  const Descriptor socket_;
  std::string_view input_;  // the end of kept_input_, or in the thread's buffer
  std::string kept_input_;
  bool starved_ = false;
  char* batch_ = nullptr;  // goes out before unsent_
  size_t batch_size_ = 0;
  std::string unsent_;
  size_t unsent_begin_ = 0;
};

}  // namespace tributary::transport
