#include "safe_stop.h"

#include <spdlog/spdlog.h>

#include "own_node.h"
#include "tributary/ops/stop_turn.h"

namespace tributary {
namespace {

constexpr std::chrono::milliseconds kBetweenSurveys{500};
// A broker that hangs, or has lost its address, is of no use to clients.
constexpr std::chrono::seconds kLongestOutOfReach{20};

// In both functions the new intent appears before the old one goes: a broker that shows none means to stay.
void show_claim(broker::Broker& broker) {
  broker.raise_warning(ops::kStopsNext,
                       "this broker was asked to stop, and will stop if the other brokers can take over");
  broker.clear_warning(ops::kWaitsToStop);
}

void show_wait(broker::Broker& broker, const std::string& reason, std::chrono::seconds left) {
  broker.raise_warning(ops::kWaitsToStop,
                       fmt::format("this broker was asked to stop, but keeps serving for up to {} s "
                                   "(safe.shutdown.timeout.ms): {}; see: tributary broker can-stop {}",
                                   left.count(), reason, raw(broker.node_id())));
  broker.clear_warning(ops::kStopsNext);
}

}  // namespace

void wait_for_safe_stop(broker::Broker& broker, std::chrono::milliseconds timeout,
                        const std::future<void>& failure) {
  using Step = ops::StopTurn::Step;
  const auto cluster = own_cluster(broker);
  if (timeout.count() == 0 || !cluster) return;
  auto reached = std::chrono::steady_clock::now();
  const auto end = reached + timeout;
  show_claim(broker);
  for (std::chrono::milliseconds pause{0}; failure.wait_for(pause) == std::future_status::timeout;
       pause = kBetweenSurveys) {
    const ops::StopTurn turn = ops::ask_stop_turn(*cluster, raw(broker.node_id()));
    if (turn.step == Step::kStop) return;
    const auto now = std::chrono::steady_clock::now();
    if (turn.reaches_itself && broker.alive()) reached = now;
    if (now - reached > kLongestOutOfReach)
      return spdlog::error("this broker is stopping without waiting any longer: {}", turn.reason);
    const auto left = std::chrono::ceil<std::chrono::seconds>(end - now);
    if (left.count() <= 0) {
      spdlog::error(
          "safe.shutdown.timeout.ms has expired, so this broker stops although clients may need it");
      return show_claim(broker);
    }
    if (turn.step == Step::kClaim)
      show_claim(broker);
    else
      show_wait(broker, turn.reason, left);
  }
}

void end_if_hung(const broker::Broker& broker) {
  const auto end = std::chrono::steady_clock::now() + kLongestOutOfReach;
  while (!broker.alive()) {
    if (std::chrono::steady_clock::now() < end) continue;
    spdlog::critical(
        "a network thread is unresponsive, so this broker exits without closing its logs; they will be "
        "recovered at the next start");
    std::_Exit(1);
  }
}

}  // namespace tributary
