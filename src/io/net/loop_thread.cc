#include "loop_thread.h"

#include <pthread.h>
#include <sys/eventfd.h>

#include <array>
#include <cerrno>
#include <cstring>

namespace tributary::net {

namespace {
// Enough for a write, the fetches that it wakes, and what waits for those. More would delay the responses.
constexpr int kRoundsOfTurn = 3;
}  // namespace

Status LoopThread::open() {
  epoll_ = Descriptor(::epoll_create1(EPOLL_CLOEXEC));
  wake_ = Descriptor(::eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC));
  // Edge-triggered, so each write is an event and nobody has to read the counter.
  epoll_event event{.events = EPOLLIN | EPOLLET, .data = {}};
  if (!epoll_ || !wake_ || ::epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, wake_.get(), &event) < 0)
    return fail(
        Errc::kIo,
        fmt::format(
            "cannot start a network thread: {}; lower network.threads, or raise the limit on open files",
            std::strerror(errno)));
  return {};
}

void LoopThread::start(std::string name, Loops loops) {
  loop_count_ = loops.size();
  thread_ = std::thread([this, name = std::move(name), loops = std::move(loops)] {
    ::pthread_setname_np(::pthread_self(), name.c_str());
    ShardLoop::current_ = this;
    take(loops);
    run();
  });
}

void LoopThread::finish() {
  order([this] { finished_ = true; });
}

void LoopThread::join() {
  if (thread_.joinable()) thread_.join();
}

std::chrono::nanoseconds LoopThread::busy_time(TimerQueue::TimePoint now) const {
  const std::chrono::nanoseconds busy = busy_.load(std::memory_order_relaxed);
  return busy.count() < 0 ? busy + now.time_since_epoch() : busy;
}

// ---- turns

void LoopThread::run() {
  TimerQueue::TimePoint latest = TimerQueue::Clock::now();
  while (!finished_) {
    wait(latest);
    const TimerQueue::TimePoint now = TimerQueue::Clock::now();
    for (ShardLoop* loop : loops_) {
      loop->fire_timers(now);
      loop->do_posted();
    }
    drop_stopped();
    end_turn();
    turns_.add_unshared();
    carry_out_orders();
    latest = host_.after_turn(now);
    if (loops_.empty()) latest = TimerQueue::TimePoint::max();
  }
}

void LoopThread::wait(TimerQueue::TimePoint latest) {
  std::array<epoll_event, kLargestBatch> events;
  const TimerQueue::TimePoint now = TimerQueue::Clock::now();
  const std::chrono::nanoseconds busy = busy_time(now);
  busy_.store(busy, std::memory_order_relaxed);
  adapt_batch(now - woke_);
  asleep_.store(true);
  const int count = ::epoll_wait(epoll_.get(), events.data(), batch_, timeout_ms(now, latest));
  asleep_.store(false);
  woke_ = TimerQueue::Clock::now();
  busy_.store(busy - woke_.time_since_epoch(), std::memory_order_relaxed);
  for (int i = 0; i < count; ++i) {
    const epoll_event& event = events[static_cast<size_t>(i)];
    if (event.data.ptr != nullptr) static_cast<ShardLoop::Watcher*>(event.data.ptr)->on_ready(event.events);
  }
  if (count == batch_) serve_urgent();
}

// Short turns keep timers and other nodes from waiting for an overload. The kernel hands out the ready
// descriptors in turn, so all clients slow down alike, and their requests wait in their sockets.
void LoopThread::adapt_batch(std::chrono::nanoseconds last_turn) {
  constexpr std::chrono::milliseconds kLongTurn{4};
  constexpr int kSmallestBatch = 2;
  if (last_turn > kLongTurn) batch_ = std::max(batch_ / 2, kSmallestBatch);
  if (last_turn < kLongTurn / 2) batch_ = std::min(batch_ + 1, kLargestBatch);
}

