// Bytes that threads take and give back. Those that wait are served in the order of their arrival, and one
// that needs more than the total gets it when it is alone. Any thread.
#pragma once
#include <cstddef>
#include <cstdint>

#include "tributary/base/mutex.h"

namespace tributary {

class SharedBudget {
 public:
  explicit SharedBudget(size_t total) : total_(total) {}

  void set(size_t bytes) {
    const Lock lock(mutex_);
    total_ = bytes;
    changed_.notify_all();
  }
  size_t used() {
    const Lock lock(mutex_);
    return used_;
  }
  void take(size_t bytes, bool waits) {
    Lock lock(mutex_);
    if (waits) {
      const uint64_t ticket = arrived_++;
      while (ticket != served_ || (used_ > 0 && used_ + bytes > total_)) changed_.wait(lock);
      ++served_;
      changed_.notify_all();
    }
    used_ += bytes;
  }
  void give_back(size_t bytes) {
    const Lock lock(mutex_);
    used_ -= bytes;
    changed_.notify_all();
  }

 private:
  Mutex mutex_;
  ConditionVariable changed_;
  size_t total_ GUARDED_BY(mutex_);
  size_t used_ GUARDED_BY(mutex_) = 0;
  uint64_t arrived_ GUARDED_BY(mutex_) = 0, served_ GUARDED_BY(mutex_) = 0;
};

}  // namespace tributary
