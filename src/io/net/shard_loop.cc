#include "tributary/net/shard_loop.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "loop_thread.h"
#include "tributary/net/delays.h"

namespace tributary::net {

constinit thread_local LoopThread* ShardLoop::current_ = nullptr;

// A thread says that it sleeps, or takes the loop, before it looks at any_posted_. So either it sees this
// work, or it is woken here.
void ShardLoop::post(Work work) {
  {
    const Lock lock(mutex_);
    posted_.push_back(std::move(work));
  }
  if (any_posted_.exchange(true)) return;
  if (LoopThread* thread = thread_.load()) thread->wake_if_asleep();
}

// Work that is posted in the meantime waits for the next turn, so that descriptors and timers get theirs.
void ShardLoop::do_posted() {
  if (!any_posted_.load(std::memory_order_relaxed) || !any_posted_.exchange(false)) return;
  {
    const Lock lock(mutex_);
    running_.swap(posted_);
  }
  for (Work& work : running_) {
    if (stopped_) return;  // drop_handlers() destroys the rest
    work();
  }
  running_.clear();
}

void ShardLoop::fire_timers(TimerQueue::TimePoint now) {
  const auto due = timers_.next();
  if (stopped_ || !due || *due > now) return;
  if (now - *due >= Delays::kLeast) owner_.note_delay(now - *due);
  timers_.fire(now);
}

void ShardLoop::drop_handlers() {
  timers_.stop();
  running_.clear();
  // Destroying work may post more work.
  for (;;) {
    std::vector<Work> left;
    const Lock lock(mutex_);  // ends before `left`
    left.swap(posted_);
    if (left.empty()) return;
  }
}

ShardLoop::Owner& ShardLoop::first_of_thread() const {
  if (!runs_here() || stopped_) return owner_;
  return (*std::ranges::find(current_->loops(), false, &ShardLoop::stopped_))->owner_;
}

// Returns errno. A loop without a thread only remembers its watchers.
int ShardLoop::control(int operation, Watcher& watcher) const {
  const LoopThread* thread = thread_.load(std::memory_order_relaxed);
  epoll_event event{.events = watcher.events_, .data = {.ptr = &watcher}};
  return thread == nullptr || ::epoll_ctl(thread->epoll(), operation, watcher.watched_, &event) == 0 ? 0
                                                                                                     : errno;
}

Status ShardLoop::watch(int descriptor, uint32_t events, Watcher& watcher) {
  TRIBUTARY_ASSERT(!watcher.in_loop_.is_linked(), "a watcher has one descriptor at a time");
  watcher.watched_ = descriptor;
  watcher.events_ = events;
  if (const int error = control(EPOLL_CTL_ADD, watcher))
    return fail(Errc::kIo, fmt::format("epoll: {}", std::strerror(error)));
  watchers_.push_back(watcher);
  if (watcher.is_urgent_) urgent_.push_back(watcher);
  return {};
}

void ShardLoop::change(Watcher& watcher, uint32_t events) {
  watcher.events_ = events;
  if (watcher.in_loop_.is_linked()) control(EPOLL_CTL_MOD, watcher);
}

void ShardLoop::forget(Watcher& watcher) {
  if (!watcher.in_loop_.is_linked()) return;
  control(EPOLL_CTL_DEL, watcher);
  watcher.in_loop_.unlink();
  watcher.urgent_.unlink();
}

void ShardLoop::make_urgent(Watcher& watcher) {
  if (!std::exchange(watcher.is_urgent_, true) && watcher.in_loop_.is_linked()) urgent_.push_back(watcher);
}

void ShardLoop::join(LoopThread& thread) {
  thread_.store(&thread);
  watch_all();
}

// The kernel may lack memory, or others may have used up fs.epoll.max_user_watches during the move.
void ShardLoop::watch_all() {
  int failure = 0;
  for (Watcher& watcher : watchers_) {
    if (const int error = control(EPOLL_CTL_ADD, watcher); error != 0 && error != EEXIST) failure = error;
  }
  if (failure == 0) return;
  spdlog::error("some connections are delayed, because they cannot be added to epoll: {}; will retry",
                std::strerror(failure));
  watch_again_ = timers_.after(std::chrono::seconds(1), [this] { watch_all(); });
}

void ShardLoop::leave() {
  watch_again_.cancel();
  for (Watcher& watcher : watchers_) control(EPOLL_CTL_DEL, watcher);
  thread_.store(nullptr);
}

}  // namespace tributary::net
