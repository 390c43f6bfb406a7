// A replica of a partition: its log, its leader epoch, its high watermark, and all requests that wait for an
// offset. It leads, it follows, or it does neither while no leader is known. It lives on one shard and does
// no IO except appends to its log.
//
// A leader stages each append. flush() writes everything that was staged in the same turn, and
// flush.messages=1 adds a sync. The high watermark is the offset that all in-sync replicas have reached. This
// replica counts with its log end or, with flush.messages=1, with the end of what is synced, so that
// consumers never see records that a power cut may take back.
#pragma once
#include <algorithm>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tributary/replica/follower_state.h"
#include "tributary/replica/in_sync_replicas.h"
#include "tributary/replica/partition_observer.h"
#include "tributary/storage/log.h"

namespace tributary::replica {

// What the partitions of a shard need from it. It outlives them.
class ReplicaEnvironment {
 public:
  virtual ~ReplicaEnvironment() = default;
  virtual NodeId self() const = 0;
  virtual int64_t now_ms() const = 0;      // monotonic
  virtual int64_t max_lag_ms() const = 0;  // replica.lag.time.max.ms
  // See InSyncReplicas::ActiveEpoch.
  virtual std::optional<int64_t> active_epoch(NodeId broker) const = 0;
  // Sends the proposal to the controller; on_isr_answer() follows. It must not call back.
  virtual void propose_isr(Partition& partition, const IsrProposal& proposal) = 0;
};

enum class Acks : int16_t { kAll = -1, kNone = 0, kLeader = 1 };

struct PartitionCounters {
  Counter bytes_in;
  Counter messages_in;
  Counter bytes_out;
};

class Partition {
 public:
  // The partition has no role yet. `high_watermark` comes from the checkpoint.
  Partition(Uuid topic_id, std::unique_ptr<storage::Log> log, Offset high_watermark,
            ReplicaEnvironment& environment);

  // ---- any role

  const storage::TopicPartition& name() const { return log_->name(); }
  const Uuid& topic_id() const { return topic_id_; }
  LeaderEpoch leader_epoch() const { return leader_epoch_; }
  storage::Log& log() { return *log_; }
  const storage::Log& log() const { return *log_; }
  const ReplicaEnvironment& environment() const { return environment_; }
  PartitionCounters& counters() { return counters_; }
  // Several lines of text for an operator who looks for what holds this partition up.
  std::string describe() const;

  // Both take the role from the metadata log and ignore a state that is not newer than the known one. A new
  // role ends waits of the old one with NOT_LEADER_OR_FOLLOWER. After an error, which comes from the disk,
  // the replica does not lead.
  Status lead(const PartitionRegistration& state);
  Status follow(NodeId leader, const PartitionRegistration& state);  // kNoNode: no leader is known
  bool is_leader() const { return isr_.has_value(); }
  NodeId leader() const { return leader_; }
  const PartitionRegistration& state() const { return isr_ ? isr_->state() : state_; }

  Offset high_watermark() const { return high_watermark_; }
  // After a crash, the old high watermark holds only as far as the log is the same.
  Offset high_watermark_for_checkpoint() const {
    return log_->is_settled() ? high_watermark_ : std::min(high_watermark_, log_->recovery_point());
  }
  Offset last_stable_offset() const { return log_->last_stable_offset(high_watermark_); }

  // A fetch by a consumer or a follower. A follower's fetch also reports how far it has come.
  struct FetchQuestion {
    Offset offset = 0;
    int32_t current_leader_epoch = -1;
    int32_t last_fetched_epoch = -1;
    bool only_leader = false;   // the client does not support reading from followers (KIP-392)
    NodeId follower = kNoNode;  // kNoNode: a consumer
    int64_t follower_epoch = -1;
    Offset follower_log_start = -1;
    bool again = false;          // the same fetch reads once more and reports nothing new
    bool whole_archive = false;  // the consumer also wants records that are only backed up
    bool follower_lacks_space = false;
  };
  struct FetchVerdict {
    wire::ErrorCode error = wire::ErrorCode::kNone;
    std::optional<storage::EpochEndOffset> diverged;  // where the two logs part (KIP-320, KIP-595)
  };
  FetchVerdict check_fetch(const FetchQuestion& question);
  // Compares the leader epoch of a request with ours: FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH, or no error.
  // -1 skips the check (KIP-320).
  wire::ErrorCode check_epoch(int32_t current_leader_epoch) const;

