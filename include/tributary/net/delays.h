// How late a node's threads have been lately, and with them its messages. Its timeouts grow by an allowance
// for that, so that neither a busy machine nor a throttled one passes for a dead one. Any thread.
#pragma once
#include <atomic>
#include <chrono>
#include <cstdint>

namespace boost::asio {
class io_context;
}

namespace tributary::net {

class Delays {
 public:
  using Clock = std::chrono::steady_clock;
  static constexpr std::chrono::milliseconds kLeast{25};  // idle machines have shorter ones, too

  // A thread has got to its work so late.
  void note(Clock::duration delay, Clock::time_point now = Clock::now());
  // A peer has answered so late, which includes delays on both sides.
  void note_answer(Clock::duration delay) { note(delay / 2); }

  // The longest recent delay, up to a second. It is halved every ten seconds.
  std::chrono::milliseconds worst(Clock::time_point now = Clock::now()) const;
  // What to add to a timeout. It covers the threads that two requests and their responses pass.
  int64_t allowance_ms() const { return 8 * worst().count(); }

 private:
  // If two threads write at once, the smaller delay may win.
  std::atomic<std::chrono::milliseconds> worst_{};
  std::atomic<Clock::time_point> seen_{};
};

// Those of the node whose loop this is. Its timers note theirs.
Delays& delays_of(boost::asio::io_context& loop);

}  // namespace tributary::net
