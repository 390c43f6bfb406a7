// Decides what the leader of a partition uploads, and when. One object serves one term as leader. It does no
// IO: its host tells it what happens, and an uploader carries out its tasks (archive/upload.h).
//
// The first task asks what the store has. From then on, records are uploaded when they fill an object, or
// when the interval ends that began with the first of them. Then everything that is committed is uploaded,
// however many objects that takes. A partition without new records causes no task and no timer.
#pragma once
#include <variant>

#include "tributary/archive/last_upload.h"

namespace tributary::archive {

struct Moment {
  TimestampMs wall_ms = 0;
  int64_t monotonic_ns = 0;
};

class UploadHost {
 public:
  virtual ~UploadHost() = default;
  virtual const storage::Log& log() const = 0;
  virtual Offset high_watermark() const = 0;
  virtual LeaderEpoch leader_epoch() const = 0;
  virtual Moment now() const = 0;

  // An uploader must call next_task() now, and again after each failure.
  virtual void submit() = 0;
  // The host must call on_interval() after tributary.archive.interval.ms, or earlier.
  virtual void start_interval() = 0;
  // next(), deletable_end() or is_stalled() has changed.
  virtual void on_archived() = 0;
  // These offsets were deleted before their upload.
  virtual void on_lost(const OffsetRange& offsets) = 0;
};

struct UploadOptions {
  bool is_tiered = false;
  bool was_untiered = false;     // as in TermMarks
  bool is_hourly = false;        // hourly files are made of what is uploaded
  bool is_failing_back = false;  // a failback truncates the log within its leader epoch
  bool has_table = false;        // the host's interval is short
  size_t object_bytes = kObjectBytes;
  // An object ends with its segment, so that retention removes the same records as in a log. But tiny
  // segments would take too many requests: after this many uploads without a pause, an object takes several.
  int uploads_before_joining = 16;
};

class PartitionUpload {
 public:
  // The host must outlive this object. Nothing happens before begin().
  PartitionUpload(UploadHost& host, const UploadOptions& options) : host_(host), options_(options) {}
  void begin();

  // ---- what happens to the partition

  // The high watermark or the log start may have moved. This runs for each commit, so it must cost little.
  void on_committed(uint64_t new_bytes);
  void on_interval();
  // Uploads all that is committed without waiting for the interval.
  void flush();
  // The records below `offset` were deleted on purpose, and need no upload.
  void skip_until(Offset offset);
  // The owner has deleted the records below `offset`, or the log's settings have changed. See removals.h.
  void on_trimmed(Offset offset);
  void on_config();
  // The first record that waited when next() had this value has this timestamp.
  void on_oldest_timestamp(std::optional<Offset> next, TimestampMs timestamp);
  // The store lacks these offsets. Uploads again those that the log still has, and returns the others.
  std::vector<OffsetRange> repair(const std::vector<OffsetRange>& gaps);

  // ---- what the uploader asks and reports

  // std::monostate: there is nothing to do, and the partition is no longer submitted.
  using Task = std::variant<std::monostate, TakeOverTask, UploadTask>;
  Result<Task> next_task();
  // One of these two ends a TakeOverTask. The uploader must then call next_task() again.
  void on_listed(const SegmentListing& stored);
  void on_recorded(const Progress::Partition& recorded);  // by an earlier leader with the same log
  // Ends an UploadTask, whose object had `bytes` and the offsets below `next`.
  void on_uploaded(Offset next, uint64_t bytes);

  // The topic is being deleted.
  LastTerm last_term() const;

  // ---- the state

