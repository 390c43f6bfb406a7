#include "tributary/net/shard_threads.h"

#include <spdlog/spdlog.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

#include "loop_thread.h"
#include "tributary/base/mutex.h"
#include "tributary/net/thread_balance.h"

namespace tributary::net {

namespace {

using TimePoint = TimerQueue::TimePoint;

// Returns for how long the machine's CPUs have had nothing to run, all added up.
std::optional<double> idle_seconds() {
  std::ifstream file("/proc/stat");
  std::string label;
  double user = 0, nice = 0, system = 0, idle = 0, waiting_for_disk = 0;
  if (!(file >> label >> user >> nice >> system >> idle >> waiting_for_disk)) return std::nullopt;
  return (idle + waiting_for_disk) / static_cast<double>(::sysconf(_SC_CLK_TCK));
}

}  // namespace

class ShardThreads::Impl final : public LoopThread::Host {
 public:
  Impl(std::vector<ShardLoop*> loops, Sharing sharing)
      : loops_(std::move(loops)),
        sharing_(loops_.size() > 1 ? sharing : Sharing::kNever),
        running_(loops_.size()) {
    threads.reserve(loops_.size());
    for (size_t i = 0; i < loops_.size(); ++i) threads.push_back(std::make_unique<LoopThread>(*this));
    seen_.resize(loops_.size());
  }

  void start();

  std::vector<std::unique_ptr<LoopThread>> threads;
  Counter moves;

 private:
  struct Seen {
    std::chrono::nanoseconds busy_time{};
    uint64_t turns = 0;
  };

  TimePoint after_turn(TimePoint now) override;
  void on_moved() override { --moving_; }
  void on_stopped(size_t loops) override;
  void review(TimePoint now);
  std::vector<ThreadLoad> measure(std::chrono::nanoseconds period) REQUIRES(reviewing_);
  std::optional<double> idle_cpus(std::span<const ThreadLoad> loads, std::chrono::nanoseconds period)
      REQUIRES(reviewing_);
  void carry_out(const ShardMove& move, std::span<const ThreadLoad> loads);

  const std::vector<ShardLoop*> loops_;
  const Sharing sharing_;
  std::atomic<size_t> running_;  // loops
  std::atomic<size_t> moving_{0};
  std::atomic<bool> is_spread_{false};
  std::atomic<TimePoint> next_review_{TimePoint::max()};

  Mutex reviewing_;
  TimePoint reviewed_ GUARDED_BY(reviewing_);
  std::vector<Seen> seen_ GUARDED_BY(reviewing_);
  std::optional<double> idle_seconds_ GUARDED_BY(reviewing_);
  ThreadBalance balance_ GUARDED_BY(reviewing_);
  Random random_ GUARDED_BY(reviewing_) = Random::from_system();
};

void ShardThreads::Impl::start() {
  const Lock lock(reviewing_);
  for (size_t i = 0; i < threads.size(); ++i) {
    LoopThread::Loops own{loops_[i]};
    if (sharing_ == Sharing::kAdaptive) own = i == 0 ? loops_ : LoopThread::Loops{};
    threads[i]->start(fmt::format("network-{}", i), std::move(own));
  }
  reviewed_ = TimerQueue::Clock::now();
  if (sharing_ != Sharing::kNever) next_review_ = reviewed_ + ThreadBalance::kPeriod;
}

// Threads that have fallen idle must wake up, or they would never be joined.
TimePoint ShardThreads::Impl::after_turn(TimePoint now) {
  if (now >= next_review_.load(std::memory_order_relaxed)) review(now);
  return is_spread_.load(std::memory_order_relaxed) ? now + ThreadBalance::kPeriod : TimePoint::max();
}

void ShardThreads::Impl::on_stopped(size_t loops) {
  if (running_.fetch_sub(loops) != loops) return;
  for (const auto& thread : threads) thread->finish();
}

void ShardThreads::Impl::review(TimePoint now) {
  if (!reviewing_.try_lock()) return;
  const Lock lock(reviewing_, std::adopt_lock);
  if (now < next_review_.load() || moving_ > 0 || running_ < loops_.size()) return;
  const std::chrono::nanoseconds period = now - std::exchange(reviewed_, now);
  next_review_ = now + ThreadBalance::kPeriod;
  const std::vector<ThreadLoad> loads = measure(period);
  const std::vector<ShardMove> due = sharing_ == Sharing::kRandom
                                         ? random_move(loads, random_)
                                         : balance_.review(loads, idle_cpus(loads, period), period);
  is_spread_ = !due.empty() || std::ranges::count(loads, loops_.size(), &ThreadLoad::shards) == 0;
  for (const ShardMove& move : due) carry_out(move, loads);
}

std::vector<ThreadLoad> ShardThreads::Impl::measure(std::chrono::nanoseconds period) {
  std::vector<ThreadLoad> loads(threads.size());
  for (size_t i = 0; i < threads.size(); ++i) {
    loads[i].shards = threads[i]->loop_count();
    if (loads[i].shards == 0) continue;
    const Seen before = std::exchange(seen_[i], {threads[i]->busy_time(reviewed_), threads[i]->turns()});
    loads[i] = load_of(loads[i].shards, seen_[i].busy_time - before.busy_time, seen_[i].turns - before.turns,
                       period);
  }
  return loads;
}

// Asks the kernel only while a thread could use help, so the answer is known from the second such period on.
// Where the kernel does not tell, there may be idle CPUs.
std::optional<double> ShardThreads::Impl::idle_cpus(std::span<const ThreadLoad> loads,
                                                    std::chrono::nanoseconds period) {
  const bool matters =
      std::ranges::any_of(loads, [](const auto& one) { return one.is_busy() && one.shards > 1; });
  const auto before = std::exchange(idle_seconds_, matters ? idle_seconds() : std::nullopt);
  if (matters && !idle_seconds_) return static_cast<double>(threads.size());
  if (!before || !idle_seconds_) return std::nullopt;
  return (*idle_seconds_ - *before) / std::chrono::duration<double>(period).count();
}

void ShardThreads::Impl::carry_out(const ShardMove& move, std::span<const ThreadLoad> loads) {
  spdlog::log(sharing_ == Sharing::kRandom ? spdlog::level::debug : spdlog::level::info,
              "moving {} of {} shards from thread network-{} ({:.0f} % busy, {} us per event-loop iteration) "
              "to network-{}",
              move.shards, loads[move.from].shards, move.from, 100 * loads[move.from].busy,
              loads[move.from].turn / std::chrono::microseconds(1), move.to);
  ++moving_;
  moves.add();
  threads[move.from]->give(move.shards, *threads[move.to]);
}

ShardThreads::ShardThreads(std::vector<ShardLoop*> loops, Sharing sharing)
    : impl_(std::make_unique<Impl>(std::move(loops), sharing)) {}

ShardThreads::~ShardThreads() = default;

Status ShardThreads::open() {
  for (const auto& thread : impl_->threads) TRIBUTARY_TRY(thread->open());
  return {};
}

void ShardThreads::start() { impl_->start(); }

void ShardThreads::join() {
  for (const auto& thread : impl_->threads) thread->join();
}

size_t ShardThreads::active() const {
  return static_cast<size_t>(
      std::ranges::count_if(impl_->threads, [](const auto& thread) { return thread->loop_count() > 0; }));
}

uint64_t ShardThreads::moves() const { return impl_->moves.value(); }

}  // namespace tributary::net
