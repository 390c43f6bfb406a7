// The state of one log and its operations, which are implemented in several files by subject. See log.h for
// the contract.
#pragma once
#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "fs/segment_name.h"
#include "log/leader_epoch_cache.h"
#include "segment/active_segment.h"
#include "segment/producer_state.h"
#include "segment/segment.h"
#include "segment/segment_loader.h"
#include "tributary/storage/log.h"

namespace tributary::storage {

struct CleaningBond;
class DirectorySync;

struct StagedBatch {
  ByteView bytes;
  BatchHeader header;
  TimestampMs now;
  bool has_undo;
};

struct Log::Impl {
  explicit Impl(LogOptions options);

  // log_append.cc
  tl::expected<AppendInfo, AppendError> append(Validation batch, LeaderEpoch epoch, AppendOrigin origin,
                                               TimestampMs now);
  bool may_be_reused(const BatchHeader& header, const ProducerBatch& known) const;
  Result<const ProducerBatch*> find_repeated(const BatchHeader& header, ByteView bytes);
  Status append_as_follower(ByteView batches, LeaderEpoch newest);
  Offset next_offset() const { return staged.empty() ? end_offset : staged.back().header.last_offset + 1; }
  void stage(ByteView bytes, const BatchHeader& header, const std::optional<EndMarker>& marker,
             TimestampMs now);

  // log_write.cc
  Status write_staged();
  Status repair_tail();
  Offset next_segment_base(const BatchHeader& first) const;
  bool must_roll_before(const StagedBatch& next) const;
  Status write_group(size_t first, size_t count);
  std::optional<LeaderEpochCache> assign_epochs(size_t first, size_t count);
  Status write_records(size_t first, size_t count);
  Status write_bytes(size_t first, size_t count, uint64_t& position);
  Status write_aborted_entries(size_t first, size_t count);
  // Adds an entry to the segment's transaction index, and creates the index if necessary.
  Status append_aborted(ActiveSegment& segment, const CompletedTxn& completed);
  // Truncates the index file to the segment's entries, or removes a file that the segment does not use.
  Status settle_txn_index(ActiveSegment& segment);
  void commit_group(size_t first, size_t count);
  void take_back(size_t first);
  Status save_epochs();
  const std::optional<CompletedTxn>& completed_by(size_t staged_index) const;

  // log_roll.cc
  Status roll(Offset base, size_t first_unwritten);
  // Writes the producer state as it was before the `pending` batches.
  Status write_snapshot(Offset at, std::span<const ProducerState::Undo> pending = {});
  Result<std::shared_ptr<File>> create_empty(Offset base, std::string_view suffix);
  Result<std::shared_ptr<File>> create_segment_files(Offset base);
  void set_active(Offset base, std::shared_ptr<File> file, TimestampMs created);
  void set_jitter();
  void replace_sealed(SegmentList list) { sealed = std::make_shared<const SegmentList>(std::move(list)); }

  // log_read.cc
  Result<ReadPlan> plan_read(const ReadRequest& request, Offset high_watermark);
  ByteView read_newest(const ReadRequest& request, Offset end) const;
  Result<TimestampLookup> plan_timestamp_lookup(TimestampMs timestamp, Offset upper_bound);
  Result<TimestampLookup> plan_max_timestamp_lookup();
  // Returns where a part of the active segment ends that is sent from the file. That is at most `position`.
  BatchBoundary active_cut(uint64_t position, Offset committed) const;
  void note_sealed_use(const std::shared_ptr<const Segment>& segment);
  // Returns 2^63-1 if no transaction is open. A finished transaction still counts until its marker is below
  // the high watermark, so it holds back the last stable offset until it is replicated.
  Offset first_unstable(Offset high_watermark) const;