  const UploadOptions& options() const { return options_; }
  // The first offset that is not archived. Null: the store has not told yet.
  std::optional<Offset> next() const { return next_; }
  // The offsets that a listing must show from now on, as find_gaps() takes them.
  OffsetRange expected() const;
  // Retention of a tiered topic deletes nothing at or above this offset. The store's word counts only if the
  // store `is_trusted`.
  Offset deletable_end(bool is_trusted) const;
  // Retention of a topic that is only backed up waits at this offset. INT64_MAX: the topic is tiered.
  Offset retention_hold() const { return options_.is_tiered ? INT64_MAX : deletable_end(true); }
  // Records could be uploaded, but a whole interval has passed without progress.
  bool is_stalled() const { return is_stalled_ && has_stable_records(); }
  bool has_work_below_next() const {
    return !repairs_.empty() || !absent_.empty() || has_unmarked_loss_ || removals_.has_pending();
  }
  const RemovalWatch& removals() const { return removals_; }
  bool is_idle() const { return next_ == host_.log().end_offset() && !has_work_below_next(); }
  bool has_start_mark() const { return has_start_mark_; }  // see Absence
  bool has_tiering_mark() const { return has_tiering_mark_; }
  // Records of an open transaction, and those behind it, wait until the transaction has ended.
  bool has_stable_records() const { return next_ < last_stable_offset(); }
  // An estimate. At first it is too high, because whole segments count.
  uint64_t waiting_bytes() const { return waiting_bytes_ + held_bytes_; }
  int64_t waiting_ns() const;  // of the oldest record that is not archived
  // The archive has all records that were appended before this time.
  TimestampMs complete() const { return complete_; }

 private:
  // All records from `offset` on have come after the moment `at`.
  struct Checkpoint {
    Offset offset = 0;
    Moment at;
  };
  struct RunningUpload {
    Checkpoint committed;
    Offset stable_end = 0;
    uint64_t committed_bytes = 0;
    OffsetRange offsets;
    bool is_repair = false;
    LeaderEpoch epoch = kNoLeaderEpoch;
    std::vector<OffsetRange> absent;
    Removals removals;
  };

  Offset last_stable_offset() const { return host_.log().last_stable_offset(host_.high_watermark()); }
  bool has_waiting_records() const { return next_ < committed_; }
  TermMarks term_marks() const;
  void continue_from(Offset next);
  void set_next(Offset next);
  void record_log_end();
  void pass_over(Offset offset);
  void note_deleted_by_retention();
  void start_interval();
  void submit_if_due();
  TakeOverTask take_over_task() const;
  UploadTask task_for(const OffsetRange& offsets) const;
  Result<UploadTask> plan_upload();
  void count_uploaded(Offset next, uint64_t bytes);
  void check_invariants() const;

  UploadHost& host_;
  UploadOptions options_;
  Offset first_expected_ = 0;  // the log start when the term began, or a later one that was set on purpose
  Offset first_log_end_ = 0;
  Offset skipped_until_ = 0;
  std::optional<Offset> next_;
  std::vector<OffsetRange> repairs_;  // in order, and below next_
  Offset repaired_until_ = -1;        // by the last upload
  std::vector<OffsetRange> absent_;   // skipped, but not marked in the store yet

  Offset committed_ = 0;          // the high watermark at the last on_committed()
  uint64_t committed_bytes_ = 0;  // the sum of all its `new_bytes`
  uint64_t waiting_bytes_ = 0;
  uint64_t held_bytes_ = 0;  // these wait too: an open transaction has kept them out of the last upload
  int64_t began_ns_ = 0;
  int64_t waiting_since_ns_ = 0;
  TimestampMs complete_ = 0;
  Checkpoint log_end_;  // taken anew whenever next_ reaches it
  Checkpoint due_;      // the records below it are uploaded without a pause
  RunningUpload running_;
  RemovalWatch removals_;

  LeaderEpoch marked_epoch_ = kNoLeaderEpoch;  // the store has the TermMarks of this one
  bool has_start_mark_ = false, has_tiering_mark_ = false;
  bool has_unmarked_loss_ = false;  // without the start mark, the loss would not show as a gap
  bool has_progressed_ = false;     // since the last interval ended
  bool is_stalled_ = false;         // a whole interval has passed without progress, also behind a transaction
  int uploads_in_a_row_ = 0;
  bool is_listing_owed_ = false;  // the log was empty, and the store is asked before the first upload
  bool is_submitted_ = false;
  bool is_in_interval_ = false;
};

}  // namespace tributary::archive
