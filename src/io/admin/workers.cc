#include "workers.h"

#include <malloc.h>

#include <thread>

#include "tributary/base/freed_memory.h"
#include "tributary/base/thread_priority.h"

namespace tributary::admin {
namespace {

constexpr std::chrono::seconds kLongestIdle{10};

}  // namespace

void Workers::post(std::function<void()> job) {
  const Lock lock(mutex_);
  jobs_.push_back(std::move(job));
  if (jobs_.size() <= idle_ || threads_ == most_threads_) return has_work_.notify_one();
  std::thread([this] { work(); }).detach();  // stop() waits for it
  ++threads_;
}

void Workers::stop() {
  Lock lock(mutex_);
  is_stopped_ = true;
  has_work_.notify_all();
  has_ended_.wait(lock, [&]() REQUIRES(mutex_) { return threads_ == 0; });
  jobs_.clear();
}

void Workers::work() {
  if (niceness_ != 0) lower_thread_priority(niceness_);
  Lock lock(mutex_);
  for (;;) {
    ++idle_;
    has_work_.wait_for(lock, kLongestIdle, [&]() REQUIRES(mutex_) { return is_stopped_ || !jobs_.empty(); });
    --idle_;
    if (is_stopped_ || jobs_.empty()) break;
    std::function<void()> job = std::move(jobs_.front());
    jobs_.pop_front();
    lock.unlock();
    std::exchange(job, nullptr)();
    lock.lock();
  }
  --threads_;
  has_ended_.notify_all();
  if (is_stopped_) return;
  const bool is_last = threads_ == 0;
  lock.unlock();
  release_freed_memory();
  if (is_last) ::malloc_trim(0);  // lists and records are large, and the allocator would keep their memory
}

}  // namespace tributary::admin