  void add_hook(ProgressHook& hook) { (hook.at_log_end ? end_hooks_ : hooks_).push_back(hook); }
  void notify_progress();
  bool is_watched() const { return !hooks_.empty() || !end_hooks_.empty(); }
  // Counts bytes that became visible to this hook since the process started. The difference of two readings
  // is what arrived in between.
  uint64_t bytes_for(const ProgressHook& hook) const {
    return hook.at_log_end ? appended_bytes_ : visible_bytes_;
  }
  uint64_t visible_bytes() const { return visible_bytes_; }

  // The cleaner must keep the tombstones and transaction markers from this offset on, for copies of the log.
  Offset tombstones_kept_from() const;
  // The archive lacks the records from `offset` on, as far as this replica knows. Null: it needs none.
  void keep_tombstones_for_archive(std::optional<Offset> offset) { archive_needs_from_ = offset; }
  // A follower or a link fetches from `offset`. Returns what it has to know, if anything.
  std::optional<TombstoneNote> on_fetch_of_copy(Offset offset, int64_t link_copy = 0);

  // Fails all waits with `error` and drops the hooks. Nothing may be appended afterwards, and the partition
  // may move to another thread.
  void abandon(wire::ErrorCode error);
  bool abandoned() const { return abandoned_; }
  std::unique_ptr<storage::Log> take_log() { return std::move(log_); }  // last call, after abandon()

  // ---- the leader

  const InSyncReplicas* in_sync() const { return isr_ ? &*isr_ : nullptr; }  // null unless it leads
  // True right after an election: records that an earlier leader acknowledged may still lie above the high
  // watermark.
  bool high_watermark_below_epoch_start() const { return isr_ && high_watermark_ < isr_->epoch_start(); }

  // Stages one batch. An error returns at once, and the observer is not called; otherwise it is called
  // exactly once, by flush() or later. `batch` must stay alive until flush(). For `validated`, see
  // Log::append.
  tl::expected<void, storage::AppendError> append(
      MutableBytes batch, Acks acks, TimestampMs now, std::shared_ptr<AppendObserver> observer, uint32_t slot,
      storage::AppendOrigin origin = storage::AppendOrigin::kClient,
      std::optional<storage::Validation> validated = {});
  // Appends whole batches from another cluster's log and writes them with everything staged. Only the leader
  // epoch is stamped into them; offsets may leave gaps. Errors, none of which leaves anything in the log:
  // kBusy if this replica does not lead, kOutOfRange if the batches begin below the log end, kCorruption if
  // they are not batches.
  Status append_copies(MutableBytes batches);
  // Deletes all such copies; the next ones begin at `offset`. Followers find their offsets out of range and
  // begin there as well.
  Status begin_copies_at(Offset offset);
  // Asks the controller to raise the leader epoch. To be repeated until that has happened.
  void ask_for_new_epoch();

  // A follower asks for what follows point.offset.
  wire::ErrorCode on_follower_fetch(InSyncReplicas::FetchPoint point);
  // The follower's fetches up to the one at `fetched_ms` found nothing new.
  void on_follower_still_there(NodeId follower, int64_t broker_epoch, int64_t fetched_ms);
  void check_isr();  // removes followers that have fallen behind; to be called regularly
  void drop_unreachable(const std::vector<NodeId>& followers);  // the network to them is cut
  // Another broker may lead by now. Ends the waits of appends with NOT_LEADER_OR_FOLLOWER, and wakes fetches.
  void turn_clients_away();
  void on_isr_answer(const IsrProposal& asked, wire::ErrorCode error, const PartitionRegistration& now_valid);

