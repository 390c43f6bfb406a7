#include "descriptors.h"

#include <algorithm>
#include <cstring>

namespace tributary::sim::os {

struct Watch {
  Epoll& epoll;
  Resource& resource;
  int descriptor;
  epoll_event wanted;
  bool is_candidate = false;
};

namespace {

constexpr uint32_t kAlwaysReported = EPOLLERR | EPOLLHUP;

class EventCounter final : public Resource {
 public:
  explicit EventCounter(uint64_t count) : count_(count) {}
  uint32_t events() const override { return EPOLLOUT | (count_ > 0 ? uint32_t{EPOLLIN} : 0); }
  ssize_t read(Pieces into) override {
    if (count_ == 0) return -EAGAIN;
    std::memcpy(into[0].iov_base, &count_, sizeof count_);
    count_ = 0;
    return sizeof count_;
  }
  ssize_t write(Pieces) override {
    ++count_;
    announce(EPOLLIN);
    return sizeof count_;
  }

 private:
  uint64_t count_;
};

struct PipeReader final : Resource {
  uint32_t events() const override {
    return (bytes.size() > 0 ? uint32_t{EPOLLIN} : 0) | (has_ended ? uint32_t{EPOLLHUP} : 0);
  }
  ssize_t read(Pieces into) override {
    return bytes.size() == 0 && !has_ended ? -EAGAIN : static_cast<ssize_t>(bytes.take(into));
  }

  ByteQueue bytes;
  bool has_ended = false;
};

class PipeWriter final : public Resource {
 public:
  explicit PipeWriter(std::shared_ptr<PipeReader> reader) : reader_(std::move(reader)) {}
  uint32_t events() const override { return EPOLLOUT; }
  ssize_t write(Pieces pieces) override {
    const std::string bytes = gather(pieces, SIZE_MAX);
    reader_->bytes.add(bytes);
    reader_->announce(EPOLLIN);
    return std::ssize(bytes);
  }
  void close() override {
    reader_->has_ended = true;
    reader_->announce(EPOLLHUP);
  }

