// One partition's log in Kafka's on-disk format: segments with their indexes, producer state, leader epochs,
// and the start and end offsets. Only the shard that owns the partition may use it. ReadPlan,
// TimestampLookup, SyncTicket, Writeback and SegmentRemoval are made here and may run on any thread. The log
// reads no clock for its decisions, starts no thread and uses no network.
//
// Appending has two steps. append() validates a batch, writes its offset and epoch into the caller's bytes
// and stages it. write_staged() writes everything that is staged with one call, so the batches of several
// requests that arrived together cost one write. The caller keeps the bytes alive in between. Until
// write_staged() has succeeded, no staged offset may be acknowledged or read; end_offset() does not include
// it.
//
// If a write fails, the log discards the staged batches: it truncates the file and restores the producer
// state. The client gets KAFKA_STORAGE_ERROR, reads continue, and the next append tries again. Only batches
// that had filled a segment before the failure stay. They are below end_offset(), and if a client repeats
// them, the log recognises the duplicates.
#pragma once
#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tributary/base/clock.h"
#include "tributary/base/metrics.h"
#include "tributary/base/uuid.h"
#include "tributary/storage/copy_positions.h"
#include "tributary/storage/file_system.h"
#include "tributary/storage/log_config.h"
#include "tributary/storage/log_loss.h"
#include "tributary/storage/segment_check.h"
#include "tributary/wire/error_code.h"
#include "tributary/wire/record_batch.h"

namespace tributary::storage {

struct TopicPartition {
  std::string topic;
  int32_t partition = 0;
  auto operator<=>(const TopicPartition&) const = default;
};

// Metrics that all logs of a shard share. The broker exports them.
struct LogProbe {
  Histogram append_stall_us;  // how long a write call blocked the shard
  Counter appended_batches;
  Counter appended_bytes;
  Counter corrupt_batches;  // CRC failures seen by reads or recovery
  Counter write_failures;
  Counter truncated_bytes;    // by recovery
  Counter evicted_producers;  // beyond max_producers
};

// Why a batch was rejected. The client gets this.
struct AppendError {
  struct Record {
    int32_t index;
    std::string message;
  };
  wire::ErrorCode code;
  std::string message;
  std::vector<Record> records;   // the rejected records, if the error names any (KIP-467)
  Offset log_start_offset = -1;  // set if the log rejected the batch's content
  // An exact repeat of one of the producer's last five batches is no error to the client, not even
  // DUPLICATE_SEQUENCE_NUMBER: see AppendInfo::duplicate.
};

struct AppendInfo {
  Offset first_offset = -1;
  Offset last_offset = -1;
  TimestampMs log_append_time = kNoTimestamp;  // -1 unless the topic uses LogAppendTime
  Offset log_start_offset = 0;
  // True if the batch exactly repeats one of the producer's last five. Nothing was staged, and the client
  // gets the result of the first attempt. That one may still be staged, so the result holds only once
  // end_offset() is above last_offset.
  bool duplicate = false;
};

enum class AppendOrigin {
  kClient,       // all rules of the produce path apply
  kCoordinator,  // the broker's own records and markers; control batches are allowed
};

// A batch that has passed the checks which need nothing but the topic's settings.
struct ValidBatch {
  MutableBytes original;
  std::vector<uint8_t> rebuilt;  // replaces it unless empty: the topic has another codec, or offsets had gaps
  TimestampMs log_append_time = kNoTimestamp;
};
using Validation = tl::expected<ValidBatch, AppendError>;

// Checks a batch as Kafka's produce path does, and corrects its timestamps in place. Any thread may call it.
Validation validate(MutableBytes batch, const LogConfig& config, AppendOrigin origin, TimestampMs now);

// How far a read can see.
enum class Isolation {
  kLogEnd,         // followers
  kHighWatermark,  // read_uncommitted
  kCommitted,      // up to the last stable offset, with the aborted transactions of the range
};

struct AbortedTransaction {
  ProducerId producer_id;
  Offset first_offset;
  Offset last_offset;  // of the marker
  Offset last_stable_offset;
};

// A read that any thread can execute, even repeatedly. It keeps the segment's files and the offset limits of
// the moment when it was made. It reads whole batches, and the first one contains the requested offset.
class ReadPlan {
 public:
  struct Outcome {
    size_t bytes = 0;                         // whole batches only
    Offset next_offset = -1;                  // the offset after the last batch
    std::vector<AbortedTransaction> aborted;  // ordered by first offset; only for Isolation::kCommitted
  };
  // Returns the buffer size that execute() needs. That is at most max_bytes, unless the first batch is larger
  // and min_one_batch is set. 0 means that there is nothing to read. Errors are those of execute().
  Result<size_t> size(ReadMode mode);
  void lower_max_bytes(size_t max_bytes);
  // Returns kCorruption if the bytes are not valid batches of this range, kOutOfRange if the segment has been
  // deleted, and kWouldBlock in kCached mode if the data is not cached. Repeat it in kBlocking mode then.
  Result<Outcome> execute(MutableBytes buffer, ReadMode mode);

