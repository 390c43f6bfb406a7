// Threads for background work that may wait, such as for files or for an object store. They have a low
// priority.
#pragma once
#include <chrono>
#include <functional>
#include <thread>
#include <vector>

#include "tributary/base/mutex.h"

namespace tributary::broker {

class JobPool {
 public:
  class Job;

  JobPool() = default;
  JobPool(const JobPool&) = delete;
  JobPool& operator=(const JobPool&) = delete;
  ~JobPool() { stop(); }

  // No job runs before start(), or after stop() has returned.
  void start();
  void stop();

  // The calls of all jobs are numbered in the order in which they begin.
  uint64_t last_call() const;
  bool has_ended_up_to(uint64_t call) const;

 private:
  using Clock = std::chrono::steady_clock;

  void add_thread() REQUIRES(mutex_);
  void run();
  Job* next_job() const REQUIRES(mutex_);

  mutable Mutex mutex_;  // also guards the members of the jobs
  ConditionVariable changed_, call_ended_;
  std::vector<Job*> jobs_ GUARDED_BY(mutex_);
  std::vector<std::thread> threads_
      GUARDED_BY(mutex_);  // started on demand, so a slow job never delays another one
  std::vector<uint64_t> running_ GUARDED_BY(mutex_);  // calls, ascending
  uint64_t last_call_ GUARDED_BY(mutex_) = 0;
  bool is_stopped_ GUARDED_BY(mutex_) = false;
};

// A function that the pool calls whenever somebody has asked for it.
class JobPool::Job {
 public:
  // At most `most_threads` call `work` at a time. The pool must outlive the job.
  Job(JobPool& pool, std::function<void()> work, size_t most_threads = 1);
  Job(const Job&) = delete;
  Job& operator=(const Job&) = delete;
  ~Job() { stop(); }

  // Asks for a call. Of several requests before the call begins, the earliest counts. Any thread.
  void run_after(std::chrono::milliseconds delay);
  void run_now() { run_after({}); }
  // Waits for the calls that have begun. No other follows.
  void stop();

 private:
  friend JobPool;

  JobPool& pool_;
  const std::function<void()> work_;
  const size_t most_threads_;
  size_t threads_ = 0;
  Clock::time_point due_ = Clock::time_point::max();
};

}  // namespace tributary::broker