 private:
  const std::shared_ptr<PipeReader> reader_;
};

void close_resource(std::shared_ptr<Resource>& entry) {
  const std::shared_ptr<Resource> resource = std::move(entry);
  while (!resource->watches.empty()) resource->watches.back()->epoll.forget(*resource->watches.back());
  resource->close();
}

// Standard input always has its text, or its end. Nothing happens to the kernel's other descriptors.
short events_of(const pollfd& one) {
  if (one.fd < kFirstDescriptor) return one.fd == 0 ? static_cast<short>(one.events & POLLIN) : short{0};
  const Resource* resource = find_descriptor(one.fd);
  if (resource == nullptr) return POLLNVAL;
  return static_cast<short>(resource->events() & (static_cast<uint32_t>(one.events) | kAlwaysReported));
}

}  // namespace

void Resource::announce(uint32_t events) {
  for (Watch* watch : watches) {
    if ((events & (watch->wanted.events | kAlwaysReported)) != 0) watch->epoll.consider(*watch);
  }
  for (const void* poll : polls) wake(poll);
}

size_t ByteQueue::take(Pieces into) {
  const size_t before = size();
  for (const iovec& piece : into)
    taken_ += bytes_.copy(static_cast<char*>(piece.iov_base), piece.iov_len, taken_);
  const size_t count = before - size();
  if (taken_ >= size()) bytes_.erase(0, std::exchange(taken_, 0));
  return count;
}

std::string gather(Pieces pieces, size_t at_most) {
  std::string bytes;
  for (const iovec& piece : pieces)
    bytes.append(static_cast<const char*>(piece.iov_base), std::min(piece.iov_len, at_most - bytes.size()));
  return bytes;
}

Epoll::Epoll() = default;
Epoll::~Epoll() = default;

void Epoll::close() {
  while (!by_descriptor_.empty()) forget(*by_descriptor_.begin()->second);
}

int Epoll::control(int operation, int descriptor, Resource& resource, const epoll_event* event) {
  if (by_descriptor_.contains(descriptor) == (operation == EPOLL_CTL_ADD))
    return operation == EPOLL_CTL_ADD ? -EEXIST : -ENOENT;
  std::unique_ptr<Watch>& watch = by_descriptor_[descriptor];
  if (operation == EPOLL_CTL_DEL) {
    forget(*watch);
    return 0;
  }
  if (!watch) {
    watch = std::make_unique<Watch>(Watch{*this, resource, descriptor, {}});
    resource.watches.push_back(watch.get());
  }
  watch->wanted = *event;
  if ((resource.events() & (event->events | kAlwaysReported)) != 0) consider(*watch);
  return 0;
}

void Epoll::consider(Watch& watch) {
  if (std::exchange(watch.is_candidate, true)) return;
  candidates_.push_back(&watch);
  wake(this);
}

void Epoll::forget(Watch& watch) {
  std::erase(watch.resource.watches, &watch);
  std::erase(candidates_, &watch);
  by_descriptor_.erase(int{watch.descriptor});
}

// A watch without EPOLLET stays a candidate as long as it has events.
size_t Epoll::collect(std::span<epoll_event> found) {
  size_t count = 0, seen = 0;
  for (const size_t all = candidates_.size(); seen < all && count < found.size(); ++seen) {
    Watch* watch = candidates_[seen];
    const uint32_t events = watch->resource.events() & (watch->wanted.events | kAlwaysReported);
    watch->is_candidate = events != 0 && (watch->wanted.events & EPOLLET) == 0;
    if (watch->is_candidate) candidates_.push_back(watch);
    if (events != 0) found[count++] = {events, watch->wanted.data};
  }
  candidates_.erase(candidates_.begin(), candidates_.begin() + static_cast<ptrdiff_t>(seen));
  return count;
}

int Epoll::wait(std::span<epoll_event> found, Nanos deadline) {
  may_yield();
  size_t count = collect(found);
  for (; count == 0 && now() < deadline; count = collect(found)) os::wait(this, deadline);
  return static_cast<int>(count);
}

std::shared_ptr<Resource> make_event_counter(uint64_t count) { return std::make_shared<EventCounter>(count); }

std::pair<std::shared_ptr<Resource>, std::shared_ptr<Resource>> make_pipe() {
  const auto reader = std::make_shared<PipeReader>();
  return {reader, std::make_shared<PipeWriter>(reader)};
}

// It takes the lowest free number, as the kernel does, so that the use of a closed descriptor does harm.
int add_descriptor(std::shared_ptr<Resource> resource, bool is_blocking) {
  auto& all = current_process().descriptors;
  const auto index = static_cast<size_t>(std::ranges::find(all, nullptr) - all.begin());
  if (index == all.size()) all.emplace_back();
  resource->is_blocking = is_blocking;
  all[index] = std::move(resource);
  return kFirstDescriptor + static_cast<int>(index);
}

Resource* find_descriptor(int descriptor) {
  const auto& all = current_process().descriptors;
  const auto index = static_cast<size_t>(descriptor - kFirstDescriptor);
  return index < all.size() ? all[index].get() : nullptr;
}

int close_descriptor(int descriptor) {
  if (find_descriptor(descriptor) == nullptr) return -EBADF;
  close_resource(current_process().descriptors[static_cast<size_t>(descriptor - kFirstDescriptor)]);
  return 0;
}

void close_all(Process& process) {
  for (auto& entry : process.descriptors) {
    if (entry) close_resource(entry);
  }
}

int poll(std::span<pollfd> polls, Nanos deadline) {
  may_yield();
  for (std::vector<std::shared_ptr<Resource>> watched;; watched.clear()) {
    int count = 0;
    for (pollfd& one : polls) count += (one.revents = events_of(one)) != 0;
    if (count > 0 || now() >= deadline) return count;
    for (const pollfd& one : polls) {
      if (one.fd < kFirstDescriptor) continue;
      watched.push_back(current_process().descriptors[static_cast<size_t>(one.fd - kFirstDescriptor)]);
      watched.back()->polls.push_back(&watched);
    }
    wait(&watched, deadline);
    for (const auto& resource : watched) std::erase(resource->polls, &watched);
  }
}

}  // namespace tributary::sim::os
