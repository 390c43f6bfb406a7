#include "transactional_id.h"

#include "tributary/base/assert.h"
#include "tributary/coordinator/append_error.h"

namespace tributary::txn {
namespace {

using std::chrono::milliseconds;
using wire::ErrorCode;

// Brokers send the commands of many ids in one request, so one partition without a leader would delay all.
constexpr milliseconds kLongestWaitForMarkers{250};
constexpr milliseconds kLongestWait{5'000};
constexpr milliseconds kPauseAfterFailure{100};

}  // namespace

TransactionalId::TransactionalId(std::string_view name, Shared& shared)
    : name_(name), shared_(shared), environment_(shared.environment) {
  shared_.probe.cached_ids.add(1);
}

TransactionalId::~TransactionalId() {
  refuse_all(ErrorCode::kNotCoordinator);
  shared_.probe.cached_ids.add(-1);
  if (metadata_.is_unfinished()) shared_.probe.unfinished.add(-1);
}

// Makes a callback for the environment.
template <typename Handler>
auto TransactionalId::event(Handler handler) {
  return [weak = weak_from_this(), handler = std::move(handler)](auto&&... arguments) mutable {
    const auto self = weak.lock();
    if (!self) return;
    handler(std::forward<decltype(arguments)>(arguments)...);
    self->advance();
  };
}

Circumstances TransactionalId::circumstances() const {
  return {shared_.config, environment_.wall_ms(), environment_.transaction_version(), spare_id_};
}

void TransactionalId::handle(Command command, Reply reply) {
  if (is_loaded_ && std::holds_alternative<Describe>(command))
    return answer(reply, std::get<ErrorCode>(decide(metadata_, command, circumstances())));
  if (refusal_ != ErrorCode::kNone) return answer(reply, refusal_);
  if (waiting_.size() >= shared_.config.max_waiting_commands)
    return answer(reply, ErrorCode::kCoordinatorLoadInProgress);
  waiting_.push_back({std::move(command), std::move(reply)});
  advance();
}

void TransactionalId::advance() {
  while (step_ == Step::kNone) {
    if (!is_loaded_) {
      load();
    } else if (metadata_.is_prepared()) {
      metadata_.partitions.empty() ? complete() : begin_markers();
    } else if (is_timed_out_) {
      carry_out(fence(metadata_, circumstances()));
    } else if (lacks_record_) {
      write(metadata_);
    } else if (!waiting_.empty()) {
      serve_next();
    } else {
      break;
    }
  }
  shared_.after_event(*this);
}

// ---- steps

void TransactionalId::begin(Step step) {
  TRIBUTARY_ASSERT(step_ == Step::kNone);
  step_ = step;
  step_began_ms_ = environment_.monotonic_ms();
  const bool marks = step == Step::kMarkers;
  const ErrorCode error = marks ? ErrorCode::kConcurrentTransactions : ErrorCode::kCoordinatorNotAvailable;
  wait_timer_ =
      environment_.after(marks ? kLongestWaitForMarkers : kLongestWait, [this, error] { refuse_all(error); });
}

void TransactionalId::end_step() {
  step_ = Step::kNone;
  refusal_ = ErrorCode::kNone;
  wait_timer_.reset();
}

void TransactionalId::fail_step(ErrorCode error) {
  refuse_all(error);
  step_ = Step::kPause;
  wait_timer_ = environment_.after(kPauseAfterFailure, event([this] { end_step(); }));
}

void TransactionalId::refuse_all(ErrorCode error) {
  refusal_ = error;
  if (const Reply reply = std::exchange(writer_, nullptr)) answer(reply, error);
  for (const Waiting& one : std::exchange(waiting_, {})) answer(one.reply, error);
}

void TransactionalId::answer(const Reply& reply, ErrorCode error) const {
  reply({error, error == ErrorCode::kNone ? &metadata_ : nullptr});
}

// It is repeated until it succeeds, even if nobody waits: the id may have a transaction to finish.
void TransactionalId::load() {
  begin(Step::kLoad);
  environment_.load(name_, event([this](Result<Metadata> loaded) {
                      if (!loaded) return fail_step(ErrorCode::kCoordinatorNotAvailable);
                      end_step();
                      is_loaded_ = true;
                      take(std::move(*loaded));
                      for (Waiting& one : std::exchange(waiting_, {}))
                        handle(std::move(one.command), std::move(one.reply));
                    }));
}

// ---- commands

void TransactionalId::serve_next() {
  Waiting& first = waiting_.front();
  Decision decision = decide(metadata_, first.command, circumstances());
  if (const auto* error = std::get_if<ErrorCode>(&decision)) {
    answer(first.reply, *error);
    return waiting_.pop_front();
  }
  if (auto* change = std::get_if<Write>(&decision); change != nullptr && change->answers) {
    writer_ = std::move(first.reply);
    waiting_.pop_front();
    if (change->next.state == State::kOngoing) add_following_partitions(change->next);
  } else if (change != nullptr) {
    first.reply = [reply = std::move(first.reply)](Outcome outcome) {
      outcome.has_fenced = true;
      reply(outcome);
    };
  }
  carry_out(std::move(decision));
}

// The leaders of a transaction's partitions add them at about the same time. One record serves them all.
void TransactionalId::add_following_partitions(Metadata& next) const {
  for (const Waiting& one : waiting_) {
    const auto* add = std::get_if<AddPartitions>(&one.command);
    if (add == nullptr || add->producer != next.producer) return;
    next.partitions.insert(add->partitions.begin(), add->partitions.end());
  }
}

void TransactionalId::carry_out(Decision decision) {
  if (auto* change = std::get_if<Write>(&decision)) return write(std::move(change->next));
  begin(Step::kProducerId);
  environment_.new_producer_id(event([this](const Result<ProducerId>& id) {
    if (!id) return fail_step(ErrorCode::kCoordinatorLoadInProgress);
    spare_id_ = *id;
    end_step();
  }));
}

// The log may have a record whose append has failed, and the next coordinator would go by it. So the known
// state is written again before anything else is decided.
void TransactionalId::write(Metadata next) {
  begin(Step::kWrite);
  spare_id_ = kNoProducer;
  std::vector<coordinator::Record> records;
  records.push_back(to_record(name_, next, environment_.transaction_version()));
  environment_.append(std::move(records), event([this, next = std::move(next)](ErrorCode error) mutable {
                        lacks_record_ = error != ErrorCode::kNone && metadata_.exists();
                        if (error != ErrorCode::kNone)
                          return fail_step(coordinator::append_error_for_client(error));
                        end_step();
                        count(next);
                        take(std::move(next));
                        if (const Reply reply = std::exchange(writer_, nullptr))
                          answer(reply, ErrorCode::kNone);
                      }));
}

void TransactionalId::count(const Metadata& next) {
  CoordinatorProbe& probe = shared_.probe;
  if (!next.exists()) probe.expired_ids.add_unshared();
  if (next.state == State::kPrepareCommit) probe.commits.add_unshared();
  if (next.state != State::kPrepareAbort) return;
  probe.aborts.add_unshared();
  if (!is_timed_out_) return;
  probe.timeouts.add_unshared();
  environment_.note_timeout(name_, metadata_);
}

void TransactionalId::take(Metadata next) {
  shared_.probe.unfinished.add(int{next.is_unfinished()} - int{metadata_.is_unfinished()});
  metadata_ = std::move(next);
  if (metadata_.state != State::kOngoing) {
    is_timed_out_ = false;
    return timeout_.reset();
  }
  if (timeout_) return;
  // The clock of an earlier coordinator may have been ahead.
  const int64_t age_ms =
      std::clamp<int64_t>(environment_.wall_ms() - metadata_.started, 0, metadata_.timeout_ms);
  timeout_ = environment_.after(milliseconds(metadata_.timeout_ms - age_ms),
                                event([this] { is_timed_out_ = true; }));
}

// ---- markers

void TransactionalId::begin_markers() {
  begin(Step::kMarkers);
  for (const TopicPartition& partition : metadata_.partitions) send_marker(partition);
}

void TransactionalId::send_marker(const TopicPartition& partition) {
  const Marker marker{metadata_.producer, metadata_.state == State::kPrepareCommit,
                      environment_.coordinator_epoch(), metadata_.client_version};
  environment_.send_marker(partition, marker,
                           event([this, partition](ErrorCode error) { marked(partition, error); }));
}

void TransactionalId::marked(const TopicPartition& partition, ErrorCode error) {
  TRIBUTARY_ASSERT(step_ == Step::kMarkers);
  // A partition that has a later epoch has seen the end of this transaction.
  if (error == ErrorCode::kNone || error == ErrorCode::kInvalidProducerEpoch) {
    metadata_.partitions.erase(partition);
    if (metadata_.partitions.empty()) end_step();
    return;
  }
  shared_.probe.marker_retries.add_unshared();
  refused_markers_.push_back(partition);
  if (refused_markers_.size() > 1) return;
  const int64_t pause_ms = std::clamp<int64_t>((environment_.monotonic_ms() - step_began_ms_) / 8, 10, 1'000);
  retry_ = environment_.after(milliseconds(pause_ms), [this] {
    for (const TopicPartition& again : std::exchange(refused_markers_, {})) send_marker(again);
  });
}

void TransactionalId::complete() {
  take(completed(metadata_, environment_.wall_ms()));
  write_completion();
}

// Nobody waits for this record. Without it the next coordinator only sends the markers again, and no new
// transaction can have begun: that takes a later record.
void TransactionalId::write_completion() {
  ++completions_;
  std::vector<coordinator::Record> records;
  records.push_back(to_record(name_, metadata_, environment_.transaction_version()));
  environment_.append(std::move(records), event([this](ErrorCode error) {
                        --completions_;
                        lacks_record_ = error != ErrorCode::kNone;
                      }));
}

}  // namespace tributary::txn
