// A timer of an event loop. It cancels itself when it is destroyed or set again: the work does not run then,
// even if it was already due. So the work may refer to the timer's owner. Only the loop's thread uses it.
#pragma once
#include <chrono>
#include <functional>
#include <memory>

#include "tributary/net/work.h"

namespace boost::asio {
class io_context;
}

namespace tributary::net {

class Timer {
 public:
  explicit Timer(boost::asio::io_context& loop);
  Timer(Timer&&) = default;

  void after(std::chrono::nanoseconds delay, Work work);
  // `interval` is the time from the end of one run to the next.
  void every(std::chrono::nanoseconds interval, std::function<void()> work);
  void cancel();
  void hurry();  // the work runs without its remaining delay
  std::chrono::nanoseconds time_left() const;

 private:
  struct State;
  std::shared_ptr<State> state_;
};

}  // namespace tributary::net