  // DeleteRecords; -1 means the high watermark, and OFFSET_OUT_OF_RANGE an offset above it.
  wire::ErrorCode delete_records_before(Offset offset);
  // For a mirror: deletes the records below `offset` that the log has, each as soon as it is committed and
  // hold_retention_at() allows it.
  void expire_once_committed(Offset offset);
  // The same for records that DeleteRecords has removed at the source. These should not wait for long.
  void delete_once_committed(Offset offset);
  // The end of the committed records that delete_once_committed() has been asked to delete.
  Offset urgent_deletion_end() const { return std::min(urgently_expired_until_, high_watermark_); }
  // Deletes what has been asked for, as far as it is allowed now.
  void delete_what_waits();
  // A client has deleted the records below this offset. Replicas learn it from their leader, and store it
  // with their logs. Mirrors with a retention of their own follow this, and not the start of the log.
  Offset deleted_until() const {
    return std::max({deleted_until_, log_->deleted_until(), follower_ ? follower_->deleted_until() : 0});
  }
  void note_deleted(Offset until);
  // This broker needs the records from `offset` on, so neither retention nor DeleteRecords removes them. What
  // was asked for beyond is deleted as soon as a later call allows it. INT64_MAX: nothing is needed.
  void block_deletion_from(Offset offset);
  // Of a topic with remote storage, retention removes only what the archive has. Its leader knows how far
  // that goes; followers remove what the leader has removed.
  void set_archived_end(Offset end) { archived_end_ = end; }
  Offset deletable_end() const;
  // Retention, but not DeleteRecords, waits at this offset for the backup. INT64_MAX: it does not wait.
  void hold_retention_at(Offset offset) { retention_hold_ = offset; }
  Offset retention_end() const {
    return std::min(deletable_end(), std::max(retention_hold_, log_->start_offset()));
  }
  // Where the log will begin once all requested deletions are done.
  Offset asked_log_start() const { return std::max(log_->start_offset(), asked_start_); }
  // Waits until low_watermark() has reached `offset`, or the leader's role ends. `done` is called once,
  // unless somebody set `ended` before.
  struct DeletionWait {
    Offset offset = 0;
    std::function<void(wire::ErrorCode)> done;
    bool ended = false;
  };
  void when_deleted(std::shared_ptr<DeletionWait> wait);
  Offset low_watermark() const;

  // ---- a follower

  FollowerState* follower() { return follower_ ? &*follower_ : nullptr; }  // null unless it follows
  void on_followed(size_t bytes);              // follower() took an answer with that many bytes of records
  Status truncate(const FetchAction& action);  // follower() asked for kTruncate or kStartAt

  // ---- each turn

  // Writes what is staged, moves the high watermark, and answers the requests that need no longer wait.
  Status flush();
  // Returns a sync to be run elsewhere, if one is due and none is running; sync_finished() follows.
  std::optional<storage::SyncTicket> begin_sync(TimestampMs now, bool force = false);
  void sync_finished(const storage::SyncTicket& ticket, const Status& status);
  // `done` is called once, possibly before this returns: when a sync has reached `up_to`, when a sync failed,
  // or when the partition is given up. The caller makes sure that a sync begins.
  using SyncDone = std::function<void(const Status&)>;
  void when_synced(Offset up_to, SyncDone done);