  // The same records as a part of a segment's file, to be sent from there. The file keeps these bytes,
  // whatever happens to the log.
  struct FilePart {
    std::shared_ptr<const File> file;
    uint64_t position = 0;
    Outcome outcome;
  };
  // Returns null if execute() must read them: there are few, they are not committed yet, or the system cannot
  // send them. In kBlocking mode it checks them as execute() does, in kCached mode it does not. Only for a
  // ReadRequest with `in_file`.
  Result<std::optional<FilePart>> in_file(ReadMode mode);

  struct State;
  explicit ReadPlan(std::shared_ptr<State> state) : state_(std::move(state)) {}

 private:
  std::shared_ptr<State> state_;
};

struct ReadRequest {
  Offset offset = 0;
  size_t max_bytes = 0;
  Isolation isolation = Isolation::kHighWatermark;
  bool min_one_batch = false;
  bool in_file = false;  // allows ReadPlan::in_file
};

// An fdatasync of everything that had been written when the ticket was made. Any thread may call run(). Tell
// the log the outcome with Log::sync_done or Log::sync_failed.
class SyncTicket {
 public:
  Status run();
  Offset up_to() const { return up_to_; }

  // The log still writes to the first `growing` files. `log` is a pointer that differs for each log.
  SyncTicket(std::vector<std::shared_ptr<File>> files, size_t growing, Offset up_to,
             std::shared_ptr<const void> log, uint64_t generation)
      : files_(std::move(files)),
        growing_(growing),
        up_to_(up_to),
        log_(std::move(log)),
        generation_(generation) {}
  // True if `file` needs no other sync after this one.
  bool settles(const std::shared_ptr<File>& file) const;
  bool is_of(const std::shared_ptr<const void>& log, uint64_t generation) const {
    return log_ == log && generation_ == generation;
  }

 private:
  std::vector<std::shared_ptr<File>> files_;
  size_t growing_;
  Offset up_to_;
  std::shared_ptr<const void> log_;
  uint64_t generation_;  // number of truncations before it; a later one makes the ticket void
};

// Starts to write appended data to disk, so that neither a sync nor the kernel has to write much at once. Any
// thread may call run(), which may wait for the disk.
struct Writeback {
  std::shared_ptr<File> file;
  uint64_t position;
  uint64_t size;
  void run() const { file->start_writeback(position, size); }
};

// Files of segments that the log has dropped and renamed to *.deleted. Call run() after file.delete.delay.ms
// to remove them.
class SegmentRemoval {
 public:
  void run();
  explicit SegmentRemoval(FileSystem& fs, std::vector<std::string> paths)
      : fs_(&fs), paths_(std::move(paths)) {}
  bool empty() const { return paths_.empty(); }

 private:
  FileSystem* fs_;
  std::vector<std::string> paths_;
};

struct OffsetAndTimestamp {
  Offset offset = -1;
  TimestampMs timestamp = kNoTimestamp;
  LeaderEpoch leader_epoch = kNoLeaderEpoch;
};

// A lookup by timestamp, which any thread can execute like a ReadPlan.
class TimestampLookup {
 public:
  // Returns the first record with a timestamp >= the requested one, or offset -1 if there is none.
  Result<OffsetAndTimestamp> execute(ReadMode mode);
  struct State;
  explicit TimestampLookup(std::shared_ptr<State> state) : state_(std::move(state)) {}
  State& state() { return *state_; }

