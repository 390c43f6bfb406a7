#include "sim/broker_life/process.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tributary/wire/error_code.h"

namespace tributary::sim {

using control::BrokerLife;
using wire::ErrorCode;

namespace {

constexpr std::array kStates = {"starting", "in recovery", "running", "shutting down", "gone"};
constexpr size_t kMostQuestionsPerSecond = 25;

const char* name_of(BrokerLife state) { return kStates[static_cast<size_t>(state)]; }

}  // namespace

LifeRun::Process::Process(LifeRun& run, control::BrokerLifecycleOptions options, bool after_clean_stop)
    : run_(run),
      id_(options.node),
      incarnation_(options.incarnation),
      registration_timeout_ms_(options.registration_timeout_ms),
      shutdown_timeout_ms_(options.shutdown_timeout_ms),
      cluster_(options.cluster_id),
      directories_(options.log_directories),
      machine_(std::move(options), run.planted_),
      after_clean_stop_(after_clean_stop) {}

void LifeRun::Process::trace(const std::string& what) {
  if (run_.tracing())
    run_.trace(fmt::format("{}.{}: {}", raw(id_), incarnation_.to_string().substr(0, 4), what));
}

std::string LifeRun::Process::describe() const {
  return fmt::format("process {}.{} is {} in epoch {}{}{}, {}, applied {}{}", raw(id_),
                     incarnation_.to_string().substr(0, 4), name_of(machine_.state()), epoch(),
                     ready_ ? ", ready" : "", stopping() ? ", stopping" : "",
                     asked_ ? "waits for an answer" : fmt::format("asks at {}", machine_.wake_time()),
                     applied_, offline_.empty() ? "" : ", a directory offline");
}

// ---- the metadata log

void LifeRun::Process::begin() {
  run_.after(10 + run_.some(800), [self = shared_from_this()] { self->show(); });
}

// Nothing is acted on, and nobody asked, before all is there that was committed before.
void LifeRun::Process::show() {
  if (!alive_) return;
  if (run_.active_ < 0 || run_.cut_off(*this))
    return run_.after(200, [self = shared_from_this()] { self->show(); });
  shown_ = true;
  controller_ = run_.active_;
  apply(run_.controller_.log().size() - 1);
  run_.after(run_.some(run_.profile_.opening_ms), [self = shared_from_this()] { self->become_ready(); });
  live();
}

void LifeRun::Process::become_ready() {
  if (!alive_ || stopping()) return;
  if (run_.random_.one_in(2)) set_cordoned({});
  ready_ = true;
  machine_.set_ready(run_.now_);
  trace("its logs are open");
  tell();
}

void LifeRun::Process::apply(size_t revision) {
  if (!alive_ || !shown_ || revision < image_at_) return;
  image_at_ = revision;
  image_ = &run_.controller_.log()[revision];
  const auto self = image_->brokers.find(id_);
  const bool replaced = self != image_->brokers.end() && self->second.incarnation != incarnation_ &&
                        epoch() >= 0 && self->second.epoch > epoch();
  if (replaced) {
    run_.seen(Life::kTwinSeenInImage);
    trace("another process has registered");
    return end(false);
  }
  const bool first = applied_ < 0;
  applied_ = image_->end;
  if (first || run_.planted_ != Planted::kAppliedNotTold) machine_.set_applied(applied_, run_.now_);
  take_roles();
  if (machine_.state() == control::BrokerLife::kStarting) live();
}

// ---- questions

void LifeRun::Process::live() {
  if (!alive_ || !shown_ || asked_) return;
  note_state();
  if (!alive_) return;
  const auto question = machine_.next(run_.now_);
  note_state();
  if (!alive_) return;
  question ? ask(*question) : wait();
}

void LifeRun::Process::wait() {
  const int64_t wake = machine_.wake_time();
  if (wake <= run_.now_)
    return run_.fail(fmt::format("broker {} asks nothing, and is to be woken at once", raw(id_)));
  run_.after(wake - run_.now_, [self = shared_from_this(), mine = ++wakes_] {
    if (self->wakes_ == mine) self->live();
  });
}

void LifeRun::Process::ask(const LifeMachine::OutgoingRequest& question) {
  asked_ = ++questions_;
  has_news_ = false;
  count_question();
  std::visit([this](const auto& request) { check_question(request); }, question);
  asked_registration_ = std::holds_alternative<wire::BrokerRegistrationRequest>(question);
  if (asked_registration_ && !registering_since_) registering_since_ = run_.now_;
  if (controller_ < 0) {
    run_.seen(Life::kNoController);
    return take(nullptr);
  }
  const auto* beat = std::get_if<wire::BrokerHeartbeatRequest>(&question);
  Asked sent = beat != nullptr ? Asked(*beat)
                               : Asked(SentRegistration(std::get<wire::BrokerRegistrationRequest>(question)));
  trace(beat == nullptr ? fmt::format("{}? register", *asked_)
                        : fmt::format("{}? epoch {}, applied {}{}{}", *asked_, beat->broker_epoch,
                                      beat->current_metadata_offset, beat->want_fence ? ", fence" : "",
                                      beat->want_shut_down ? ", shut down" : ""));
  run_.after(kRequestTimeoutMs, [self = shared_from_this(), mine = *asked_] { self->time_out(mine); });
  run_.send({shared_from_this(), *asked_, controller_, std::move(sent)});
}

void LifeRun::Process::count_question() {
  run_.seen(Life::kQuestions);
  asked_at_.push_back(run_.now_);
  while (asked_at_.front() + 1000 < run_.now_) asked_at_.pop_front();
  if (asked_at_.size() > kMostQuestionsPerSecond)
    run_.fail(fmt::format("broker {} asked {} times within a second", raw(id_), asked_at_.size()));
}

void LifeRun::Process::time_out(uint64_t number) {
  if (!alive_ || asked_ != number) return;
  run_.seen(Life::kTimeouts);
  trace(fmt::format("{}: no answer in time", number));
  if (run_.planted_ != Planted::kTimeoutsNotTold) take(nullptr);
}

void LifeRun::Process::deliver(uint64_t number, const Answer& answer) {
  if (!alive_) return;
  if (asked_ != number) {
    run_.seen(Life::kLateAnswers);
    if (run_.planted_ != Planted::kLateAnswersTaken) return;
  }
  take(&answer);
}

void LifeRun::Process::take(const Answer* answer) {
  asked_.reset();
  Status taken;
  if (answer == nullptr) {
    taken = machine_.on_failure(run_.now_);
  } else {
    std::visit([this](const auto& response) { note_answer(response); }, *answer);
    taken =
        std::visit([this](const auto& response) { return machine_.on_answer(response, run_.now_); }, *answer);
  }
  check_end(taken, answer != nullptr);
  if (!taken) return end(false);
  check_haste(answer != nullptr);
  live();
}

// It has news.
void LifeRun::Process::tell() {
  if (asked_ || !shown_) {
    has_news_ = shown_;
    return;
  }
  const uint64_t before = questions_;
  live();
  if (alive_ && questions_ == before)
    run_.fail(fmt::format("broker {} does not tell at once what is new", raw(id_)));
}

void LifeRun::Process::note_answer(const wire::BrokerRegistrationResponse& answer) {
  last_code_ = answer.error_code;
  trace(fmt::format("registration: {}, epoch {}", wire::error_name(answer.error_code), answer.broker_epoch));
  if (answer.error_code == ErrorCode::kDuplicateBrokerRegistration) waited_for_session_ = true;
  if (answer.error_code == ErrorCode::kUnsupportedVersion && told_registered_)
    run_.seen(Life::kFeatureRefusedRegistered);
  if (answer.error_code != ErrorCode::kNone) return;
  if (std::exchange(waited_for_session_, false)) {
    run_.seen(Life::kDuplicateWaitedOut);
    if (after_clean_stop_) run_.seen(Life::kDuplicateAfterCleanStop);
  }
  if (std::exchange(was_stale_, false)) run_.seen(Life::kStaleEpoch);
  told_registered_ = true;
  registering_since_.reset();
}

void LifeRun::Process::note_answer(const wire::BrokerHeartbeatResponse& answer) {
  last_code_ = answer.error_code;
  trace(fmt::format("heartbeat: {}{}{}{}", wire::error_name(answer.error_code),
                    answer.is_caught_up ? ", caught up" : "", answer.is_fenced ? ", fenced" : "",
                    answer.should_shut_down ? ", may go" : ""));
  if (answer.error_code == ErrorCode::kStaleBrokerEpoch) {
    was_stale_ = true;
    may_go_ = stopping();
    if (machine_.state() == BrokerLife::kShuttingDown) run_.seen(Life::kShutdownStale);
  }
  if (answer.error_code != ErrorCode::kNone) return;
  if (answer.is_caught_up) caught_up_.insert(epoch());
  if (stopping() && answer.should_shut_down) may_go_ = true;
}

// ---- states

void LifeRun::Process::note_state() {
  const BrokerLife state = machine_.state();
  if (state == told_) return;
  told_ = state;
  trace(fmt::format("is {}", name_of(state)));
  if (state == BrokerLife::kRunning) {
    served_ = true;
    run_.seen(Life::kRunning);
  }
  if (state != BrokerLife::kGone) return;
  if (!stopping()) return run_.fail(fmt::format("broker {} goes, and was not asked to", raw(id_)));
  const bool over = run_.now_ - *stopping_since_ >= shutdown_timeout_ms_;
  if (over) run_.seen(Life::kShutdownTimedOut);
  if (!over && !may_go_) run_.fail(fmt::format("broker {} goes, and was not let go", raw(id_)));
  end(served_);
}

void LifeRun::Process::stop() {
  trace("is to stop");
  if (stopping()) {
    run_.seen(Life::kStoppedAgain);
    machine_.begin_shutdown(run_.now_);
    return;
  }
  stopping_since_ = run_.now_;
  may_go_ = epoch() < 0;
  if (may_go_) run_.seen(Life::kShutdownUnregistered);
  machine_.begin_shutdown(run_.now_);
  tell();
}

void LifeRun::Process::crash() {
  trace("dies");
  end(false);
}

void LifeRun::Process::end(bool clean) {
  alive_ = false;
  asked_.reset();
  led_.clear();
  run_.ended(*this, clean);
}

void LifeRun::Process::set_offline(std::vector<Uuid> ids) {
  trace("a directory fails");
  offline_ = std::move(ids);
  machine_.set_offline_directories(offline_, run_.now_);
  tell();
}

void LifeRun::Process::set_cordoned(std::vector<Uuid> ids) {
  trace(fmt::format("{} directories are cordoned", ids.size()));
  said_cordons_.insert(ids);
  cordoned_ = ids;
  machine_.set_cordoned_directories(std::move(ids), run_.now_);
  tell();
}

}  // namespace tributary::sim
