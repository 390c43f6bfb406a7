// A thread that runs the loops of some shards, with one epoll for all their descriptors.
//
// Descriptors are registered once, level-triggered. Asio's reactor would arm a descriptor for every wait, and
// poll again for work that a handler posts. These are two of the six system calls of a small request.
#pragma once
#include <poll.h>
#include <atomic>
#include <string>
#include <thread>
#include <vector>

#include "tributary/base/descriptor.h"
#include "tributary/base/metrics.h"
#include "tributary/base/mutex.h"
#include "tributary/net/shard_loop.h"

namespace tributary::net {

class LoopThread {
 public:
  using Loops = std::vector<ShardLoop*>;

  // Called on the thread, between turns.
  class Host {
   public:
    virtual ~Host() = default;
    // Returns the latest time for the next call.
    virtual TimerQueue::TimePoint after_turn(TimerQueue::TimePoint now) = 0;
    virtual void on_moved() = 0;  // an order of give() has been carried out
    virtual void on_stopped(size_t loops) = 0;
  };

  explicit LoopThread(Host& host) : host_(host) {}

  Status open();
  void start(std::string name, Loops loops);
  void finish();  // any thread; to be called when no thread has a loop any more
  void join();

  // Any thread may call these.
  // Orders the thread to hand its last `count` loops to `other`, at the end of its turn.
  void give(size_t count, LoopThread& other);
  size_t loop_count() const { return loop_count_.load(); }
  uint64_t turns() const { return turns_.value(); }
  // The time outside of its waits for events, also that in which it has waited for a CPU or a disk.
  std::chrono::nanoseconds busy_time(TimerQueue::TimePoint now) const;
  void wake_if_asleep() const;

  // For its loops.
  int epoll() const { return epoll_.get(); }
  const Loops& loops() const { return loops_; }

 private:
  void run();
  void wait(TimerQueue::TimePoint latest);
  void adapt_batch(std::chrono::nanoseconds last_turn);
  void serve_urgent();
  int timeout_ms(TimerQueue::TimePoint now, TimerQueue::TimePoint latest) const;
  void end_turn();
  void drop_stopped();
  void order(Work work);
  void carry_out_orders();
  void hand_over(size_t count, LoopThread& other);
  void take(const Loops& loops);

  Host& host_;
  Descriptor epoll_;
  Descriptor wake_;
  Loops loops_;
  Loops working_;  // in this round of the turn
  bool finished_ = false;
  static constexpr int kLargestBatch = 128;
  int batch_ = kLargestBatch;  // how many ready descriptors a turn takes
  TimerQueue::TimePoint woke_;
  std::vector<pollfd> polled_;
  std::vector<ShardLoop::Watcher*> urgent_;  // in the same order
  Counter turns_;
  // During a turn, its beginning is subtracted, which makes this negative.
  std::atomic<std::chrono::nanoseconds> busy_{};
  std::atomic<size_t> loop_count_{0};
  std::atomic<bool> asleep_{false};  // or about to fall asleep
  std::atomic<bool> any_orders_{false};
  Mutex mutex_;
  std::vector<Work> orders_ GUARDED_BY(mutex_);
  std::thread thread_;
};

}  // namespace tributary::net