 private:
  std::shared_ptr<State> state_;
};

struct EpochEndOffset {
  LeaderEpoch epoch = kNoLeaderEpoch;
  Offset end_offset = -1;
};

struct ActiveProducer {  // for DescribeProducers
  ProducerId producer_id;
  int32_t producer_epoch;
  int32_t last_sequence;
  TimestampMs last_timestamp;
  int32_t coordinator_epoch;
  Offset current_transaction_start;  // -1 if none
  Offset last_offset = -1;           // of its last batch with records; -1 if none is known
};

// The tombstones and transaction markers that a cleaner may have removed from a log, here or before it was
// copied. After a start that is unknown, so all offsets count.
struct RemovedTombstones {
  Offset below = 0;
  int64_t times = 0;  // grows whenever the log's own cleaner removes some
  bool operator==(const RemovedTombstones&) const = default;
};

struct CleanableLog;  // cleaner.h
struct CleaningOptions;
class Cleaning;

enum class CloseSync { kNow, kLater };

struct LogOptions {
  FileSystem* fs = nullptr;  // outlives the log
  std::string directory;     // <log.dir>/<topic>-<partition>
  TopicPartition name;
  LogConfig config;
  LogProbe* probe = nullptr;     // outlives the log
  const Clock* clock = nullptr;  // outlives the log; measures append_stall_us; may be null
  TimestampMs now = 0;
  // Everything below this offset was synced, so recovery reads only from here. 0 checks the whole log.
  Offset recovery_point = 0;
  Offset log_start_offset = 0;  // from the checkpoint
  // From the checkpoint. If it is set, open() checks whether records are missing: see Log::loss().
  std::optional<Offset> high_watermark;
  // From the cleaner's checkpoint. Null: nothing was ever cleaned. INT64_MAX: nobody knows what was.
  std::optional<Offset> first_dirty_offset;
  bool clean_shutdown = false;  // the clean-shutdown marker existed, so indexes and tail are trusted
  // Once this is true, recovery stops at the next segment and returns kCancelled. May be null.
  const std::atomic<bool>* cancelled = nullptr;
  std::optional<Uuid> topic_id;  // written to partition.metadata when the log is new
  // Recovery returns kCorruption and cuts nothing off if the disk has damaged a batch that was complete.
  bool keep_damaged = false;
};

class Log {
 public:
  struct Impl;
  // Opens or creates the log. After an unclean shutdown it checks the CRC of every batch from the recovery
  // point on, truncates a torn tail, and rebuilds indexes and producer state. That may take long, so call it
  // on a thread pool and then hand the log to its shard.
  static Result<std::unique_ptr<Log>> open(LogOptions options);
  ~Log();

  const TopicPartition& name() const;
  const std::string& directory() const;
  std::optional<Uuid> topic_id() const;
  const LogConfig& config() const;
  void set_config(const LogConfig& config, TimestampMs now = 0);  // 0: the latest time that it has been told

  Offset start_offset() const;
  Offset end_offset() const;   // after the last written batch
  Offset next_offset() const;  // the next offset to assign, after all staged batches
  Offset last_stable_offset(Offset high_watermark) const;  // min(first unstable offset, high watermark)
  Offset recovery_point() const;                           // everything below is known to be on the disk
  LeaderEpoch latest_epoch() const;                        // kNoLeaderEpoch if none
  uint64_t size_bytes() const;
  uint64_t size_from(Offset offset) const;  // of the segments that have records from `offset` on
  // Returns where the newest segments begin that take `bytes` together, or less. The last one always counts.
  Offset begin_of_newest(uint64_t bytes) const;
  size_t segment_count() const;
  TimestampMs max_timestamp_so_far() const;

  // Returns the records that the log has lost, if any. The finding lasts across restarts until it is reset.
  const std::optional<LogLoss>& loss() const;
  bool has_gap() const { return loss() && loss()->is_gap(); }
  void set_loss(const std::optional<LogLoss>& loss);

  // A new leader calls this before its first append. It records (epoch, end_offset) in the epoch cache.
  Status begin_epoch(LeaderEpoch epoch);

  // Appends exactly one batch as the leader. `batch` must stay alive and unmoved until write_staged(). If the
  // topic's config asks for another codec, or the batch must be rebuilt, the log stages its own copy instead.
  // `validated` is what validate() has returned for it, if the caller has done that step.
  tl::expected<AppendInfo, AppendError> append(MutableBytes batch, LeaderEpoch epoch, AppendOrigin origin,
                                               TimestampMs now, std::optional<Validation> validated = {});
  // Appends whole batches as they are, with their offsets and epochs. Followers use it, and so do copies of
  // logs. Size limits do not apply (KAFKA-9617). It stops before a damaged batch, and returns an error only
  // if that is the first one. It also stops before the first batch with an epoch above `newest`: that batch
  // comes from a newer leader, whose log may differ from ours before it (KAFKA-18723).
  Status append_as_follower(ByteView batches, LeaderEpoch newest = LeaderEpoch{INT32_MAX});
  // The records below `offset` were written to another topic, and then mirrored or restored. Their producers
  // may count from 0 again in this one. So a batch repeats one of them only if it has the same records.
  void set_copied_end(Offset offset);
  bool has_staged() const;
  Status write_staged();  // does nothing if nothing is staged

