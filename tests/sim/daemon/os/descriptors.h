// Descriptors that the simulator serves itself: sockets, pipes, eventfd and epoll. Each process has its own,
// with numbers above those of the kernel.
#pragma once
#include <poll.h>
#include <sys/epoll.h>
#include <sys/uio.h>

#include <map>
#include <span>

#include "scheduler.h"

namespace tributary::sim::os {

inline constexpr int kFirstDescriptor = 4096;  // also the limit on the kernel's

using Pieces = std::span<const iovec>;
struct Watch;

// Calls never wait. They return the negated errno after a failure.
class Resource {
 public:
  virtual ~Resource() = default;
  virtual uint32_t events() const = 0;  // EPOLLIN and so on; poll has the same bits
  virtual ssize_t read(Pieces) { return -EINVAL; }
  virtual ssize_t write(Pieces) { return -EINVAL; }
  virtual void close() {}

  // Tells those who wait for one of these events.
  void announce(uint32_t events);

  bool is_blocking = true;
  std::vector<Watch*> watches;
  std::vector<const void*> polls;
};

// Bytes on their way from a writer to a reader.
class ByteQueue {
 public:
  size_t size() const { return bytes_.size() - taken_; }
  void add(std::string_view bytes) { bytes_.append(bytes); }
  size_t take(Pieces into);

 private:
  std::string bytes_;
  size_t taken_ = 0;
};
std::string gather(Pieces pieces, size_t at_most);

class Epoll final : public Resource {
 public:
  Epoll();
  ~Epoll() override;
  uint32_t events() const override { return 0; }
  void close() override;
  int control(int operation, int descriptor, Resource& resource, const epoll_event* event);
  int wait(std::span<epoll_event> found, Nanos deadline);

  void consider(Watch& watch);
  void forget(Watch& watch);

 private:
  size_t collect(std::span<epoll_event> found);

  std::map<int, std::unique_ptr<Watch>> by_descriptor_;
  std::vector<Watch*> candidates_;
};

std::shared_ptr<Resource> make_event_counter(uint64_t count);
std::pair<std::shared_ptr<Resource>, std::shared_ptr<Resource>> make_pipe();  // to read, to write

// These are for the calling process.
int add_descriptor(std::shared_ptr<Resource> resource, bool is_blocking);
Resource* find_descriptor(int descriptor);  // null if it is not open
int close_descriptor(int descriptor);
int poll(std::span<pollfd> polls, Nanos deadline);

void close_all(Process& process);

}  // namespace tributary::sim::os
