#include "tributary/replica/partition.h"

#include <algorithm>

#include "tributary/base/assert.h"

namespace tributary::replica {

using wire::ErrorCode;

namespace {
constexpr int64_t kWaitForCopyMs = 60'000;  // after its last fetch

// When Kafka rejects a batch, its response contains the log start, except with these errors.
bool hides_log_start(ErrorCode code) {
  return code == ErrorCode::kMessageTooLarge || code == ErrorCode::kRecordListTooLarge ||
         code == ErrorCode::kCorruptMessage || code == ErrorCode::kKafkaStorageError;
}
}  // namespace

Partition::Partition(Uuid topic_id, std::unique_ptr<storage::Log> log, Offset high_watermark,
                     ReplicaEnvironment& environment)
    : topic_id_(topic_id),
      log_(std::move(log)),
      environment_(environment),
      high_watermark_(std::clamp(high_watermark, log_->start_offset(), log_->end_offset())),
      shown_(bounds()) {}

ErrorCode Partition::check_epoch(int32_t current_leader_epoch) const {
  if (current_leader_epoch < 0 || current_leader_epoch == raw(leader_epoch_)) return ErrorCode::kNone;
  return current_leader_epoch < raw(leader_epoch_) ? ErrorCode::kFencedLeaderEpoch
                                                   : ErrorCode::kUnknownLeaderEpoch;
}

tl::expected<void, storage::AppendError> Partition::append(MutableBytes batch, Acks acks, TimestampMs now,
                                                           std::shared_ptr<AppendObserver> observer,
                                                           uint32_t slot, storage::AppendOrigin origin,
                                                           std::optional<storage::Validation> validated) {
  TRIBUTARY_ASSERT(!abandoned_, "append to {}-{} after it was given up", name().topic, name().partition);
  if (!isr_) return tl::unexpected(storage::AppendError{ErrorCode::kNotLeaderOrFollower, {}, {}});
  // The next leader will only have what all in-sync replicas have.
  if (acks == Acks::kLeader && isr_->is_asking() && isr_->pending().hands_over) acks = Acks::kAll;
  if (acks == Acks::kAll) {
    const ErrorCode enough = isr_->check_before_append(log_->config().min_insync_replicas);
    if (enough != ErrorCode::kNone) return tl::unexpected(storage::AppendError{enough, {}, {}});
  }
  auto info = log_->append(batch, leader_epoch_, origin, now, std::move(validated));
  if (!info) {
    if (!hides_log_start(info.error().code)) info.error().log_start_offset = log_->start_offset();
    return tl::unexpected(std::move(info.error()));
  }
  if (acks == Acks::kLeader) acknowledged_alone_ = std::max(acknowledged_alone_, info->last_offset + 1);
  const auto bytes = info->duplicate ? 0u : static_cast<uint32_t>(batch.size());
  if (!info->duplicate) {
    counters_.bytes_in.add_unshared(bytes);
    counters_.messages_in.add_unshared(static_cast<uint64_t>(info->last_offset - info->first_offset + 1));
  }
  staged_.push_back({*info, acks, slot, bytes, std::move(observer)});
  return {};
}

Status Partition::append_copies(MutableBytes batches) {
  if (!isr_) return fail(Errc::kBusy, "this replica is not the leader");
  uint64_t records = 0;
  for (MutableBytes rest = batches; !rest.empty();) {
    TRIBUTARY_ASSIGN(const auto batch, wire::BatchView::parse(rest));
    wire::stamp_leader_epoch(rest, leader_epoch_);
    records += static_cast<uint64_t>(std::max(batch.record_count(), 0));
    rest = rest.subspan(batch.size());
  }
  TRIBUTARY_TRY(log_->append_as_follower(batches));
  counters_.bytes_in.add_unshared(batches.size());
  counters_.messages_in.add_unshared(records);
  staged_.push_back({{}, Acks::kNone, 0, static_cast<uint32_t>(batches.size()), nullptr});
  const Status written = flush();
  // An empty log starts where its first batch starts, even if that batch could not be written.
  if (!written) high_watermark_ = std::clamp(high_watermark_, log_->start_offset(), log_->end_offset());
  return written;
}

Status Partition::begin_copies_at(Offset offset) {
  if (!isr_) return fail(Errc::kBusy, "this replica is not the leader");
  const Status restarted = log_->truncate_fully_and_start_at(offset);
  high_watermark_ = std::clamp(high_watermark_, log_->start_offset(), log_->end_offset());
  TRIBUTARY_TRY(restarted);
  TRIBUTARY_TRY(log_->begin_epoch(leader_epoch_));
  publish_high_watermark(offset, appended_bytes_);
  check_invariants();
  return {};
}

void Partition::ask_for_new_epoch() {
  if (const auto proposal = isr_ ? isr_->propose_new_epoch() : std::nullopt)
    environment_.propose_isr(*this, *proposal);
}

Offset Partition::tombstones_kept_from() const {
  if (environment_.now_ms() < keeps_tombstones_until_ms_) return 0;
  if (!archive_needs_from_) return INT64_MAX;
  return follower_ ? follower_->tombstones_kept_from() : *archive_needs_from_;
}

// The cleaner waits for a copy that it has overtaken, or that copy might begin anew again and again.
std::optional<TombstoneNote> Partition::on_fetch_of_copy(Offset offset, int64_t link_copy) {
  if (!log_->config().compact_policy) return std::nullopt;
  if (link_copy != 0) log_->note_copy({link_copy, offset});
  if (offset < log_->first_dirty_offset())
    keeps_tombstones_until_ms_ = environment_.now_ms() + kWaitForCopyMs;
  if (offset >= high_watermark_ && !archive_needs_from_) return std::nullopt;
  return TombstoneNote{log_->removed_tombstones(), archive_needs_from_.value_or(0),
                       log_->unarchived_removals_below()};
}

Status Partition::flush() {
  const size_t segments_before = log_->segment_count();
  if (Status written = log_->write_staged(); !written) {
    fail_all(staged_, ErrorCode::kKafkaStorageError);
    return written;
  }
  rolled_since_sync_ |= log_->segment_count() != segments_before;
  const bool any = !staged_.empty();
  while (!staged_.empty()) {
    Waiting waiting = std::move(staged_.front());
    staged_.pop_front();
    appended_bytes_ += waiting.bytes;
    waiting.info.log_start_offset = log_->start_offset();
    if (waiting.acks == Acks::kAll) {
      uncommitted_.push_back(std::move(waiting));
    } else if (waiting.observer) {
      complete_local_append(std::move(waiting));
    }
  }
  advance_high_watermark();
  if (any) tell(end_hooks_);
  check_invariants();
  return {};
}

// Answers an append that waits for no other replica (acks 0 or 1).
void Partition::complete_local_append(Waiting done) {
  const bool syncs_first = synced_acks() && done.acks == Acks::kLeader;
  const Offset end = done.info.last_offset + 1;
  const auto answer = [done = std::move(done)](const Status& synced) {
    const bool gone = !synced && synced.error().code == Errc::kNotFound;
    const ErrorCode error = gone ? ErrorCode::kNotLeaderOrFollower : ErrorCode::kKafkaStorageError;
    done.observer->on_append_done(done.slot, synced ? ErrorCode::kNone : error, done.info);
  };
  if (!syncs_first || synced_up_to(end)) return answer({});
  awaiting_sync_.push_back({end, answer, true});
}

// How far this replica counts for the high watermark: only to its synced end if flush.messages is 1.
Offset Partition::local_end_for_high_watermark() const {
  return synced_acks() ? std::min(log_->recovery_point(), log_->end_offset()) : log_->end_offset();
}

void Partition::advance_high_watermark() {
  if (!isr_) return;
  const bool alone = isr_->state().replicas.size() <= 1;
  publish_high_watermark(isr_->high_watermark(high_watermark_, local_end_for_high_watermark(),
                                              log_->config().min_insync_replicas,
                                              alone ? 0 : environment_.now_ms(), environment_.max_lag_ms()),
                         synced_acks() ? synced_bytes_ : appended_bytes_);
}

void Partition::publish_high_watermark(Offset high_watermark, uint64_t bytes) {
  const bool may_delete_more =
      std::max(asked_start_, expired_until_) > high_watermark_ && high_watermark > high_watermark_;
  if (high_watermark > high_watermark_) {
    high_watermark_ = high_watermark;
    visible_bytes_ = std::max(visible_bytes_, bytes);
  }
  // Fetches first: a producer that has its answer may ask for the records at once, on another thread.
  if (shown_ != bounds()) notify_progress();
  answer_committed();
  if (may_delete_more) delete_what_waits();
}

void Partition::answer_committed() {
  // Answer in order of arrival: a duplicate may have lower offsets than the appends that wait before it.
  while (!uncommitted_.empty() && uncommitted_.front().info.last_offset < high_watermark_) {
    Waiting done = std::move(uncommitted_.front());
    uncommitted_.pop_front();
    done.observer->on_append_done(done.slot, isr_->check_committed(log_->config().min_insync_replicas),
                                  done.info);
  }
}

void Partition::notify_progress() {
  shown_ = bounds();
  tell(hooks_);
  tell(end_hooks_);
}

void Partition::tell(Hooks& hooks) {
  for (auto it = hooks.begin(); it != hooks.end();) {
    ProgressHook& hook = *it++;
    hook.observer->on_progress(*this, hook);
  }
}

std::optional<storage::SyncTicket> Partition::begin_sync(TimestampMs now, bool force) {
  if (sync_in_progress_ || abandoned_) return std::nullopt;
  const bool due = force || rolled_since_sync_ || !awaiting_sync_.empty() || log_->sync_due(now);
  if (!due) return std::nullopt;
  auto ticket = log_->begin_sync();
  sync_in_progress_ = ticket.has_value();
  bytes_in_sync_ = appended_bytes_;
  rolled_since_sync_ = false;
  return ticket;
}

void Partition::sync_finished(const storage::SyncTicket& ticket, const Status& status) {
  sync_in_progress_ = false;
  if (abandoned_) return;
  // The sync did not run, for example because no file descriptor was free. Waits continue until the next one.
  if (!status && status.error().code != Errc::kIo) return;
  if (status && log_->sync_done(ticket)) {
    synced_bytes_ = bytes_in_sync_;
    advance_high_watermark();
    answer_synced({});
    if (kept_from_ < INT64_MAX) delete_what_waits();
  } else {
    if (!status) log_->sync_failed(ticket);
    fail_all(uncommitted_, ErrorCode::kKafkaStorageError);
    answer_synced(status ? fail(Errc::kIo, "the log was truncated in the meantime") : status);
  }
}

void Partition::when_synced(Offset up_to, SyncDone done) {
  if (synced_up_to(up_to)) return done({});
  awaiting_sync_.push_back({up_to, std::move(done)});
}

bool Partition::synced_up_to(Offset offset) const {
  return log_->recovery_point() >= std::min(offset, log_->end_offset());
}

// A failed sync ends all waits. A successful one ends only the waits that it reached.
void Partition::answer_synced(const Status& status) {
  for (auto waiting = std::exchange(awaiting_sync_, {}); SyncWaiter& one : waiting) {
    if (status && !synced_up_to(one.up_to)) {
      awaiting_sync_.push_back(std::move(one));
    } else {
      one.done(status);
    }
  }
}

ErrorCode Partition::delete_records_before(Offset offset) {
  if (offset == -1) offset = high_watermark_;
  if (offset < 0 || offset > high_watermark_) return ErrorCode::kOffsetOutOfRange;
  if (offset > deleted_until() && log_->start_offset() > deleted_until())
    (void)log_->note_deleted_from(log_->start_offset());
  asked_start_ = std::max(asked_start_, offset);
  const bool deleted = advance_log_start();
  check_invariants();
  return deleted ? ErrorCode::kNone : ErrorCode::kKafkaStorageError;
}

void Partition::delete_once_committed(Offset offset) {
  expire_once_committed(offset);
  offset = std::min(offset, log_->end_offset());
  if (offset <= std::max(urgently_expired_until_, log_->start_offset())) return;
  urgently_expired_until_ = offset;
  notify_progress();  // the archive uploads these records now
}

void Partition::expire_once_committed(Offset offset) {
  expired_until_ = std::max(expired_until_, std::min(offset, log_->end_offset()));
  delete_what_waits();
}

// DeleteRecords must work on a full disk. So an offset that cannot be stored now is stored when the log start
// moves again.
void Partition::note_deleted(Offset until) {
  const bool is_new = until > deleted_until_;
  deleted_until_ = std::max(deleted_until_, until);
  (void)log_->note_deleted(deleted_until_);
  if (is_new) notify_progress();  // the archive marks these records
}

bool Partition::advance_log_start() {
  Offset start = std::max(std::min(asked_start_, deletable_end()), std::min(expired_until_, retention_end()));
  const bool has_keeper = kept_from_ < INT64_MAX;  // it is notified, and starts the sync
  if (has_keeper) start = log_->deletable_until(start);
  const auto moved = log_->advance_start_offset(start, high_watermark_);
  if (!moved) return false;
  if (*moved) note_deleted(deleted_until_);
  if (*moved || (has_keeper && asked_start_ > log_->start_offset())) notify_progress();
  return true;
}

Offset Partition::deletable_end() const {
  const Offset end = std::min(high_watermark_, kept_from_);
  if (!log_->config().remote_storage || log_->config().remote_copy_disabled) return end;
  return std::min(end, std::max(is_leader() ? archived_end_ : 0, log_->start_offset()));
}

void Partition::block_deletion_from(Offset offset) {
  kept_from_ = offset;
  if (offset < INT64_MAX) delete_what_waits();
}

void Partition::delete_what_waits() {
  if (std::max(asked_start_, expired_until_) <= log_->start_offset()) return;
  (void)advance_log_start();  // if it fails, it is tried again
  answer_deleted();
}

Offset Partition::low_watermark() const {
  const Offset start = log_->start_offset();
  return isr_ ? isr_->low_watermark(start, log_->config().min_insync_replicas) : start;
}

void Partition::when_deleted(std::shared_ptr<DeletionWait> wait) {
  awaiting_deletion_.push_back(std::move(wait));
  answer_deleted();
}

void Partition::answer_deleted() {
  if (awaiting_deletion_.empty()) return;
  const Offset low = low_watermark();
  for (auto waiting = std::exchange(awaiting_deletion_, {}); auto& one : waiting) {
    if (one->ended) continue;
    if (one->offset > low) {
      awaiting_deletion_.push_back(std::move(one));
    } else {
      one->ended = true;
      one->done(ErrorCode::kNone);
    }
  }
}

void Partition::fail_deletions(ErrorCode error) {
  for (auto waiting = std::exchange(awaiting_deletion_, {}); auto& one : waiting) {
    if (!std::exchange(one->ended, true)) one->done(error);
  }
}

void Partition::fail_all(std::deque<Waiting>& waiting, ErrorCode error) {
  for (auto failed = std::exchange(waiting, {}); Waiting& one : failed) {
    if (one.observer) one.observer->on_append_done(one.slot, error, {});
  }
}

void Partition::turn_clients_away() {
  fail_all(uncommitted_, ErrorCode::kNotLeaderOrFollower);
  notify_progress();
}

void Partition::abandon(ErrorCode error) {
  abandoned_ = true;
  fail_all(staged_, error);
  fail_all(uncommitted_, error);
  fail_deletions(error);
  answer_synced(fail(Errc::kNotFound, "this broker no longer has the partition"));
  notify_progress();
  hooks_.clear();
  end_hooks_.clear();
}

}  // namespace tributary::replica
