#include "record_pipe.h"

#include <sys/socket.h>

#include <cerrno>

namespace tributary::transport {
namespace {

constexpr size_t kWholeRecord = RecordPipe::kRecordSize + 512;
constexpr size_t kThreadBufferSize = RecordPipe::kBatchSize + 4096;  // with headers and tags

// Serves input and output, which never overlap. So it stays in the processor's cache.
char* thread_buffer() {
  thread_local const std::unique_ptr<char[]> buffer(new char[kThreadBufferSize]);
  return buffer.get();
}

long control_pipe(BIO*, int command, long, void*) { return command == BIO_CTRL_FLUSH ? 1 : 0; }

}  // namespace

BIO* RecordPipe::make_bio() {
  static const BIO_METHOD* const kMethod = [] {
    BIO_METHOD* method = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "record pipe");
    BIO_meth_set_read_ex(method, read_for_openssl);
    BIO_meth_set_write_ex(method, write_for_openssl);
    BIO_meth_set_ctrl(method, control_pipe);
    return method;
  }();
  BIO* bio = BIO_new(kMethod);
  if (bio == nullptr) return nullptr;
  BIO_set_data(bio, this);
  BIO_set_init(bio, 1);
  return bio;
}

int RecordPipe::read_for_openssl(BIO* bio, char* out, size_t room, size_t* size) {
  auto& pipe = *static_cast<RecordPipe*>(BIO_get_data(bio));
  *size = pipe.input_.copy(out, room);
  pipe.input_.remove_prefix(*size);
  BIO_clear_retry_flags(bio);
  if (*size != 0) return 1;
  pipe.starved_ = true;
  BIO_set_retry_read(bio);
  return 0;
}

int RecordPipe::write_for_openssl(BIO* bio, const char* bytes, size_t size, size_t* written) {
  auto& pipe = *static_cast<RecordPipe*>(BIO_get_data(bio));
  if (pipe.batch_ != nullptr && pipe.unsent_.empty() && size <= kThreadBufferSize - pipe.batch_size_) {
    std::memcpy(pipe.batch_ + pipe.batch_size_, bytes, size);
    pipe.batch_size_ += size;
  } else {
    pipe.unsent_.append(bytes, size);
  }
  *written = size;
  return 1;
}

Result<bool> RecordPipe::fill(size_t wanted) {
  keep_input();
  char* buffer = thread_buffer();
  const ssize_t size =
      ::recv(socket_.get(), buffer, std::clamp(wanted, kWholeRecord, kThreadBufferSize), MSG_DONTWAIT);
  if (size == 0) return fail(Errc::kCancelled, "the peer has closed the connection");
  if (size < 0 && (errno == EAGAIN || errno == EINTR)) return false;
  if (size < 0) return fail(Errc::kIo, std::strerror(errno));
  const std::string_view arrived(buffer, static_cast<size_t>(size));
  input_ = input_.empty()
               ? arrived
               : std::string_view(kept_input_.erase(0, kept_input_.size() - input_.size()) += arrived);
  return true;
}

void RecordPipe::keep_input() {
  if (input_.empty()) {
    if (!kept_input_.empty()) std::string().swap(kept_input_);
    input_ = {};
  } else if (kept_input_.empty()) {
    input_ = kept_input_.assign(input_);
  }
}

void RecordPipe::begin_batch() { batch_ = thread_buffer(); }

Result<size_t> RecordPipe::send_some(std::string_view bytes, bool more) {
  const ssize_t size =
      ::send(socket_.get(), bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL | (more ? MSG_MORE : 0));
  if (size >= 0) return static_cast<size_t>(size);
  if (errno == EAGAIN || errno == EINTR) return 0;
  return fail(Errc::kIo, std::strerror(errno));
}

Result<bool> RecordPipe::flush(bool more) {
  const std::string_view batch(std::exchange(batch_, nullptr), std::exchange(batch_size_, 0));
  if (!batch.empty()) {
    TRIBUTARY_ASSIGN(const size_t sent, send_some(batch, more));
    if (sent < batch.size()) {
      unsent_.insert(0, batch.substr(sent));
      return false;
    }
  }
  if (unsent_.empty()) return true;
  TRIBUTARY_ASSIGN(const size_t sent, send_some(std::string_view(unsent_).substr(unsent_begin_), more));
  unsent_begin_ += sent;
  if (unsent() != 0) return false;
  std::string().swap(unsent_);
  unsent_begin_ = 0;
  return true;
}

void RecordPipe::shut_down() {
  input_ = {};
  keep_input();
  ::shutdown(socket_.get(), SHUT_WR);
  ::recv(socket_.get(), thread_buffer(), kThreadBufferSize, MSG_DONTWAIT);
}

}  // namespace tributary::transport