  // log_truncate.cc
  Status truncate_to(Offset offset, const std::string& keep_in);
  Status truncate_fully_and_start_at(Offset offset, const std::string& keep_in = {});
  Status take_producers(ByteView snapshot);
  Status cut_files(const std::vector<Offset>& later, const BatchBoundary& end, bool copied,
                   const std::string& keep_in);
  Status cut_active(const BatchBoundary& end, bool copied);
  // `copied`: new records will take the place of the removed ones, but responses may still send those. So the
  // log continues in a copy of the segment's file, and the responses keep the old one.
  Status prepare_cut(const ActiveSegment& kept, const BatchBoundary& end, bool copied);
  Status continue_in_copy();
  Status start_anew_at(Offset offset, const std::string& keep_in);
  Status cut_ended(const Status& outcome);
  Result<LoadedSegment> load_to_append(ptrdiff_t index) const;
  std::vector<Offset> reopen(LoadedSegment loaded);
  Status remove_file(const std::string& path);  // no error if it does not exist
  // With `keep_in`, the .log files move to that folder.
  Status remove_files(const std::vector<Offset>& bases, const std::string& keep_in = {});
  Status create_folder(const std::string& path);
  Status restore_directory();  // of a log with a loss
  Status keep_tail(const ActiveSegment& kept, const BatchBoundary& end, const std::string& keep_in);
  void lower_recovery_point(Offset offset);
  Status forget_snapshots_above(Offset offset);

  // log_loss.cc
  void set_loss(const std::optional<LogLoss>& found);
  void forget_gap_from(Offset offset);

  // log_retention.cc
  Result<bool> advance_start_offset(Offset offset, Offset high_watermark);
  Result<SegmentRemoval> apply_retention(TimestampMs now, Offset high_watermark, Offset deletable_end);
  size_t count_expired(TimestampMs now, Offset high_watermark) const;
  Result<SegmentRemoval> drop_oldest(size_t count);

  // log_cleaning.cc
  Offset first_dirty_offset() const { return std::max(first_dirty, start_offset); }
  std::shared_ptr<const SegmentList> sealed_from_start() const;
  CleanableLog cleanable(TimestampMs now, Offset high_watermark) const;
  Result<std::unique_ptr<Cleaning>> begin_cleaning(const CleaningOptions& options, Offset high_watermark);
  Result<SegmentRemoval> swap_cleaned(Cleaning& cleaning);
  void end_cleaning(Cleaning& cleaning);
  void cancel_cleaning();
  void note_removed_tombstones(Offset below) {
    removed_tombstones.below = std::max(removed_tombstones.below, below);
  }
  Offset settled_bound(Offset high_watermark) const;
  Offset cleaning_bound(TimestampMs now, Offset high_watermark) const;
  Result<std::unique_ptr<Cleaning>> begin_erasing(const CleaningOptions& options, Offset high_watermark);

  // log_purge.cc
  void watch_retention(const LogConfig& next, bool must_store = false);
  bool note_retention(const Retention& before, const LogConfig& next);
  void store_purge();
  Status read_purge();

  // log_deletions.cc
  Status set_deleted_until(Offset until);
  Status note_unarchived_removals(Offset below);
  Status store_numbers(std::string_view file, const std::vector<int64_t>& numbers);
  Status store_offset(std::string_view file, Offset offset) { return store_numbers(file, {offset}); }
  // If the disk is full, the positions last until the process ends.
  void store_copies() { (void)store_numbers(kCopiesFile, copies.to_numbers()); }
  Result<std::vector<int64_t>> read_numbers(std::string_view file);
  Status read_deletions(Offset cleaned_below);
  void forget_deletions_above_start();
  Status set_deleted_from(Offset offset);

  // log_positions.cc
  void note_positions(size_t first, size_t count);  // in these staged batches
  bool would_delay_retention(const StagedBatch& next) const;
  Offset deletable_until(Offset wanted);
  void forget_positions_above_end();

  // log_sync.cc
  void note_directory_change();
  // Has the next sync include a small file that was written to the directory. `file` must be a constant.
  void note_small_file(std::string_view file);
  std::optional<SyncTicket> begin_sync();
  std::optional<Writeback> begin_writeback();
  Status sync_done(const SyncTicket& ticket);
  bool sync_due(TimestampMs now);
  bool awaits_sync() const;
  Status close(CloseSync sync);
  Status sync_all();

