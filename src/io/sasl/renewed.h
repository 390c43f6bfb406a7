// A token or ticket from a third party, which is fetched again before it expires. Any thread.
#pragma once
#include <atomic>
#include <functional>
#include <memory>
#include <thread>

#include "tributary/base/clock.h"
#include "tributary/base/mutex.h"
#include "tributary/base/result.h"

namespace tributary::sasl {

template <typename T>
class Renewed {
 public:
  struct Fetched {
    std::shared_ptr<const T> value;
    int64_t lifetime_ms = 0;
  };
  // Blocks. It runs on a thread of its own, and should end soon after `cancelled` is set.
  using Fetch = std::function<Result<Fetched>(const std::atomic<bool>& cancelled)>;

  // `clock` must outlive it.
  Renewed(const Clock& clock, Fetch fetch) : clock_(clock), fetch_(std::move(fetch)) {}
  ~Renewed() {
    cancelled_ = true;
    if (thread_.joinable()) thread_.join();
  }

  // If there is no valid value, this waits for one, or fails with kWouldBlock unless `may_block` is set.
  // While the third party fails, it returns that error.
  Result<std::shared_ptr<const T>> get(bool may_block) {
    Lock lock(mutex_);
    if (!is_fetching_ && now_ms() >= next_fetch_ms_) start();
    if (may_block && !is_valid()) finished_.wait(lock, [this]() REQUIRES(mutex_) { return !is_fetching_; });
    if (is_valid()) return value_;
    if (fault_) return tl::unexpected(*fault_);
    return fail(Errc::kWouldBlock, "waiting for a token or a ticket");
  }

  // A server has refused the value. The next get() fetches another one, unless this one is brand new.
  void distrust() {
    const Lock lock(mutex_);
    next_fetch_ms_ = std::min(next_fetch_ms_, fetched_ms_ + kPauseMs);
  }

 private:
  static constexpr int64_t kPauseMs = 1000;

  int64_t now_ms() const { return clock_.monotonic_ns() / 1'000'000; }
  bool is_valid() const REQUIRES(mutex_) { return value_ && now_ms() < expiry_ms_; }

  void start() REQUIRES(mutex_) {
    if (thread_.joinable()) thread_.join();  // it has finished
    is_fetching_ = true;
    thread_ = std::thread([this] { finish(fetch_(cancelled_)); });
  }

  void finish(Result<Fetched> fetched) {
    const Lock lock(mutex_);
    fetched_ms_ = now_ms();
    next_fetch_ms_ = fetched_ms_ + kPauseMs;
    fault_.reset();
    if (!fetched) {
      fault_ = std::move(fetched.error());
    } else if (fetched->lifetime_ms <= 0) {
      fault_ = Error{Errc::kDenied, "the token or ticket has expired already; compare the clocks"};
    } else {
      value_ = std::move(fetched->value);
      expiry_ms_ = fetched_ms_ + fetched->lifetime_ms;
      next_fetch_ms_ = fetched_ms_ + fetched->lifetime_ms / 5 * 4;
    }
    is_fetching_ = false;
    finished_.notify_all();
  }

  const Clock& clock_;
  const Fetch fetch_;
  std::atomic<bool> cancelled_ = false;
  Mutex mutex_;
  ConditionVariable finished_;
  std::shared_ptr<const T> value_ GUARDED_BY(mutex_);
  std::optional<Error> fault_ GUARDED_BY(mutex_);  // of the last fetch
  int64_t fetched_ms_ GUARDED_BY(mutex_) = 0, expiry_ms_ GUARDED_BY(mutex_) = 0;
  int64_t next_fetch_ms_ GUARDED_BY(mutex_) = INT64_MIN;
  bool is_fetching_ GUARDED_BY(mutex_) = false;
  std::thread thread_ GUARDED_BY(mutex_);
};

}  // namespace tributary::sasl
