// Carries out the tasks of the partitions that are led here (archive/partition_upload.h), on several threads
// of the archive's pool. A partition whose task fails is tried again after a pause, and holds no other one
// up.
#pragma once
#include <deque>
#include <set>

#include "archive/archive_place.h"
#include "archive/archive_service.h"
#include "tributary/archive/upload_pace.h"
#include "tributary/base/metrics.h"
#include "tributary/base/mutex.h"
#include "tributary/net/io_throttle.h"

namespace tributary::broker {

class Archiver {
 public:
  Archiver(ArchiveService& service, const config::Values& values);

  // Any thread.
  void submit(const ArchivePlace& place);
  void note_recovery();  // partitions that have failed try again at once
  // The uploads of a partition have stalled, or no longer do. Health names one such partition.
  void note_stall(const storage::TopicPartition& name, bool is_stalled);
  void set_rate(int64_t bytes_per_second) { throttle_.set_rate(static_cast<double>(bytes_per_second)); }
  bool is_throttled() { return throttle_.is_busy(node_.clock.monotonic_ns()); }

  uint64_t stored_bytes() const { return stored_bytes_.value(); }
  uint64_t stored_objects() const { return stored_objects_.value(); }
  uint64_t failures() const { return failures_.value(); }

 private:
  struct Submitted {
    ArchivePlace place;
    bool has_failed = false;
  };
  struct Assignment;

  void serve_next();
  // Returns whether the store was asked.
  Result<bool> carry_out(const ArchivePlace& place);
  Result<Assignment> assignment_for(const ArchivePlace& place) const;
  Status take_over(const Assignment& assignment, const archive::TakeOverTask& task);
  Status upload(const Assignment& assignment, archive::UploadTask& task);
  Result<archive::UploadRecords> read(const Assignment& assignment, archive::UploadTask& task) const;
  void fit_to_line(archive::UploadTask& task);
  Result<std::optional<archive::SegmentObject>> send(const Assignment& assignment,
                                                     const archive::UploadTask& task,
                                                     const archive::UploadRecords& records);
  void note_failure(const ArchivePlace& place, const Error& error);
  void retry(size_t most);

  ArchiveService& service_;
  Node& node_ = service_.node;
  archive::ObjectStore& store_;
  const size_t threads_;
  net::IoThrottle throttle_;
  Counter stored_bytes_, stored_objects_, failures_;
  Mutex mutex_;
  std::deque<Submitted> ready_ GUARDED_BY(mutex_);
  std::deque<ArchivePlace> failed_ GUARDED_BY(mutex_);
  std::multiset<storage::TopicPartition> stalled_ GUARDED_BY(mutex_);
  archive::UploadPace pace_ GUARDED_BY(mutex_);
  uint64_t arrived_ GUARDED_BY(mutex_) = 0, admitted_ GUARDED_BY(mutex_) = 0;  // uploads that are not small
  ConditionVariable line_changed_;
  int failed_rounds_ GUARDED_BY(mutex_) = 0;
  JobPool::Job serving_, retrying_;
};

}  // namespace tributary::broker
