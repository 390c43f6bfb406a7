// Handles signals in a thread of its own, so that a long start can be interrupted. Main calls block_signals
// before it creates threads, so no other thread receives a signal.
#pragma once
#include <functional>
#include <thread>

#include "tributary/base/mutex.h"

namespace tributary {

void block_signals();

class Signals {
 public:
  // Calls `on_stop` in the signal thread at the first SIGTERM or SIGINT, and ignores further ones.
  explicit Signals(std::function<void()> on_stop);
  ~Signals();

  // Returns after a SIGTERM or SIGINT. Calls `reload` at each SIGHUP, and `tidy` every ten seconds.
  void wait_for_stop(const std::function<void()>& reload, const std::function<void()>& tidy);

 private:
  void take(const std::function<void()>& on_stop);

  Mutex mutex_;
  ConditionVariable came_;
  bool stop_ GUARDED_BY(mutex_) = false;
  bool reload_ GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace tributary