  // If there is nothing to read at `offset`, the plan has size 0. Returns kOutOfRange if `offset` is below
  // the log start or above the log end.
  Result<ReadPlan> plan_read(const ReadRequest& request, Offset high_watermark) const;
  // While this is on, the log keeps a copy of the last small batches that it writes.
  void keep_newest(bool on);
  bool keeps_newest() const;
  // Returns the batches from `request.offset` up to `end`, if they are all in that copy, fit into
  // `request.max_bytes`, and need no list of aborted transactions. Else empty. Valid until the log changes.
  ByteView read_newest(const ReadRequest& request, Offset end) const;

  Result<TimestampLookup> plan_timestamp_lookup(TimestampMs timestamp, Offset upper_bound) const;
  // Finds the record with the largest timestamp (ListOffsets -3), or offset -1 if the log is empty.
  Result<TimestampLookup> plan_max_timestamp_lookup() const;
  // Answers OffsetForLeaderEpoch: returns the largest epoch <= `asked` and the offset where the next epoch
  // starts, or {-1, -1} if that is unknown.
  EpochEndOffset end_offset_for_epoch(LeaderEpoch asked) const;
  LeaderEpoch epoch_for_offset(Offset offset) const;

  // Removes all records from `offset` on. A batch that spans `offset` is removed whole, so the log may end
  // below it. The truncation is durable on return. If it fails halfway (kIo), the log refuses further reads
  // and writes (see sync_failed) and reports its directory as failed. Call announce_truncation() and write
  // the checkpoint first: a checkpointed recovery point above `offset` would make recovery skip records that
  // are appended afterwards. With `keep_in`, the removed records become segments in that new folder, which
  // must be on the log's disk.
  Status truncate_to(Offset offset, const std::string& keep_in = {});
  // Removes all records, so that the log starts at `offset`. Producers are still known afterwards if `offset`
  // is the current log end.
  Status truncate_fully_and_start_at(Offset offset, const std::string& keep_in = {});
  // Removes all records of a mirror, which is going to copy them again from its start.
  Status begin_copy_anew();
  LeaderEpoch emptied_in() const;  // the leader epoch of that call, if there was one since the log was opened
  // From now on nothing above `offset` counts as synced, and no sync begins, until one of the two functions
  // above or call_off_cut() is called.
  void announce_truncation(Offset offset);
  void call_off_cut();

  // Moves the log start up, for DeleteRecords or because the leader has moved its own. Returns false if
  // `offset` is not above the log start, and kOutOfRange if it is above the high watermark.
  Result<bool> advance_start_offset(Offset offset, Offset high_watermark);
  // Drops segments by age, by size, or because they lie below the log start, but never past `high_watermark`
  // or `deletable_end`. If the active segment has expired too, the log rolls it first.
  Result<SegmentRemoval> apply_retention(TimestampMs now, Offset high_watermark,
                                         Offset deletable_end = INT64_MAX);

  // Returns null if everything below end_offset() is synced, or if no sync may begin now.
  std::optional<SyncTicket> begin_sync();
  Status sync_done(const SyncTicket& ticket);  // moves the recovery point
  // Call this after a sync returned kIo. The kernel forgets data that it could not write, so the next sync
  // would succeed without it. The log therefore refuses further reads and writes (kIo) and does not close
  // cleanly.
  void sync_failed(const SyncTicket& ticket);
  // False after crash recovery or a failed truncation, until the next successful sync. Until then another
  // crash could bring truncated records back in place of those above the recovery point.
  bool is_settled() const;
  // True if a sync should begin now, because of flush.messages or flush.ms or because a segment was closed.
  bool sync_due(TimestampMs now) const;
  // True if a sync will be due later even if nothing more is appended.
  bool awaits_sync() const;

  // Returns a write-back for each 4 MiB appended, otherwise null.
  std::optional<Writeback> begin_writeback();

