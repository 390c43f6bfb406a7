// Memory for data that is read from sockets and files. Each shard keeps a few chunks of one size; larger
// buffers come from the heap. A BufferPtr may be released on any thread.
#pragma once
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/mutex.h"

namespace tributary::net {

inline constexpr size_t kFrameLengthSize = 4;  // every frame begins with its length

class Buffer {
 public:
  explicit Buffer(size_t size) : data_(new uint8_t[size]), size_(size) {}
  uint8_t* data() { return data_.get(); }
  size_t size() const { return size_; }
  MutableBytes bytes() { return {data_.get(), size_}; }

 private:
  std::unique_ptr<uint8_t[]> data_;
  size_t size_;
};
using BufferPtr = std::shared_ptr<Buffer>;

inline BufferPtr make_buffer(size_t size) { return std::make_shared<Buffer>(size); }

class ChunkPool {
 public:
  static constexpr size_t kChunkSize = 256 * 1024;
  static constexpr size_t kKept = 16;

  ChunkPool() : state_(std::make_shared<State>()) {}
  BufferPtr take();

 private:
  struct State {
    Mutex mutex;
    std::vector<std::unique_ptr<Buffer>> free GUARDED_BY(mutex);
  };
  std::shared_ptr<State> state_;
};

// Where a shard puts what it reads from its sockets. The reads of one turn share a chunk while they are
// small: with a chunk for each, many connections would need more than the pool keeps.
class InputSpace {
 public:
  // Returns unused bytes of chunk(), at least half of a chunk.
  MutableBytes unused();
  const BufferPtr& chunk() const { return chunk_; }
  void use(size_t bytes) { used_ += bytes; }
  void release() { chunk_ = nullptr; }  // requests may still hold the chunk

 private:
  ChunkPool pool_;
  BufferPtr chunk_;
  size_t used_ = 0;
};

// Limits the bytes that all shards together hold. Any thread.
class MemoryBudget {
 public:
  explicit MemoryBudget(size_t limit) : limit_(limit) {}
  // Returns true if the bytes fit, or if nothing else is held, so that no request is too large to ever be
  // served.
  bool try_take(size_t bytes);
  // For bytes that are already in memory. May exceed the limit by one response.
  void take_anyway(size_t bytes) { used_.fetch_add(bytes, std::memory_order_relaxed); }
  void give_back(size_t bytes) {
    used_.fetch_sub(bytes);
    wake();
  }
  // Like try_take, but one taker at a time may exceed the limit. So if many hold a part and need more, one of
  // them can always continue. `who` may do so until end_overdraft().
  bool try_take_more(size_t bytes, const void* who);
  void end_overdraft(const void* who);

  // To be set before any thread takes bytes, or after all have finished.
  void call_when_freed(std::function<void()> call) { when_freed_ = std::move(call); }
  // Makes the next give_back() call the function that was set, once. Whoever was refused calls this and tries
  // again before waiting, so that it does not miss bytes that were freed in between.
  void ask_for_call() { wanted_.store(true); }
  size_t used() const { return used_.load(std::memory_order_relaxed); }
  size_t limit() const { return limit_; }
  size_t available() const {
    const size_t taken = used();
    return taken < limit_ ? limit_ - taken : 0;
  }

 private:
  void wake() {
    if (wanted_.load() && wanted_.exchange(false) && when_freed_) when_freed_();
  }

  const size_t limit_;
  std::atomic<size_t> used_{0};
  std::atomic<const void*> overdrawn_by_{nullptr};
  std::atomic<bool> wanted_{false};
  std::function<void()> when_freed_;
};

// A share of a budget. Gives the bytes back when it is destroyed.
class MemoryShare {
 public:
  MemoryShare() = default;
  MemoryShare(MemoryBudget& budget, size_t bytes) : budget_(&budget), bytes_(bytes) {}
  MemoryShare(MemoryShare&& other) noexcept
      : budget_(std::exchange(other.budget_, nullptr)), bytes_(std::exchange(other.bytes_, 0)) {}
  MemoryShare& operator=(MemoryShare&& other) noexcept {
    std::swap(budget_, other.budget_);
    std::swap(bytes_, other.bytes_);
    return *this;
  }
  ~MemoryShare() {
    if (budget_ != nullptr) budget_->give_back(bytes_);
  }
  // Splits off a part, which is given back separately.
  MemoryShare split(size_t bytes) {
    MemoryShare part;
    part.budget_ = budget_;
    part.bytes_ = bytes;
    bytes_ -= bytes;
    return part;
  }

 private:
  MemoryBudget* budget_ = nullptr;
  size_t bytes_ = 0;
};

}  // namespace tributary::net
