#include "tributary/net/delays.h"

#include <boost/asio/io_context.hpp>

namespace tributary::net {
namespace {

// One long stall must not put off the next failover for long.
constexpr std::chrono::milliseconds kLongestDelay{1000};
constexpr std::chrono::seconds kHalfLife{10};

struct DelayService final : boost::asio::execution_context::service {
  using key_type = DelayService;
  explicit DelayService(boost::asio::execution_context& loop) : service(loop) {}
  void shutdown() override {}

  Delays delays;
};

}  // namespace

void Delays::note(Clock::duration delay, Clock::time_point now) {
  const auto counted = std::min(std::chrono::floor<std::chrono::milliseconds>(delay), kLongestDelay);
  if (counted < std::max(kLeast, worst(now))) return;
  seen_ = now;
  worst_ = counted;
}

std::chrono::milliseconds Delays::worst(Clock::time_point now) const {
  constexpr int64_t kMostHalvings = 10;
  const std::chrono::milliseconds noted = worst_;
  const auto left = noted / (1 << std::clamp<int64_t>((now - seen_.load()) / kHalfLife, 0, kMostHalvings));
  return left < kLeast ? std::chrono::milliseconds(0) : left;
}

Delays& delays_of(boost::asio::io_context& loop) {
  return boost::asio::use_service<DelayService>(static_cast<boost::asio::execution_context&>(loop)).delays;
}

}  // namespace tributary::net