  bool write_scheduled = false;  // the shard notes here that flush() is due at the end of its turn
  bool is_mirror = false;        // the shard notes here that only a link may write to the partition
  bool is_restoring = false;     // and that clients may write when the archive's records are here
  bool is_copy = false;        // and that it began as a mirror or a restore, even if clients may write by now
  bool is_blocked = false;     // and that nobody may write, because another cluster takes or has taken over
  bool may_fail_back = false;  // and that another cluster may have taken over, whether or not it is blocked
  bool is_being_cut = false;   // and that a failback is truncating the log
  bool is_exported = false;    // and that a table or hourly files need each record, also a superseded one
  Offset refilled_end = -1;    // and that a consumer up to this offset must wait until a failback has ended
  // A failback empties a compacted log, and copies it again in new epochs. For consumers, the epochs up to
  // `epoch` still reach to `end_offset`, because the records below it are the same.
  storage::EpochEndOffset recopied{kNoLeaderEpoch, -1};
  bool is_recopied(LeaderEpoch epoch) const {
    return epoch != kNoLeaderEpoch && epoch <= recopied.epoch && log_->config().compact_policy;
  }
  // A consumer that has read beyond `end_offset` in an epoch up to `epoch` goes back there, because a
  // failback may have turned aborted records into committed ones.
  storage::EpochEndOffset reopened{kNoLeaderEpoch, -1};
  // Returns where the epoch ends for a consumer, if one of these two says so, and not the log.
  std::optional<Offset> end_after_failback(LeaderEpoch epoch) const;

 private:
  struct Waiting {
    storage::AppendInfo info;
    Acks acks;
    uint32_t slot;
    uint32_t bytes;
    std::shared_ptr<AppendObserver> observer;  // null: nobody waits
  };
  struct SyncWaiter {
    Offset up_to;
    SyncDone done;
    bool as_leader = false;  // the wait fails when this replica stops leading
  };
  struct Bounds {
    Offset log_start, stable, high_watermark;
    bool operator==(const Bounds&) const = default;
  };
  using Hooks = boost::intrusive::list<ProgressHook, boost::intrusive::constant_time_size<false>>;

  void check_invariants() const;
  void check_role() const;
  bool synced_acks() const { return log_->config().flush_messages == 1; }
  bool is_newer(const PartitionRegistration& state) const;
  void leave_role();
  void tell(Hooks& hooks);
  Offset local_end_for_high_watermark() const;
  void advance_high_watermark();
  void publish_high_watermark(Offset high_watermark, uint64_t bytes);
  Bounds bounds() const { return {log_->start_offset(), last_stable_offset(), high_watermark_}; }
  void complete_local_append(Waiting done);
  void answer_committed();
  bool synced_up_to(Offset offset) const;
  void answer_synced(const Status& status);
  bool advance_log_start();
  void answer_deleted();
  void fail_deletions(wire::ErrorCode error);
  void fail_all(std::deque<Waiting>& waiting, wire::ErrorCode error);

  Uuid topic_id_;
  std::unique_ptr<storage::Log> log_;
  ReplicaEnvironment& environment_;
  PartitionRegistration state_;  // while it does not lead; isr_ has it otherwise
  NodeId leader_ = kNoNode;
  LeaderEpoch leader_epoch_ = kNoLeaderEpoch;
  std::optional<InSyncReplicas> isr_;
  std::optional<FollowerState> follower_;
  Offset high_watermark_;
  Bounds shown_;  // the bounds that hooks were last told
  Offset kept_from_ = INT64_MAX;
  Offset archived_end_ = 0;
  Offset retention_hold_ = INT64_MAX;
  std::optional<Offset> archive_needs_from_;
  int64_t keeps_tombstones_until_ms_ = INT64_MIN;
  Offset deleted_until_ = 0;
  Offset asked_start_ = 0;
  Offset expired_until_ = 0, urgently_expired_until_ = 0;
  Offset acknowledged_alone_ = 0;  // the end of what was appended with acks=1
  uint64_t visible_bytes_ = 0;
  uint64_t appended_bytes_ = 0;
  uint64_t bytes_in_sync_ = 0;  // appended when the running sync began
  uint64_t synced_bytes_ = 0;
  std::deque<Waiting> staged_;
  std::deque<Waiting> uncommitted_;  // written, waiting for the high watermark; by offset
  std::vector<SyncWaiter> awaiting_sync_;
  std::vector<std::shared_ptr<DeletionWait>> awaiting_deletion_;
  Hooks hooks_;
  Hooks end_hooks_;
  bool sync_in_progress_ = false;
  bool rolled_since_sync_ = false;
  bool abandoned_ = false;
  PartitionCounters counters_;
};

}  // namespace tributary::replica
