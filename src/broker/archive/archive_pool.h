// The threads that do the background work of the archive. They have a low priority, and may wait for the
// store. Reads for clients have threads of their own (archive/archive_cache.h).
#pragma once
#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

namespace tributary::broker {

class ArchivePool {
 public:
  class Job;

  ArchivePool() = default;
  ArchivePool(const ArchivePool&) = delete;
  ArchivePool& operator=(const ArchivePool&) = delete;
  ~ArchivePool() { stop(); }

  // No job runs before start(), or after stop() has returned.
  void start();
  void stop();

 private:
  using Clock = std::chrono::steady_clock;

  void add_thread();
  void run();
  Job* next_job() const;

  std::mutex mutex_;  // guards the members below, and those of the jobs
  std::condition_variable changed_;
  std::vector<Job*> jobs_;
  std::vector<std::thread> threads_;  // started on demand, so a slow job never delays another one
  size_t busy_threads_ = 0;
  bool is_stopped_ = false;
};

// A function that the pool calls whenever somebody has asked for it.
class ArchivePool::Job {
 public:
  // At most `most_threads` call `work` at a time. The job must exist until the pool has stopped.
  Job(ArchivePool& pool, std::function<void()> work, size_t most_threads = 1);
  Job(const Job&) = delete;
  Job& operator=(const Job&) = delete;

  // Asks for a call. Of several requests before the call begins, the earliest counts. Any thread.
  void run_after(std::chrono::milliseconds delay);
  void run_now() { run_after({}); }

 private:
  friend ArchivePool;

  ArchivePool& pool_;
  const std::function<void()> work_;
  size_t free_threads_;
  Clock::time_point due_ = Clock::time_point::max();
};

}  // namespace tributary::broker
