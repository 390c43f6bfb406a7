// Bounds how long a request waits for the cluster's active controller. To a client, a longer wait would look
// like an outage, because its later requests on the same connection wait too.
#pragma once
#include <chrono>
#include <functional>
#include <memory>
#include <utility>

#include "shard/request.h"
#include "shard/shard.h"

namespace tributary::broker {

using Answer = std::function<void(Request&)>;

// Returns the function that answers the request, from any thread. If it is not called soon, `late` answers,
// and the function does nothing any more. Both answers run on the request's shard. Call this there.
inline std::function<void(Answer)> answer_in_time(RequestPtr request, Answer late) {
  constexpr auto kLongest = std::chrono::seconds(1);
  struct Waiting {
    RequestPtr request;  // null: answered
    net::TimerQueue::Handle timer;
    void end(const Answer& answer) {
      timer.cancel();
      if (const RequestPtr asked = std::exchange(request, nullptr)) answer(*asked);
    }
  };
  Shard& home = request->shard();
  const auto waiting = std::make_shared<Waiting>(std::move(request));
  // The controller of a single node always answers.
  if (!home.node().is_single_node)
    waiting->timer = home.timers().after(kLongest, [waiting, late = std::move(late)] { waiting->end(late); });
  return [&home, waiting](Answer answer) {
    home.post([waiting, answer = std::move(answer)] { waiting->end(answer); });
  };
}

}  // namespace tributary::broker