  uint64_t size_bytes() const;
  uint64_t size_from(Offset offset) const;
  Offset begin_of_newest(uint64_t bytes) const;
  Status check_open() const { return closed || in_doubt ? why_not_open() : Status{}; }
  Status why_not_open() const;
  void check_invariants() const;  // those that hold whatever the files contain
  // Call this if `what` has failed halfway, so that files and memory no longer match. The log then refuses
  // further reads and writes.
  tl::unexpected<Error> give_up(std::string_view what, const Error& why);

  FileSystem& fs;
  std::shared_ptr<const std::string> directory;
  TopicPartition name;
  LogConfig config;
  LogProbe* probe;
  const Clock* clock;
  std::optional<Uuid> topic_id;
  std::optional<LogLoss> loss;

  Offset start_offset = 0;
  Offset deleted_until = 0;  // not above start_offset
  Offset deleted_from = 0;
  struct Purge {
    TimestampMs lowered_ms = 0;  // 0: the retention has not been lowered since it was last raised
    Offset lowered_start = 0;    // of the log at that time
    Retention before_lowering;
    Offset until = 0;
    std::vector<RaisedRetention> raises;
    std::optional<Retention> stored;  // the log's retention; null: there is no file
  } purge;
  Offset end_offset = 0;
  std::shared_ptr<const SegmentList> sealed = std::make_shared<const SegmentList>();
  std::unique_ptr<ActiveSegment> active;
  LeaderEpochCache epochs;
  ProducerState producers;
  std::vector<Offset> snapshots;  // ascending
  Offset copied_end = 0;
  bool keeps_newest = false;

  // The positions of links. Both ends can be too high, because the log is not read when it is opened.
  struct Positions {
    bool is_noted = false;  // in kPositionsFile
    Offset end = 0;
    Offset end_of_others = INT64_MAX;  // batches
    // The last batch that names all sources: the written one, that of the running sync, and the synced one.
    Offset written = -1, syncing = -1, synced = -1;
    bool hold_up_deletion = false;
  } positions;

  std::vector<StagedBatch> staged;
  std::vector<ProducerState::Undo> undo;            // of the staged batches that have producers, in order
  std::vector<std::vector<uint8_t>> staged_copies;  // batches that were rebuilt

  // Syncing. Each truncation begins a new generation; tickets of an older one are ignored.
  Offset recovery_point = 0;
  uint64_t generation = 0;
  std::vector<std::shared_ptr<File>> unsynced;  // besides the active segment's log
  bool cut_expected = false;
  bool tail_settled = true;                          // see Log::is_settled
  std::shared_ptr<DirectorySync> directory_pending;  // among `unsynced` and in no ticket yet
  bool touched = false;  // changed since it was opened, so close() must write indexes and a snapshot
  TimestampMs unsynced_since = -1;  // -1: nothing unsynced
  TimestampMs last_now = 0;

  Offset first_dirty = 0;
  std::optional<Offset> lowest_cut;
  RemovedTombstones removed_tombstones;
  CopyPositions copies;
  Offset unarchived_removals_below = 0;
  std::optional<TimestampMs> complete_at;
  LeaderEpoch emptied_in = kNoLeaderEpoch;
  Offset checkpointed_recovery = 0;
  Offset opened_end = 0;                   // the log end when it was opened
  std::shared_ptr<CleaningBond> cleaning;  // null: no pass under way

  // Responses may be sending records below this offset from the segments' files. That never ends for sure:
  // the kernel still refers to the pages when a socket has taken them.
  Offset lent_below = 0;

  bool torn_tail = false;     // a failed write may have left bytes after active->size
  bool torn_batches = false;  // whole batches may be among them
  bool in_doubt = false;      // it is unknown what is on the disk
  bool closed = false;
  std::vector<std::shared_ptr<const Segment>>
      in_use;  // sealed segments with open files, least recently used first
};

}  // namespace tributary::storage
