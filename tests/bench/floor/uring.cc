// A turn with io_uring: one call sends the small answers of the turn before, waits, and receives from all
// sockets. Files are written as with epoll, because the kernel would hand those writes to a thread. Large
// sends would gain nothing.
#include <liburing.h>

#include <cerrno>
#include <cstring>
#include <memory>

#include "server.h"

namespace tributary::bench {
namespace {

constexpr unsigned kEntries = 1024;
constexpr size_t kBufferBytes = 1 << 20, kSmallSend = 16 << 10;
enum Kind : uint64_t { kAccept, kReceive, kSend };

class Ring {
 public:
  Ring(Server& server, int listener) : server_(server), listener_(listener) {
    outgoing_.reserve(kEntries * kSmallSend);
  }

  // Returns an error number.
  int open() {
    const unsigned flags = IORING_SETUP_SINGLE_ISSUER | IORING_SETUP_DEFER_TASKRUN | IORING_SETUP_SUBMIT_ALL;
    if (const int error = io_uring_queue_init(kEntries, &ring_, flags)) return -error;
    io_uring_register_ring_fd(&ring_);
    io_uring_buf_reg registration{};
    registration.ring_addr = reinterpret_cast<uint64_t>(offered_.data());
    registration.ring_entries = kEntries;
    return -io_uring_register_buf_ring(&ring_, &registration, 0);
  }

  [[noreturn]] void serve(const std::vector<int>& followers) {
    accept();
    for (const int socket : followers) add(socket);
    const Server::Send send = [this](int socket, std::span<iovec> pieces) { this->send(socket, pieces); };
    for (;;) {
      io_uring_submit_and_wait(&ring_, 1);
      outgoing_.clear();
      for (io_uring_cqe* done = nullptr; io_uring_cq_ready(&ring_) > 0; io_uring_cqe_seen(&ring_, done)) {
        io_uring_peek_cqe(&ring_, &done);
        complete(*done);
      }
      server_.end_turn(send);
      for (const uint16_t id : taken_) offer(id);
      taken_.clear();
      joined_used_ = 0;
    }
  }

 private:
  io_uring_sqe* entry(Kind kind, int socket) {
    io_uring_sqe* next = io_uring_get_sqe(&ring_);
    if (next == nullptr) die("too many connections for the ring");
    next->user_data = kind << 32 | uint32_t(socket);
    return next;
  }

  void accept() { io_uring_prep_multishot_accept(entry(kAccept, 0), listener_, nullptr, nullptr, 0); }

  void receive(int socket) {
    io_uring_sqe* next = entry(kReceive, socket);
    io_uring_prep_recv_multishot(next, socket, nullptr, 0, 0);
    next->flags |= IOSQE_BUFFER_SELECT;
    next->buf_group = 0;
  }

  // The buffers are used in turns, so few of them stay in the cache best.
  void add(int socket) {
    if (socket < 0) die("no socket left: raise ulimit -n");
    rests_.resize(std::max(rests_.size(), size_t(socket) + 1));
    rests_[size_t(socket)].clear();
    for (++sockets_; buffers_.size() < std::min(2 * sockets_, kEntries);) {
      buffers_.push_back(std::make_unique_for_overwrite<uint8_t[]>(kBufferBytes));
      offer(uint16_t(buffers_.size() - 1));
    }
    receive(socket);
  }

  // The ring's tail lies in the last field of its first entry.
  void offer(uint16_t id) {
    io_uring_buf& next = offered_[tail_++ % kEntries];
    next.addr = reinterpret_cast<uint64_t>(buffers_[id].get());
    next.len = kBufferBytes;
    next.bid = id;
    offered_.front().resv = tail_;
  }

  // The kernel sends while it takes the entry, so only a failure needs a completion.
  void send(int socket, std::span<iovec> pieces) {
    size_t size = 0;
    for (const iovec& piece : pieces) size += piece.iov_len;
    if (size > kSmallSend) return write_all(socket, pieces);
    for (const iovec& piece : pieces) {
      const auto* bytes = static_cast<const uint8_t*>(piece.iov_base);
      outgoing_.insert(outgoing_.end(), bytes, bytes + piece.iov_len);
    }
    io_uring_sqe* next = entry(kSend, socket);
    io_uring_prep_send(next, socket, outgoing_.data() + outgoing_.size() - size, size,
                       MSG_DONTWAIT | MSG_WAITALL | MSG_NOSIGNAL);
    next->flags |= IOSQE_CQE_SKIP_SUCCESS;
  }

  void complete(const io_uring_cqe& done) {
    const auto kind = Kind(done.user_data >> 32);
    const int socket = int(uint32_t(done.user_data));
    const bool goes_on = (done.flags & IORING_CQE_F_MORE) != 0;
    if (kind == kSend) {
      if (done.res != -EPIPE && done.res != -ECONNRESET) die("a socket does not take a small answer");
    } else if (kind == kAccept) {
      add(done.res);
      if (!goes_on) accept();
    } else if (done.res > 0 || done.res == -ENOBUFS) {
      if (done.res > 0) {
        taken_.push_back(uint16_t(done.flags >> IORING_CQE_BUFFER_SHIFT));
        take(socket, {buffers_[taken_.back()].get(), size_t(done.res)});
      }
      if (!goes_on) receive(socket);
    } else {
      server_.close(socket);
      --sockets_;
    }
  }

  // Only a frame that lies in several buffers is copied.
  void take(int socket, MutableBytes bytes) {
    Buffer& rest = rests_[size_t(socket)];
    while (!rest.empty() && !bytes.empty()) {
      const auto whole = [&] { return rest.size() < 4 ? 4 : size_t(load_be<int32_t>(rest.data())) + 4; };
      const MutableBytes more = bytes.first(std::min(bytes.size(), whole() - rest.size()));
      rest.insert(rest.end(), more.begin(), more.end());
      bytes = bytes.subspan(more.size());
      if (rest.size() < whole()) continue;
      server_.take(socket, rest);
      if (joined_used_ == joined_.size()) joined_.emplace_back();
      std::swap(joined_[joined_used_++], rest);
      rest.clear();
    }
    bytes = bytes.subspan(server_.take(socket, bytes));
    rest.insert(rest.end(), bytes.begin(), bytes.end());
  }

  alignas(4096) std::array<io_uring_buf, kEntries> offered_{};
  Server& server_;
  const int listener_;
  io_uring ring_{};
  uint16_t tail_ = 0;
  unsigned sockets_ = 0;
  std::vector<std::unique_ptr<uint8_t[]>> buffers_;
  std::vector<uint16_t> taken_;  // the buffers of this turn
  std::vector<Buffer> rests_;    // by socket: the beginning of a frame
  std::vector<Buffer> joined_;   // the frames that were copied, until the turn ends
  size_t joined_used_ = 0;
  Buffer outgoing_;  // never moves
};

}  // namespace

std::string serve_with_uring(Server& server, int listener, const std::vector<int>& followers) {
  Ring ring(server, listener);
  if (const int error = ring.open())
    return std::string("the kernel refuses io_uring: ") + std::strerror(error);
  ring.serve(followers);
}

}  // namespace tributary::bench
