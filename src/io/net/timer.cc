#include "tributary/net/timer.h"

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "tributary/net/delays.h"

namespace tributary::net {

struct Timer::State : std::enable_shared_from_this<State> {
  explicit State(boost::asio::io_context& loop) : timer(loop), delays(delays_of(loop)) {}

  void after(std::chrono::nanoseconds delay, Work work) {
    timer.expires_after(delay);
    timer.async_wait([weak = weak_from_this(), own = ++setting,
                      work = std::move(work)](const boost::system::error_code&) mutable {
      if (const auto state = weak.lock(); !state || !state->is_due(own)) return;
      work();
    });
  }

  bool is_due(uint64_t own) {
    if (setting == own) delays.note(Delays::Clock::now() - timer.expiry());
    return setting == own;
  }

  void every(std::chrono::nanoseconds interval, std::function<void()> work) {
    after(interval, [weak = weak_from_this(), own = setting + 1, interval, work = std::move(work)]() mutable {
      work();
      if (const auto state = weak.lock(); state && state->setting == own)
        state->every(interval, std::move(work));
    });
  }

  boost::asio::steady_timer timer;
  Delays& delays;
  uint64_t setting = 0;  // counts how often it was set or cancelled
};

Timer::Timer(boost::asio::io_context& loop) : state_(std::make_shared<State>(loop)) {}

void Timer::after(std::chrono::nanoseconds delay, Work work) { state_->after(delay, std::move(work)); }

void Timer::every(std::chrono::nanoseconds interval, std::function<void()> work) {
  state_->every(interval, std::move(work));
}

void Timer::cancel() {
  ++state_->setting;
  hurry();
}

void Timer::hurry() { state_->timer.cancel(); }

std::chrono::nanoseconds Timer::time_left() const {
  return state_->timer.expiry() - std::chrono::steady_clock::now();
}

}  // namespace tributary::net
