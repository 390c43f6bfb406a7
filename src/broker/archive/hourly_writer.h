// Gives the partitions that are led here their turns at writing hourly files, on the archive's pool. The
// decisions are in the archive room: when a turn is due (archive/hourly_backlog.h), and what it writes
// (archive/hourly_partition.h).
#pragma once
#include <map>
#include <memory>
#include <set>

#include "archive/archive_service.h"
#include "archive/hdfs_files.h"
#include "archive/shard_archive.h"
#include "tributary/archive/hour_marks.h"
#include "tributary/archive/hourly_backlog.h"
#include "tributary/base/metrics.h"
#include "tributary/base/mutex.h"

namespace tributary::broker {

class HourlyWriter {
 public:
  explicit HourlyWriter(ArchiveService& service) : service_(service) {}

  // Reads the settings tributary.archive.hourly.*. To be called before all other functions, which any thread
  // may call.
  Status open(const config::Values& values);
  void start();  // to be called when the shards run
  const archive::HourlyTarget& target() const { return *target_; }

  // This broker leads the partition now, with a log from `log_start` on. What earlier leaders have left
  // without files is written.
  void begin(const ArchivePlace& place, const archive::PartitionAddress& address, Offset log_start,
             const archive::LogEnd& stored_end);
  // `object` has been stored.
  void note(const ArchivePlace& place, const archive::PartitionAddress& address,
            const archive::SegmentObject& object, const archive::UploadProgress& progress);

  // Returns a time: the files have all records of the partition that were appended before. 0: not known yet.
  TimestampMs complete_until(const ArchiveLag& lag) const { return progress_of(lag).complete; }
  archive::HourlyProgress progress_of(const ArchiveLag& lag) const;
  // Returns whether all that is stored of a partition that is led here has files.
  bool is_done(const Uuid& topic_id, int32_t partition) const;

  TimestampMs begun() const { return begun_; }  // when start() was called
  uint64_t files() const { return files_.value(); }
  uint64_t unparsed() const { return unparsed_.value(); }
  uint64_t failures() const { return failures_.value(); }

 private:
  using Key = std::pair<Uuid, int32_t>;
  // A partition during one term as its leader.
  struct Term {
    Term(ArchiveService& service, const archive::HourlyTarget& target, const ArchivePlace& led,
         const archive::PartitionAddress& stored_at);
    Key key() const { return {place.topic_id, place.partition}; }

    const ArchivePlace place;
    const archive::PartitionAddress address;
    // These belong to the thread that has the turn.
    archive::HourlyPartition files;
    ArchiveProblem problem;
    // These are guarded by the mutex.
    archive::HourlyBacklog backlog;
    TimestampMs queued_for = archive::kNeverDue;
    uint64_t notes_version;
  };
  using TermPtr = std::shared_ptr<Term>;
  using Queue = std::set<std::pair<TimestampMs, Key>>;

  Term& term_of(const ArchivePlace& place, const archive::PartitionAddress& address) REQUIRES(mutex_);
  bool is_current(const Term& term) const REQUIRES(mutex_);
  void enqueue(Term& term) REQUIRES(mutex_);
  void dequeue(Term& term) REQUIRES(mutex_);
  void forget(Term& term) REQUIRES(mutex_);
  Queue* first_queue() REQUIRES(mutex_);
  void schedule() REQUIRES(mutex_);
  void take_turn();
  void review_later();
  void review();

  ArchiveService& service_;
  Node& node_ = service_.node;
  std::optional<HdfsFiles> hdfs_;
  std::optional<archive::HourlyTarget> target_;
  std::optional<JobPool::Job> turn_job_, review_job_;
  int most_retries_ = 1;  // at a time, so that a topic that fails slowly leaves threads for the others
  std::atomic<TimestampMs> begun_{0};
  Counter files_, unparsed_, failures_;

  mutable Mutex mutex_;
  std::map<Key, TermPtr> terms_ GUARDED_BY(mutex_);
  Queue turns_ GUARDED_BY(mutex_), retries_ GUARDED_BY(mutex_);
  int running_retries_ GUARDED_BY(mutex_) = 0;
};

}  // namespace tributary::broker
