#include "sim/broker_life/machine.h"

namespace tributary::sim {

using control::BrokerLife;
using wire::ErrorCode;

namespace {

constexpr int64_t kSleepMs = 12'000;

control::BrokerLifecycleOptions spoilt(control::BrokerLifecycleOptions options, Planted planted) {
  if (planted == Planted::kStaysTooLong) options.shutdown_timeout_ms *= 4;
  return options;
}

}  // namespace

LifeMachine::LifeMachine(control::BrokerLifecycleOptions options, Planted planted)
    : planted_(planted), life_(spoilt(std::move(options), planted)) {}

BrokerLife LifeMachine::state() const {
  const bool early = is(Planted::kRunsTooEarly) && life_.state() == BrokerLife::kRecovery;
  return early ? BrokerLife::kRunning : life_.state();
}

int64_t LifeMachine::epoch() const {
  return life_.epoch() >= 0 && is(Planted::kTakesAnotherEpoch) ? life_.epoch() + 1 : life_.epoch();
}

std::optional<LifeMachine::OutgoingRequest> LifeMachine::next(int64_t now_ms) {
  if (is(Planted::kSleeps) && now_ms < sleeps_until_) return std::nullopt;
  auto question = life_.next(now_ms);
  if (!question) return question;
  if (auto* beat = std::get_if<wire::BrokerHeartbeatRequest>(&*question)) spoil(*beat);
  return question;
}

bool LifeMachine::would_ask(int64_t now_ms) const {
  if (is(Planted::kTwoQuestions)) return now_ms % 1000 == 0;
  auto copy = life_;
  return copy.next(now_ms).has_value();
}

void LifeMachine::spoil(wire::BrokerHeartbeatRequest& request) const {
  if (is(Planted::kAsksUnready)) request.want_fence = false;
  if (is(Planted::kCordonsUnasked) && !request.cordoned_log_dirs) request.cordoned_log_dirs.emplace();
}

int64_t LifeMachine::wake_time() const {
  if (is(Planted::kSpins) && state() == BrokerLife::kRecovery) return 0;
  return is(Planted::kSleeps) ? std::max(life_.wake_time(), sleeps_until_) : life_.wake_time();
}

Status LifeMachine::on_answer(wire::BrokerRegistrationResponse response, int64_t now_ms) {
  if (is(Planted::kEndsWhereItMayWait) && response.error_code == ErrorCode::kDuplicateBrokerRegistration)
    response.error_code = ErrorCode::kInvalidRegistration;
  if (is(Planted::kGoesOnWhereItMustEnd) && response.error_code == ErrorCode::kInconsistentClusterId)
    response.error_code = ErrorCode::kRequestTimedOut;
  return life_.on_answer(response, now_ms);
}

Status LifeMachine::on_answer(wire::BrokerHeartbeatResponse response, int64_t now_ms) {
  if (is(Planted::kKeepsStaleEpoch) && response.error_code == ErrorCode::kStaleBrokerEpoch)
    response.error_code = ErrorCode::kRequestTimedOut;
  if (is(Planted::kSleeps) && state() == BrokerLife::kRunning) sleeps_until_ = now_ms + kSleepMs;
  return life_.on_answer(response, now_ms);
}

void LifeMachine::set_offline_directories(std::vector<Uuid> ids, int64_t now_ms) {
  if (!is(Planted::kForgetsOffline)) life_.set_offline_directories(std::move(ids), now_ms);
}

void LifeMachine::set_cordoned_directories(std::vector<Uuid> ids, int64_t now_ms) {
  life_.set_cordoned_directories(std::move(ids), now_ms);
}

}  // namespace tributary::sim
