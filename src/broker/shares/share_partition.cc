// A share partition's life and its stored state.
#include "shares/share_partition.h"

#include "share_state/shard_share_states.h"
#include "shares/shard_shares.h"
#include "tributary/base/backoff.h"

namespace tributary::broker {
namespace {

constexpr std::chrono::milliseconds kFirstSharePause{50}, kLongestSharePause{5000};
constexpr std::string_view kDeadLettersBlocked = "dead_letters_blocked",
                           kRecordsSkipped = "share_records_skipped";

void count_acks(std::span<const share::Ack> acks, ShareProbe& probe) {
  const std::array<Counter*, 5> by_type{nullptr, &probe.accepted, &probe.released, &probe.rejected,
                                        &probe.renewed};
  for (const share::Ack& ack : acks) {
    if (Counter* counter = by_type.at(static_cast<size_t>(ack.type)))
      counter->add_unshared(static_cast<uint64_t>(ack.last - ack.first) + 1);
  }
}

}  // namespace

SharePartition::SharePartition(ShardShares& owner, replica::Partition& partition, std::string group)
    : owner_(owner),
      partition_(&partition),
      key_{std::move(group), partition.topic_id(), partition.name().partition} {
  hook_.observer = this;
}

Shard& SharePartition::shard() const { return owner_.shard(); }

share::Terms SharePartition::terms() const {
  const control::ShareSettings& settings = owner_.settings(key_.group);
  return {settings.delivery_limit, settings.most_locks, !settings.dead_letter_topic.empty(),
          shard().now_ns() / 1'000'000 + settings.lock_ms};
}

void SharePartition::ask(share::Verb verb, share::State state, share::Done done) {
  state.state_epoch = state_epoch_;
  state.leader_epoch = raw(partition_->leader_epoch());
  shard().share_states().send({verb, key_, std::move(state)}, std::move(done));
}

// ---- loading

void SharePartition::load() {
  TRIBUTARY_ASSERT(!window_ && partition_->is_leader());
  ask(share::Verb::kRead, {}, if_alive(&SharePartition::loaded));
}

void SharePartition::loaded(const share::Outcome& outcome) {
  if (!survives(outcome, &SharePartition::load)) return;
  state_epoch_ = outcome.state.state_epoch;
  if (outcome.state.start < 0) return decide_start();
  stored_start_ = outcome.state.start;
  window_.emplace(outcome.state);
  write_dead_letters();
  settle();
}

void SharePartition::decide_start() {
  using Reset = control::ShareSettings::Reset;
  const control::ShareSettings& settings = owner_.settings(key_.group);
  if (settings.reset == Reset::kLatest) return start_decided(partition_->high_watermark());
  std::optional<TimestampMs> time;
  if (settings.reset == Reset::kByDuration)
    time = std::max<TimestampMs>(shard().node().clock.wall_ms() - settings.reset_age_ms, 0);
  find_share_start(shard(), *partition_, time, if_alive(&SharePartition::start_decided));
}

// Kafka stores the start only with the first acknowledgement. A group that leaves before would skip records.
void SharePartition::start_decided(const Result<Offset>& start) {
  if (!start) {
    if (shard().node().storage_log.allow(shard().now_ns()))
      spdlog::warn("cannot find where share group {:?} begins in {}-{}, will retry: {}", key_.group,
                   partition_->name().topic, key_.partition, start.error().message);
    return retry_later(&SharePartition::decide_start);
  }
  window_.emplace(share::State{.start = *start});
  window_->restore_changes();
  settle();
}

// While the group was empty, somebody may have altered its offsets or deleted it. This object outlives that
// if a member hangs with its connection open. So delivery waits for the coordinator's word.
void SharePartition::join(share::Holder holder) {
  if (std::ranges::find(users_, holder, &User::holder) != users_.end()) return;
  users_.push_back({holder});
  if (stored_start_ != share::kUndecided) check_state();
}

void SharePartition::check_state() {
  may_be_outdated_ = true;
  ask(share::Verb::kSummarize, {},
      if_alive([at_least = stored_start_](SharePartition& self, const share::Outcome& summary) {
        const share::State& state = summary.state;
        if (summary.error == wire::ErrorCode::kNone &&
            (state.state_epoch != self.state_epoch_ || state.start < at_least))
          return self.end(wire::ErrorCode::kNotLeaderOrFollower);
        self.may_be_outdated_ = false;
        self.pass_on();
      }));
}

// ---- changes

void SharePartition::acknowledge(share::Holder holder, std::span<const share::Ack> acks, Stored stored) {
  const share::Refusal not_held{wire::ErrorCode::kInvalidRecordState,
                                "The share partition is being reloaded, so this member no longer holds these "
                                "records. Unacknowledged records will be delivered again."};
  const share::Terms now = terms();
  const auto applied = window_ ? window_->acknowledge(holder, acks, now) : tl::unexpected(not_held);
  if (!applied) return tell({std::move(stored)}, applied.error());
  count_acks(acks, owner_.probe());
  // Offsets below the start are ignored, but that start may not be stored yet.
  if (window_->has_changes()) {
    in_next_write_.push_back(std::move(stored));
  } else if (is_storing_) {
    in_this_write_.push_back(std::move(stored));
  } else {
    tell({std::move(stored)}, {});
  }
  if (std::ranges::count(acks, share::AckType::kRenew, &share::Ack::type) > 0)
    watch_locks(now.locked_until_ms);
  settle();
}

void SharePartition::forget(share::Holder holder) {
  std::erase_if(users_, [&](const User& user) { return user.holder == holder; });
  settle();
}

void SharePartition::release(share::Holder holder) {
  if (window_) window_->release(holder, terms());
  forget(holder);
}

void SharePartition::watch_locks(int64_t until_ms) {
  if (until_ms >= lock_timer_ms_) return;
  lock_timer_ms_ = until_ms;
  lock_timer_ = shard().timers().after(std::chrono::milliseconds(until_ms - shard().now_ns() / 1'000'000),
                                       if_alive(&SharePartition::expire_locks));
}

void SharePartition::expire_locks() {
  const int64_t records = window_->expire_locks(shard().now_ns() / 1'000'000, terms());
  owner_.probe().expired_locks.add_unshared(static_cast<uint64_t>(records));
  lock_timer_ms_ = share::kNoLock;
  watch_locks(window_->next_expiry_ms());
  settle();
}

// To be called after each change. It may end this object.
void SharePartition::settle() {
  if (window_ && window_->has_changes() && !is_storing_ && !state_retry_.armed()) store();
  report_skipped();
  pass_on();
  if (!users_.empty() || is_storing_ || is_writing_letters_ || letter_retry_.armed()) return;
  if (!window_ || (!window_->has_changes() && window_->next_expiry_ms() == share::kNoLock))
    end(wire::ErrorCode::kNotLeaderOrFollower);
}

void SharePartition::store() {
  TRIBUTARY_ASSERT(!is_storing_ && in_this_write_.empty());
  is_storing_ = true;
  in_this_write_.swap(in_next_write_);
  share::State changes = window_->take_changes();
  const Offset start = changes.start;
  ask(share::Verb::kWrite, std::move(changes),
      if_alive([start](SharePartition& self, const share::Outcome& outcome) {
        if (outcome.error == wire::ErrorCode::kNone) self.stored_start_ = start;
        self.stored(outcome);
      }));
}

// The changes stay in force if their write fails. It may have succeeded, and it is repeated.
void SharePartition::stored(const share::Outcome& outcome) {
  is_storing_ = false;
  if (share::is_retriable(outcome.error)) {
    window_->restore_changes();
    tell(std::exchange(in_this_write_, {}), {wire::ErrorCode::kCoordinatorNotAvailable,
                                             "The share coordinator has not stored the acknowledgement."});
  }
  if (!survives(outcome, &SharePartition::settle)) return;
  tell(std::exchange(in_this_write_, {}), {});
  write_dead_letters();
  settle();
}

// Returns true if the coordinator has done what it was asked.
bool SharePartition::survives(const share::Outcome& outcome, void (SharePartition::*retry)()) {
  using enum wire::ErrorCode;
  if (outcome.error == kNone) {
    state_pause_ = {};
    return true;
  }
  const bool is_fenced = outcome.error == kFencedLeaderEpoch || outcome.error == kFencedStateEpoch;
  if (!is_fenced && shard().node().storage_log.allow(shard().now_ns()))
    spdlog::warn("share group {:?} cannot use its state of {}-{}: {} {}", key_.group,
                 partition_->name().topic, key_.partition, wire::error_name(outcome.error), outcome.message);
  if (share::is_retriable(outcome.error)) {
    retry_later(retry);
  } else {
    end(is_fenced ? kNotLeaderOrFollower : kUnknownServerError);
  }
  return false;
}

void SharePartition::retry_later(void (SharePartition::*retry)()) {
  state_pause_ = next_pause(state_pause_, kFirstSharePause, kLongestSharePause);
  state_retry_ = shard().timers().after(state_pause_, if_alive([retry](SharePartition& self) {
                                          self.state_retry_.cancel();
                                          (self.*retry)();
                                        }));
}

void SharePartition::tell(std::vector<Stored> waiting, const share::Refusal& refusal) {
  if (waiting.empty()) return;
  shard().schedule([waiting = std::move(waiting), refusal] {
    for (const Stored& one : waiting) one(refusal);
  });
}

// ---- dead letters

// Only for records that are stored as Archiving: no later leader delivers them again.
void SharePartition::write_dead_letters() {
  if (is_storing_ || is_writing_letters_ || letter_retry_.armed()) return;
  std::vector<share::Failed> failed = window_->awaiting_dead_letters();
  if (failed.empty()) return;
  is_writing_letters_ = true;
  owner_.dead_letters().write(key_, owner_.settings(key_.group), std::move(failed),
                              if_alive(&SharePartition::dead_letters_written));
}

// A member that rejects a record knows of it, so only the delivery limit counts.
void SharePartition::report_skipped() {
  const bool skips = window_ && window_->first_given_up() >= 0 && !terms().has_dead_letters;
  if (std::exchange(has_skipped_, skips) == skips) return;
  if (!skips) return shard().node().problems.clear(kRecordsSkipped, key_.text());
  shard().node().problems.raise({std::string(kRecordsSkipped), key_.text(),
                                 fmt::format("share group {:?} skips records of {}-{} that reach the "
                                             "delivery limit, the first at offset {}. To keep "
                                             "such records, set its {}",
                                             key_.group, partition_->name().topic, key_.partition,
                                             window_->first_given_up(), control::kDeadLetterTopicSetting),
                                 HealthProblem::Severity::kWarning});
}

void SharePartition::dead_letters_written(const Result<std::vector<share::Failed>>& written) {
  is_writing_letters_ = false;
  if (written) {
    for (const share::Failed& some : *written) window_->archive(some.first, some.last);
    if (std::exchange(letter_pause_, {}) > kFirstSharePause)
      shard().node().problems.clear(kDeadLettersBlocked, key_.text());
    return settle();
  }
  letter_pause_ = next_pause(letter_pause_, kFirstSharePause, kLongestSharePause);
  if (letter_pause_ >= std::chrono::seconds(1))
    shard().node().problems.raise(
        {std::string(kDeadLettersBlocked), key_.text(),
         fmt::format(
             "share group {:?} cannot write its dead-letter records for {}-{}, and will stop there: {}",
             key_.group, partition_->name().topic, key_.partition, written.error().message),
         HealthProblem::Severity::kWarning});
  letter_retry_ = shard().timers().after(letter_pause_, if_alive([](SharePartition& self) {
                                           self.letter_retry_.cancel();
                                           if (self.users_.empty())
                                             self.check_state();  // the group may have been deleted
                                           self.write_dead_letters();
                                         }));
}

// ---- its end

void SharePartition::end(wire::ErrorCode error) {
  TRIBUTARY_ASSERT(partition_ != nullptr);
  partition_ = nullptr;
  hook_.unlink();
  owner_.read_aheads().take(this);
  if (letter_pause_.count() > 0) shard().node().problems.clear(kDeadLettersBlocked, key_.text());
  if (has_skipped_) shard().node().problems.clear(kRecordsSkipped, key_.text());
  tell(std::exchange(in_this_write_, {}), {error});
  tell(std::exchange(in_next_write_, {}), {error});
  // The callers of this function still use the object.
  shard().schedule([self = shared_from_this(), error] {
    for (const User& user : self->users_) {
      if (auto waiter = user.waiter.lock()) waiter->wake(std::move(waiter), self->shard(), user.slot, error);
    }
  });
  owner_.remove(*this);
}

}  // namespace tributary::broker
