// Limits how long a shard waits for an answer.
#pragma once
#include <functional>
#include <memory>

#include "shard/shard.h"

namespace tributary::broker {

// Returns a function that passes its first call on to `done`. If there is none in time, `done` gets `late`.
// Call both on the shard.
template <typename... Values, typename... Late>
std::function<void(Values...)> within(Shard& here, std::chrono::milliseconds time,
                                      std::function<void(Values...)> done, const Late&... late) {
  struct Wait {
    std::function<void(Values...)> done;
    net::TimerQueue::Handle timer = {};
  };
  const auto wait = std::make_shared<Wait>(Wait{std::move(done)});
  auto once = [wait](Values... values) {
    wait->timer.cancel();
    if (const auto first = std::exchange(wait->done, nullptr)) first(std::move(values)...);
  };
  wait->timer = here.timers().after(time, [once, late...] { once(late...); });
  return once;
}

}  // namespace tributary::broker
