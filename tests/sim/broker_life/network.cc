// What happens to a question between a process and the controllers, and what they make of it.
#include <fmt/format.h>

#include "sim/broker_life/process.h"

namespace tributary::sim {

using wire::ErrorCode;

namespace {

constexpr int kControllers = 3;
constexpr int64_t kQueueLimitMs = 1000;  // after which a controller refuses what waits
constexpr int64_t kLatestMs = 12'000;

}  // namespace

int64_t LifeRun::latency() { return 1 + some(random_.one_in(20) ? 60 : 4); }

bool LifeRun::cut_off(const Process& process) const {
  const auto until = cut_until_.find(process.incarnation());
  return until != cut_until_.end() && until->second > now_;
}

bool LifeRun::lost(const Process& process) {
  return cut_off(process) || (!healing_ && happens(random_, profile_.lost));
}

void LifeRun::send(Letter letter) {
  const auto delay = [this] {
    const bool late = !healing_ && happens(random_, profile_.late);
    return latency() + (late ? some(random_.one_in(2) ? 600 : kLatestMs) : 0);
  };
  if (lost(*letter.from)) return seen(Life::kRequestsLost);
  if (!healing_ && happens(random_, profile_.doubled)) {
    seen(Life::kDoubled);
    const int64_t behind = random_.one_in(2) ? some(kLatestMs) : 0;
    after(behind + delay(), [this, letter] { receive(letter); });
  }
  after(delay(), [this, letter] { receive(letter); });
}

void LifeRun::receive(Letter letter) {
  if (letter.controller != active_) {
    if (old_is_silent_) return seen(Life::kOldControllerSilent);
    letter.term = 0;
    return process(letter);
  }
  if (!letter.from->alive()) note_ghost(letter);
  if (const auto* beat = std::get_if<wire::BrokerHeartbeatRequest>(&letter.asked))
    controller_.note_contact(*beat, now_);
  letter.received_ms = now_;
  letter.term = term_;
  const int64_t wait = overloaded_until_ > now_ ? some(6000) : some(3);
  queue_free_at_ = std::max(queue_free_at_, now_ + wait);
  after(queue_free_at_ - now_, [this, letter] { process(letter); });
}

void LifeRun::note_ghost(const Letter& letter) {
  seen(std::holds_alternative<SentRegistration>(letter.asked) ? Life::kGhostRegistrations : Life::kGhosts);
}

void LifeRun::process(const Letter& letter) {
  const Answer answer = decide(letter);
  spread_metadata();
  reply(letter, answer);
}

LifeRun::Answer LifeRun::decide(const Letter& letter) {
  const bool led = letter.term == term_ && active_ >= 0;
  const bool expired = led && now_ - letter.received_ms > kQueueLimitMs;
  if (!led) seen(Life::kNotController);
  if (const auto* registration = std::get_if<SentRegistration>(&letter.asked)) {
    wire::BrokerRegistrationResponse refusal;
    refusal.error_code = ErrorCode::kNotController;
    return led ? decide_registration(*registration, expired) : refusal;
  }
  wire::BrokerHeartbeatResponse refusal;
  refusal.error_code = ErrorCode::kNotController;
  return led ? decide_beat(std::get<wire::BrokerHeartbeatRequest>(letter.asked), expired) : refusal;
}

LifeRun::Answer LifeRun::decide_registration(const SentRegistration& request, bool expired) {
  if (expired) {
    seen(Life::kOverloadedRegistrations);
    wire::BrokerRegistrationResponse refusal;
    refusal.error_code = ErrorCode::kRequestTimedOut;
    return refusal;
  }
  check_marker(request);
  const auto answer = controller_.register_broker(request, now_);
  if (answer.error_code == ErrorCode::kNone)
    by_incarnation_.at(request.incarnation)->note_given(answer.broker_epoch);
  return answer;
}

LifeRun::Answer LifeRun::decide_beat(const wire::BrokerHeartbeatRequest& request, bool expired) {
  if (!expired) return controller_.beat(request);
  seen(Life::kOverloadedBeats);
  return controller_.refuse_beat(request);
}

void LifeRun::reply(const Letter& letter, const Answer& answer) {
  if (lost(*letter.from)) {
    seen(Life::kAnswersLost);
    const auto* registered = std::get_if<wire::BrokerRegistrationResponse>(&answer);
    if (registered != nullptr && registered->error_code == ErrorCode::kNone)
      seen(Life::kLostRegistrationAnswers);
    return;
  }
  const bool late = !healing_ && happens(random_, profile_.late);
  after(latency() + (late ? some(kLatestMs) : 0),
        [to = letter.from, number = letter.number, answer] { to->deliver(number, answer); });
}

// ---- controllers

void LifeRun::fail_over() {
  if (active_ < 0) return;
  seen(Life::kFailovers);
  trace("the controller fails");
  const int next = (active_ + 1) % kControllers;
  active_ = -1;
  ++term_;
  old_is_silent_ = random_.one_in(2);
  if (random_.one_in(2)) tell_controller(-1, 1000);
  after(300 + some(2500), [this, next] {
    active_ = next;
    elect();
  });
}

void LifeRun::elect() {
  trace("another controller leads");
  controller_.activate(now_);
  tell_controller(active_, 2000);
}

void LifeRun::tell_controller(int controller, int64_t within_ms) {
  for (const ProcessPtr& process : processes_) {
    after(some(within_ms), [this, process, controller, term = term_] {
      if (term == term_ && active_ == controller) process->learn_controller(controller);
    });
  }
}

// Each reads the log at its own pace.
void LifeRun::spread_metadata() {
  for (; spread_ < controller_.log().size(); ++spread_) {
    for (const ProcessPtr& process : processes_) {
      const int64_t from =
          std::max({now_, cut_until_[process->incarnation()], stalled_until_[process->incarnation()]});
      after(from - now_ + latency(), [process, at = spread_] { process->apply(at); });
    }
  }
}

}  // namespace tributary::sim
