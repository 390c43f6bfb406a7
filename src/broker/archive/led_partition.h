// Connects a partition that is led here to its archive::PartitionUpload, for one term. Runs on the shard.
#pragma once
#include <optional>

#include "archive/archive_place.h"
#include "archive/archive_problems.h"
#include "shard/shard.h"
#include "tributary/archive/partition_upload.h"
#include "tributary/archive/progress.h"

namespace tributary::broker {

class ShardArchive;

class LedPartition final : private archive::UploadHost, private replica::ProgressObserver {
 public:
  // The partition must be the leader and outlive this object.
  LedPartition(Shard& shard, replica::Partition& partition, uint64_t term,
               const archive::UploadOptions& options);
  ~LedPartition() override;

  archive::PartitionUpload& upload() { return upload_; }
  const archive::PartitionUpload& upload() const { return upload_; }
  replica::Partition& partition() const { return partition_; }
  ArchivePlace place() const;
  archive::PartitionAddress address() const;
  ArchiveLag lag() const;
  // Returns what the next leader may rely on, or null if there is nothing yet.
  std::optional<archive::Progress::Partition> progress() const;

  // Returns the offsets of the log below this one that the archive is not known to have. May be empty.
  archive::OffsetRange unarchived_below(Offset offset) const;
  // Uploads them now. Calls `done` when they are archived, if uploads are failing, or after `most_wait`.
  void when_uploaded(Offset offset, std::chrono::milliseconds most_wait, std::function<void()> done);
  // The disk is about to fill. If uploads do not move, the retention that follows may delete the oldest
  // records.
  void give_way();
  // Tells the partition how far retention may delete.
  void allow_deletion();
  // Only their timestamps tell how long records have waited for earlier leaders. This reads the first one.
  void find_age();

  ArchiveProblem upload_problem, gap_problem;

 private:
  const storage::Log& log() const override { return partition_.log(); }
  Offset high_watermark() const override { return partition_.high_watermark(); }
  LeaderEpoch leader_epoch() const override { return partition_.leader_epoch(); }
  archive::Moment now() const override;
  void submit() override;
  void start_interval() override;
  void on_archived() override;
  void on_lost(const archive::OffsetRange& offsets) override;
  void on_progress(replica::Partition& partition, replica::ProgressHook& hook) override;
  void give_up_oldest();
  void note_log_start();
  void report_stall(bool is_stalled);
  void delete_what_waits_soon();

  Shard& shard_;
  replica::Partition& partition_;
  const uint64_t term_;
  archive::PartitionUpload upload_;
  Offset log_start_ = partition_.log().start_offset();  // at the last look
  Offset deletion_end_ = 0;                             // of a mirror, at the last look
  replica::ProgressHook hook_;
  std::vector<std::pair<Offset, std::function<void()>>> waiting_;  // see when_uploaded()
  bool is_over_limit_ = false;  // more than tributary.archive.max.waiting.bytes wait
  bool is_giving_way_ = false, is_stalled_ = false;
  struct {
    Offset archived = -1;
    int64_t since_ns = 0, last_ns = 0;
  } pressed_;  // give_way() has found the uploads at this offset
};

}  // namespace tributary::broker
