// Runs tasks that may wait, on a few threads of the node's job pool. Any thread.
#pragma once
#include <deque>

#include "shard/job_pool.h"

namespace tributary::broker {

class TaskQueue {
 public:
  TaskQueue(JobPool& pool, size_t threads) : job_(pool, [this] { run_next(); }, threads) {}

  // Its users bound the queue: it has at most one task for each connection or link.
  void add(std::function<void()> task);
  // Returns when all tasks have run. Later ones run within add(), so they must not wait any more.
  void stop();

 private:
  bool run_next();

  Mutex mutex_;
  std::deque<std::function<void()>> tasks_ GUARDED_BY(mutex_);
  bool is_stopped_ GUARDED_BY(mutex_) = false;
  JobPool::Job job_;
};

}  // namespace tributary::broker
