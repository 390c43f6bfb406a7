#include "shard/job_pool.h"

#include <algorithm>
#include <utility>

#include "tributary/base/assert.h"
#include "tributary/base/freed_memory.h"
#include "tributary/base/thread_priority.h"

namespace tributary::broker {

JobPool::Job::Job(JobPool& pool, std::function<void()> work, size_t most_threads)
    : pool_(pool), work_(std::move(work)), most_threads_(most_threads) {
  const Lock lock(pool_.mutex_);
  TRIBUTARY_ASSERT(most_threads > 0);
  pool_.jobs_.push_back(this);
}

void JobPool::Job::run_after(std::chrono::milliseconds delay) {
  constexpr std::chrono::milliseconds kLongest = std::chrono::years(100);  // more would overflow the clock
  const Clock::time_point due = Clock::now() + std::clamp(delay, {}, kLongest);
  const Lock lock(pool_.mutex_);
  if (due >= due_) return;
  due_ = due;
  pool_.changed_.notify_one();
}

void JobPool::Job::stop() {
  Lock lock(pool_.mutex_);
  std::erase(pool_.jobs_, this);
  pool_.call_ended_.wait(lock, [this] { return threads_ == 0; });
}

void JobPool::start() {
  const Lock lock(mutex_);
  TRIBUTARY_ASSERT(threads_.empty(), "the pool runs already");
  add_thread();
}

void JobPool::stop() {
  Lock lock(mutex_);
  is_stopped_ = true;
  std::vector<std::thread> threads = std::exchange(threads_, {});
  lock.unlock();
  changed_.notify_all();
  for (std::thread& thread : threads) thread.join();
}

uint64_t JobPool::last_call() const {
  const Lock lock(mutex_);
  return last_call_;
}

bool JobPool::has_ended_up_to(uint64_t call) const {
  const Lock lock(mutex_);
  return running_.empty() || running_.front() > call;
}

void JobPool::add_thread() {
  threads_.emplace_back([this] { run(); });
}

// Returns the job that is due first, of those that may take another thread.
JobPool::Job* JobPool::next_job() const {
  Job* next = nullptr;
  for (Job* job : jobs_) {
    if (job->threads_ < job->most_threads_ &&
        job->due_ < (next != nullptr ? next->due_ : Clock::time_point::max()))
      next = job;
  }
  return next;
}

void JobPool::run() {
  constexpr int kNiceness = 10;  // clients come first, but a job still gets a tenth of a busy CPU
  lower_thread_priority(kNiceness);
  Lock lock(mutex_);
  bool has_worked = false;
  while (!is_stopped_) {
    Job* job = next_job();
    const bool is_due = job != nullptr && job->due_ <= Clock::now();
    if (!is_due && std::exchange(has_worked, false)) {
      lock.unlock();
      release_freed_memory();
      lock.lock();
    } else if (job == nullptr) {
      changed_.wait(lock);
    } else if (const Clock::time_point due = job->due_; !is_due) {
      changed_.wait_until(lock, due);
    } else {
      has_worked = true;
      job->due_ = Clock::time_point::max();
      ++job->threads_;
      TRIBUTARY_ASSERT(running_.size() < threads_.size());
      const uint64_t call = running_.emplace_back(++last_call_);
      // Another thread must watch the other jobs meanwhile.
      running_.size() == threads_.size() ? add_thread() : changed_.notify_one();
      lock.unlock();
      job->work_();
      lock.lock();
      --job->threads_;
      call_ended_.notify_all();
      std::erase(running_, call);
    }
  }
}

}  // namespace tributary::broker
