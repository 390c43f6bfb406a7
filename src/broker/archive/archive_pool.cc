#include "archive/archive_pool.h"

#include <algorithm>

#include "tributary/base/thread_priority.h"

namespace tributary::broker {

ArchivePool::Job::Job(ArchivePool& pool, std::function<void()> work, size_t most_threads)
    : pool_(pool), work_(std::move(work)), free_threads_(most_threads) {
  const std::lock_guard lock(pool_.mutex_);
  pool_.jobs_.push_back(this);
}

void ArchivePool::Job::run_after(std::chrono::milliseconds delay) {
  constexpr std::chrono::milliseconds kLongest = std::chrono::years(100);  // more would overflow the clock
  const Clock::time_point due = Clock::now() + std::clamp(delay, {}, kLongest);
  const std::lock_guard lock(pool_.mutex_);
  if (due >= due_) return;
  due_ = due;
  pool_.changed_.notify_one();
}

void ArchivePool::start() {
  const std::lock_guard lock(mutex_);
  add_thread();
}

void ArchivePool::stop() {
  {
    const std::lock_guard lock(mutex_);
    is_stopped_ = true;
  }
  changed_.notify_all();
  for (std::thread& thread : std::exchange(threads_, {})) thread.join();
}

void ArchivePool::add_thread() {
  threads_.emplace_back([this] { run(); });
}

// Returns the job that is due first, of those that may take another thread.
ArchivePool::Job* ArchivePool::next_job() const {
  Job* next = nullptr;
  for (Job* job : jobs_) {
    if (job->free_threads_ > 0 && job->due_ < (next != nullptr ? next->due_ : Clock::time_point::max()))
      next = job;
  }
  return next;
}

void ArchivePool::run() {
  constexpr int kNiceness = 5;  // clients come first
  lower_thread_priority(kNiceness);
  std::unique_lock lock(mutex_);
  while (!is_stopped_) {
    Job* job = next_job();
    if (job == nullptr) {
      changed_.wait(lock);
    } else if (const Clock::time_point due = job->due_; due > Clock::now()) {
      changed_.wait_until(lock, due);
    } else {
      job->due_ = Clock::time_point::max();
      --job->free_threads_;
      // Another thread must watch the other jobs meanwhile.
      ++busy_threads_ == threads_.size() ? add_thread() : changed_.notify_one();
      lock.unlock();
      job->work_();
      lock.lock();
      ++job->free_threads_;
      --busy_threads_;
    }
  }
}

}  // namespace tributary::broker
