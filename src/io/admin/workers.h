// Threads for handlers that may take long. They start when there is work and end when there has been none for
// a while, so a port that nobody uses has none. Any thread.
#pragma once
#include <deque>
#include <functional>

#include "tributary/base/mutex.h"

namespace tributary::admin {

class Workers {
 public:
  Workers(size_t most_threads, int niceness) : most_threads_(most_threads), niceness_(niceness) {}
  ~Workers() { stop(); }

  void post(std::function<void()> job);
  // Waits for the jobs that run, and drops the others on this thread.
  void stop();

 private:
  void work();

  const size_t most_threads_;
  const int niceness_;
  Mutex mutex_;
  ConditionVariable has_work_, has_ended_;
  std::deque<std::function<void()>> jobs_ GUARDED_BY(mutex_);
  size_t threads_ GUARDED_BY(mutex_) = 0, idle_ GUARDED_BY(mutex_) = 0;
  bool is_stopped_ GUARDED_BY(mutex_) = false;
};

}  // namespace tributary::admin
