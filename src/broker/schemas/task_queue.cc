#include "schemas/task_queue.h"

namespace tributary::broker {

void TaskQueue::add(std::function<void()> task) {
  Lock lock(mutex_);
  tasks_.push_back(std::move(task));
  const bool is_stopped = is_stopped_;
  lock.unlock();
  is_stopped ? void(run_next()) : job_.run_now();
}

void TaskQueue::stop() {
  Lock lock(mutex_);
  is_stopped_ = true;
  lock.unlock();
  job_.stop();
  while (run_next()) {
  }
}

bool TaskQueue::run_next() {
  Lock lock(mutex_);
  if (tasks_.empty()) return false;
  const std::function<void()> task = std::move(tasks_.front());
  tasks_.pop_front();
  const bool has_more = !tasks_.empty();
  lock.unlock();
  if (has_more) job_.run_now();
  task();
  return true;
}

}  // namespace tributary::broker
