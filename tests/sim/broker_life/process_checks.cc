// What must hold of a process at every time, and of what it asks.
#include <fmt/format.h>

#include <algorithm>

#include "sim/broker_life/process.h"
#include "tributary/wire/error_code.h"

namespace tributary::sim {

using control::BrokerLife;
using wire::ErrorCode;

namespace {

constexpr int64_t kRegistrationRetryMs = 500;

bool is_final(ErrorCode code) {
  return code == ErrorCode::kInconsistentClusterId || code == ErrorCode::kUnsupportedVersion ||
         code == ErrorCode::kInvalidRegistration;
}

}  // namespace

void LifeRun::Process::check() {
  const auto fail = [&](const std::string& why) {
    run_.fail(fmt::format("broker {} {}; {}", raw(id_), why, describe()));
  };
  const int64_t now = run_.now_;
  if (epoch() >= 0 && !given_.contains(epoch()))
    return fail(fmt::format("has the epoch {}, which was given to no registration of it", epoch()));
  if (serves() && !unfenced_.contains(epoch())) return fail("runs, and was never unfenced in its epoch");
  if (machine_.state() == BrokerLife::kRecovery && !caught_up_.contains(epoch()))
    return fail("recovers, and was not told that it has caught up");
  if (stopping() && now > *stopping_since_ + shutdown_timeout_ms_ + kRequestTimeoutMs + kHeartbeatMs)
    return fail("has not stopped in its time");
  if (!shown_) return;
  if (asked_) {
    if (machine_.would_ask(now)) fail("would ask while an answer is awaited");
    return;
  }
  const int64_t most = epoch() < 0 ? kRegistrationRetryMs : kHeartbeatMs;
  if (machine_.wake_time() > now + most) fail(fmt::format("sleeps for {} ms", machine_.wake_time() - now));
}

void LifeRun::Process::check_question(const wire::BrokerHeartbeatRequest& beat) {
  const auto fail = [&](std::string_view why) {
    run_.fail(fmt::format("a heartbeat of broker {} {}", raw(id_), why));
  };
  if (NodeId{beat.broker_id} != id_) fail("is of another");
  if (!given_.contains(beat.broker_epoch)) fail("has an epoch that was not given to it");
  if (!ready_ && !beat.want_fence) fail("asks to be unfenced, and it is not ready");
  if (ready_ && beat.want_fence) fail("asks to be fenced, and it is ready");
  if (beat.want_shut_down != stopping()) fail("is wrong about its stopping");
  if (beat.current_metadata_offset > applied_) fail("speaks of more than it has applied");
  if (beat.offline_log_dirs != offline_) fail("does not tell which directories are offline");
  if (beat.cordoned_log_dirs && beat.cordoned_log_dirs != cordoned_) fail("tells of cordons that nobody set");
  if (beat.cordoned_log_dirs && machine_.state() == BrokerLife::kStarting)
    fail("tells of cordons before it has caught up");
  if (beat.cordoned_log_dirs || machine_.state() == BrokerLife::kStarting || !cordoned_) return;
  fail("does not tell of its cordons");
}

void LifeRun::Process::check_question(const wire::BrokerRegistrationRequest& registration) {
  const bool same = NodeId{registration.broker_id} == id_ && registration.incarnation_id == incarnation_ &&
                    registration.cluster_id == cluster_ && registration.log_dirs == directories_;
  if (!same) run_.fail(fmt::format("a registration of broker {} is not of this process", raw(id_)));
  if (stopping()) run_.fail(fmt::format("broker {} registers while it stops", raw(id_)));
}

// News wait for nothing but the answer to the question before; one failure is followed by another try at
// once.
void LifeRun::Process::check_haste(bool answered) {
  constexpr int64_t kSoonMs = 50;
  const bool good = answered && last_code_ == ErrorCode::kNone;
  const bool gone = machine_.state() == BrokerLife::kGone;
  if (asked_registration_) return;
  failures_ = good ? 0 : failures_ + 1;
  if (gone || epoch() < 0 || machine_.wake_time() <= run_.now_ + kSoonMs) return;
  if (good && has_news_)
    run_.fail(fmt::format("broker {} does not tell after an answer what is new", raw(id_)));
  if (failures_ == 1) run_.fail(fmt::format("broker {} waits after the first failure", raw(id_)));
}

// After an answer, or after its time: is it the end where it must be, and only there?
void LifeRun::Process::check_end(const Status& taken, bool answered) {
  if (!taken) return check_final(taken);
  if (!asked_registration_) return;
  const bool refused = answered && is_final(last_code_) && !told_registered_;
  if (refused) {
    return run_.fail(fmt::format("broker {} goes on after {}, which only the operator can change", raw(id_),
                                 wire::error_name(last_code_)));
  }
  if (answered && told_registered_ && last_code_ == ErrorCode::kDuplicateBrokerRegistration)
    return run_.fail(fmt::format("broker {} goes on beside a process that took its id", raw(id_)));
  if (!told_registered_ && registering_since_ &&
      run_.now_ - *registering_since_ >= registration_timeout_ms_ && !stopping())
    run_.fail(fmt::format("broker {} still registers when the time for it is over", raw(id_)));
}

void LifeRun::Process::check_final(const Status& taken) {
  const Errc code = taken.error().code;
  trace(fmt::format("ends: {}", taken.error().message));
  const bool replaced = told_registered_ && last_code_ == ErrorCode::kDuplicateBrokerRegistration;
  const bool over =
      !told_registered_ && registering_since_ && run_.now_ - *registering_since_ >= registration_timeout_ms_;
  if (code == Errc::kBusy && (replaced || over)) {
    run_.seen(last_code_ == ErrorCode::kDuplicateBrokerRegistration ? Life::kTwinRefused
                                                                    : Life::kRegistrationLimit);
    return;
  }
  const Errc expected =
      last_code_ == ErrorCode::kInvalidRegistration ? Errc::kInvalidArgument : Errc::kUnsupported;
  if (!told_registered_ && asked_registration_ && is_final(last_code_) && code == expected) {
    run_.seen(last_code_ == ErrorCode::kInvalidRegistration     ? Life::kDoubledDirectory
              : last_code_ == ErrorCode::kInconsistentClusterId ? Life::kWrongCluster
                                                                : Life::kFeatureRefused);
    return;
  }
  run_.fail(fmt::format("broker {} ends after {}, which it might have waited out: {}", raw(id_),
                        wire::error_name(last_code_), taken.error().message));
}

}  // namespace tributary::sim