  // A client has deleted the records below this offset, and not retention. It survives a restart, and is
  // never above the log start.
  Offset deleted_until() const;
  Status note_deleted(Offset until);
  // The records below this offset had already expired when a client deleted others. It survives a restart.
  Offset deleted_from() const;
  Status note_deleted_from(Offset offset);
  // A retention that was lowered and soon raised again has deleted the records below this offset. It survives
  // a restart, and is never above the log start.
  Offset purged_until() const;
  // The same for a tiered log, where only the archive can tell the offsets. These are the last few.
  const std::vector<RaisedRetention>& raised_retentions() const;
  // Makes these two count a change since the last process. That works if the log was archived at that time.
  void watch_retention(bool is_archived);

  // The log has no positions of links (link/position.h) from this offset on.
  Offset positions_end() const;
  // Returns how far the log can be deleted, so that a power failure cannot take its last positions. If that
  // is less than `wanted`, a sync is due.
  Offset deletable_until(Offset wanted);

  // Compaction, see cleaner.h. Below this offset superseded records are removed, and tombstones and markers
  // may be. Above it no tombstone or marker has ever been removed, not even if there was a crash, as long as
  // the caller writes the offset to the cleaner's checkpoint before setting it here.
  Offset first_dirty_offset() const;
  void set_first_dirty_offset(Offset offset);
  // Returns the lowest offset at which the log was truncated since the last call. The cleaner's checkpoint
  // must be lowered to it before the next note_checkpointed(), or new records would pass for compacted.
  std::optional<Offset> take_lowest_cut();
  const RemovedTombstones& removed_tombstones() const;
  void note_removed_tombstones(Offset below);  // by the cleaner of the log that this one copies
  // Below this offset, a cleaner has removed tombstones or markers while the topic was not archived. Unlike
  // removed_tombstones(), this is stored, so a restart does not raise it.
  Offset unarchived_removals_below() const;
  Status note_unarchived_removals(Offset below);  // by the cleaner of the log that this one copies
  // The cleaner keeps tombstones and markers for the links that copy this log.
  const CopyPositions& copies() const;
  void note_copy(const CopyPosition& position);
  // Of a copy: it has all that its source had at this time. This is not stored, and a truncation resets it.
  std::optional<TimestampMs> complete_at() const;
  void set_complete_at(std::optional<TimestampMs> time);
  // Call this after writing `recovery_point` to its checkpoint. Recovery would read from there, so nothing
  // above it is cleaned.
  void note_checkpointed(Offset recovery_point);
  // True if closed segments cannot be cleaned before a newer recovery point is checkpointed.
  bool checkpoint_lags() const;
  CleanableLog cleanable(TimestampMs now, Offset high_watermark) const;
  // Begins a pass, which lasts until end_cleaning(). Returns kBusy if there is one already and kNotFound if
  // there is nothing to clean.
  Result<std::unique_ptr<Cleaning>> begin_cleaning(const CleaningOptions& options, Offset high_watermark);
  // After step() returned kSwap, this replaces the group's segments with the rewritten ones. The caller
  // removes the old files later. An error leaves the log as it was. If the disk does not even allow that, the
  // log refuses further reads and writes and reports its directory as failed, and the next open finishes the
  // swap.
  Result<SegmentRemoval> swap_cleaned(Cleaning& cleaning);
  void end_cleaning(Cleaning& cleaning);
  bool is_being_cleaned() const;
  // Ends the current pass, if there is one, at its next step.
  void cancel_cleaning();

  // Returns the first closed segment that begins at `offset` or later.
  std::optional<SegmentCheck> closed_segment_from(Offset offset) const;

  std::vector<ActiveProducer> active_producers() const;
  std::optional<ActiveProducer> find_producer(ProducerId id) const;
  std::optional<ActiveProducer> oldest_open_transaction() const;
  size_t producer_count() const;
  std::vector<uint8_t> producer_snapshot() const;  // their present state, as in Kafka's .snapshot files
  // For an empty log that starts above 0: takes the producers of a snapshot that wrote last before that.
  Status take_producers(ByteView snapshot);
  size_t expire_producers(TimestampMs now);

  // For simulators. Also checks the order of offsets, which a disk that changes synced bytes can break.
  void check_invariants() const;

  // Closes the log cleanly: writes the indexes and a producer snapshot, and syncs everything. The log cannot
  // be used afterwards. With kLater nothing is synced: LogDirectory::sync does that for all logs at once.
  Status close(CloseSync sync = CloseSync::kNow);
  // Renames the directory to <topic>-<partition>.<uuid>-delete and returns its new path. The log cannot be
  // used afterwards.
  Result<std::string> mark_deleted(const Uuid& unique);

 private:
  explicit Log(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace tributary::storage