void LoopThread::serve_urgent() {
  constexpr size_t kMostUrgent = 256;  // any client can pose as a follower in an open cluster
  static_assert(POLLIN == EPOLLIN && POLLOUT == EPOLLOUT && POLLERR == EPOLLERR && POLLHUP == EPOLLHUP);
  polled_.clear();
  urgent_.clear();
  for (ShardLoop* loop : loops_) {
    for (ShardLoop::Watcher& watcher : loop->urgent_) {
      if (urgent_.size() == kMostUrgent) break;
      polled_.push_back({watcher.watched_, static_cast<int16_t>(watcher.events_), 0});
      urgent_.push_back(&watcher);
    }
  }
  if (polled_.empty() || ::poll(polled_.data(), polled_.size(), 0) <= 0) return;
  for (size_t i = 0; i < polled_.size(); ++i) {
    if (polled_[i].revents != 0) urgent_[i]->on_ready(static_cast<uint32_t>(polled_[i].revents));
  }
}

int LoopThread::timeout_ms(TimerQueue::TimePoint now, TimerQueue::TimePoint latest) const {
  if (any_orders_.load()) return 0;
  for (const ShardLoop* loop : loops_) {
    if (loop->has_work()) return 0;
    latest = std::min(latest, loop->timers_.next().value_or(latest));
  }
  if (latest == TimerQueue::TimePoint::max()) return -1;
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(latest - now).count();
  return static_cast<int>(std::clamp<int64_t>(left, 0, INT32_MAX));
}

void LoopThread::wake_if_asleep() const {
  const uint64_t one = 1;
  if (asleep_.load()) [[maybe_unused]]
    const ssize_t written = ::write(wake_.get(), &one, sizeof one);
}

void LoopThread::end_turn() {
  for (int round = 0; round < kRoundsOfTurn; ++round) {
    working_.clear();
    for (ShardLoop* loop : loops_) {
      if (std::exchange(loop->work_due_, false)) working_.push_back(loop);
    }
    if (working_.empty()) break;
    for (ShardLoop* loop : working_) loop->owner_.write_staged();
    for (ShardLoop* loop : working_) loop->owner_.run_scheduled();
  }
  for (ShardLoop* loop : loops_) {
    if (std::exchange(loop->flush_due_, loop->work_due_)) loop->owner_.flush_connections();
  }
}

void LoopThread::drop_stopped() {
  const size_t stopped = std::erase_if(loops_, [](ShardLoop* loop) {
    if (loop->stopped_) loop->leave();
    return loop->stopped_;
  });
  if (stopped == 0) return;
  loop_count_ = loops_.size();
  host_.on_stopped(stopped);
}

// ---- moves

void LoopThread::order(Work work) {
  {
    const Lock lock(mutex_);
    orders_.push_back(std::move(work));
  }
  any_orders_.store(true);
  wake_if_asleep();
}

void LoopThread::carry_out_orders() {
  if (!any_orders_.load(std::memory_order_relaxed) || !any_orders_.exchange(false)) return;
  std::vector<Work> orders;
  {
    const Lock lock(mutex_);
    orders.swap(orders_);
  }
  for (Work& work : orders) work();
}

void LoopThread::give(size_t count, LoopThread& other) {
  order([this, count, &other] { hand_over(count, other); });
}

void LoopThread::hand_over(size_t count, LoopThread& other) {
  const auto first = loops_.end() - static_cast<ptrdiff_t>(std::min(count, loops_.size()));
  Loops leaving(first, loops_.end());
  for (ShardLoop* loop : leaving) loop->owner_.before_move();
  for (ShardLoop* loop : leaving) loop->leave();
  loops_.erase(first, loops_.end());
  loop_count_ = loops_.size();
  other.order([&other, arriving = std::move(leaving)] {
    other.take(arriving);
    for (ShardLoop* loop : arriving) loop->owner_.after_move();
    other.host_.on_moved();
  });
}

void LoopThread::take(const Loops& loops) {
  loops_.insert(loops_.end(), loops.begin(), loops.end());
  loop_count_ = loops_.size();
  for (ShardLoop* loop : loops) loop->join(*this);
}

}  // namespace tributary::net
