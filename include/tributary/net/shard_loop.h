// The event loop of a shard: it handles ready descriptors, posted work and expired timers, and then ends the
// turn.
//
// Descriptors are registered with epoll once, level-triggered. Asio's reactor would arm a descriptor for
// every wait, and poll again for work that a handler posts. These are two of the six system calls of a small
// request.
#pragma once
#include <sys/epoll.h>

#include <atomic>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

#include "tributary/base/assert.h"
#include "tributary/base/descriptor.h"
#include "tributary/base/result.h"
#include "tributary/net/timer_queue.h"
#include "tributary/net/work.h"

namespace tributary::net {

class ShardLoop {
 public:
  // Called on the shard's thread. It must live until the end of the turn, because it may still be called for
  // an event that was found before the descriptor was closed.
  class Watcher {
   public:
    virtual ~Watcher() = default;
    virtual void on_ready(uint32_t events) = 0;
  };

  explicit ShardLoop(std::function<void()> end_turn);

  Status open();  // must be called first
  // Runs the loop on the calling thread until stop().
  void run();
  void stop();  // from its thread; the remaining work is not done
  // Drops posted work and timers. To be called after run() has returned.
  void drop_handlers();

  // May be called from any thread.
  void post(Work work);

  // The caller must be on the loop's thread, unless the loop is not running.
  void assert_owner() const {
    const std::thread::id owner = thread_.load(std::memory_order_relaxed);
    TRIBUTARY_ASSERT(owner == std::thread::id() || owner == std::this_thread::get_id(),
                     "called from another thread than the shard's");
  }

  // `events` are those of epoll. Call forget() before closing the descriptor: closing it ends the watch only
  // if no process has a copy, and a process that is being forked has one for a moment.
  Status watch(int descriptor, uint32_t events, Watcher& watcher);
  void forget(int descriptor);
  void change(int descriptor, uint32_t events, Watcher& watcher);
  TimerQueue& timers() { return timers_; }
  // Requests a call of end_turn when everything that is ready now has been handled.
  void begin_turn() { turn_due_ = true; }

 private:
  void wake() const;
  void wait();
  void do_posted();
  int timeout_ms() const;

  const std::function<void()> end_turn_;
  Descriptor epoll_;
  Descriptor wake_;
  std::mutex mutex_;
  std::vector<Work> posted_;  // under mutex_
  std::atomic<bool> any_posted_{false};
  std::atomic<bool> asleep_{false};  // or about to fall asleep
  std::vector<Work> running_;
  std::atomic<std::thread::id> thread_;
  TimerQueue timers_;
  bool turn_due_ = false;
  bool stopped_ = false;
};

}  // namespace tributary::net
