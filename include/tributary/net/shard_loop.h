// What a shard waits for: descriptors, posted work and timers. One thread at a time runs the loop, perhaps
// together with others (shard_threads.h). "The shard's thread" is the one that runs it now.
//
// Work is done in turns. A turn handles all that is ready, and then ends in the steps of Owner.
#pragma once
#include <sys/epoll.h>

#include <atomic>
#include <boost/intrusive/list.hpp>
#include <vector>

#include "tributary/base/assert.h"
#include "tributary/base/mutex.h"
#include "tributary/base/result.h"
#include "tributary/net/timer_queue.h"
#include "tributary/net/work.h"

namespace tributary::net {

class LoopThread;

class ShardLoop {
 public:
  // Watches one descriptor at a time, on the shard's thread. It must live until the end of the turn, because
  // it may still be called for an event that was found before the descriptor was closed.
  class Watcher {
   public:
    virtual ~Watcher() = default;
    virtual void on_ready(uint32_t events) = 0;
    bool is_urgent() const { return is_urgent_; }

   private:
    friend ShardLoop;
    friend LoopThread;
    using Hook =
        boost::intrusive::list_member_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>>;
    Hook in_loop_;
    Hook urgent_;
    int watched_ = -1;
    uint32_t events_ = 0;
    bool is_urgent_ = false;
  };

  // All loops of a thread take one step before any takes the next. So they share the sends of a turn.
  class Owner {
   public:
    virtual ~Owner() = default;
    // These two follow a call of need_work(). They are repeated a few times if they call it themselves.
    virtual void write_staged() {}
    virtual void run_scheduled() {}
    // The last step, after need_work() or need_flush().
    virtual void flush_connections() = 0;
    // The loop changes its thread, between two turns.
    virtual void before_move() {}
    virtual void after_move() {}
    // A timer is about to run so late.
    virtual void note_delay(std::chrono::nanoseconds) {}
  };

  explicit ShardLoop(Owner& owner) : owner_(owner) {}

  void stop() { stopped_ = true; }  // from its thread; the remaining work is not done
  // Drops posted work and timers. To be called after the threads have ended.
  void drop_handlers();

  // May be called from any thread.
  void post(Work work);
  // True if the caller is on this loop's thread, and would pass no posted work by doing its own at once.
  bool can_enter() const { return runs_here() && !stopped_ && running_.empty() && !any_posted_.load(); }

  // Returns the owner of the first loop of this one's thread. It stays the same until this loop moves, or one
  // of the two stops.
  Owner& first_of_thread() const;

  // The caller must be on the loop's thread, unless the loop is not running.
  void assert_owner() const {
    TRIBUTARY_ASSERT(runs_here() || thread_.load(std::memory_order_relaxed) == nullptr,
                     "called from another thread than the shard's");
  }

  // `events` are those of epoll, level-triggered. Call forget() before closing the descriptor: closing it
  // ends the watch only if no process has a copy, and a process that is being forked has one for a moment.
  Status watch(int descriptor, uint32_t events, Watcher& watcher);
  void change(Watcher& watcher, uint32_t events);
  void forget(Watcher& watcher);
  // From now on the watcher gets its events in each turn, even if many others wait with theirs.
  void make_urgent(Watcher& watcher);
  TimerQueue& timers() { return timers_; }
  void need_work() { work_due_ = flush_due_ = true; }
  void need_flush() { flush_due_ = true; }

 private:
  friend LoopThread;
  template <Watcher::Hook Watcher::* kHook>
  using Watchers =
      boost::intrusive::list<Watcher, boost::intrusive::member_hook<Watcher, Watcher::Hook, kHook>,
                             boost::intrusive::constant_time_size<false>>;

  bool runs_here() const {
    return current_ != nullptr && thread_.load(std::memory_order_relaxed) == current_;
  }
  bool has_work() const { return flush_due_ || any_posted_.load(); }
  int control(int operation, Watcher& watcher) const;
  void join(LoopThread& thread);
  void watch_all();
  void leave();
  void do_posted();
  void fire_timers(TimerQueue::TimePoint now);

  static constinit thread_local LoopThread* current_;

  Owner& owner_;
  std::atomic<LoopThread*> thread_{nullptr};  // null before the start, during a move, and after the stop
  std::atomic<bool> any_posted_{false};
  bool work_due_ = false;
  bool flush_due_ = false;
  bool stopped_ = false;
  Watchers<&Watcher::in_loop_> watchers_;
  Watchers<&Watcher::urgent_> urgent_;
  TimerQueue timers_;
  TimerQueue::Handle watch_again_;
  std::vector<Work> running_;
  Mutex mutex_;
  std::vector<Work> posted_ GUARDED_BY(mutex_);
};

}  // namespace tributary::net
