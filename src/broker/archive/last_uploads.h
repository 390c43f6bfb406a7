// Finishes the archive of partitions whose topic was deleted (tributary/archive/last_upload.h). Runs on the
// archive's pool.
#pragma once
#include <atomic>
#include <deque>

#include "archive/archive_place.h"
#include "archive/archive_service.h"
#include "tributary/archive/last_upload.h"
#include "tributary/archive/topic_manifest.h"
#include "tributary/base/mutex.h"

namespace tributary::broker {

struct LastUpload {
  ArchivePlace place;
  archive::PartitionAddress address;
  bool is_hourly = false;
  archive::LastTask task;
  archive::TopicManifest manifest;  // at the deletion; without partitions if that is not known
  TimestampMs deleted = 0;
};

class LastUploads {
 public:
  explicit LastUploads(ArchiveService& service);
  void add(LastUpload upload);                 // any thread
  size_t pending() const { return pending_; }  // any thread

 private:
  void run();
  Status finish(LastUpload& last);
  Status store_manifest(const LastUpload& last, const archive::ArchivedTopic& stored);
  Result<bool> keep_manifest(const LastUpload& last);

  ArchiveService& service_;
  Node& node_ = service_.node;
  std::atomic<size_t> pending_{0};
  Mutex mutex_;
  std::deque<LastUpload> added_ GUARDED_BY(mutex_);
  std::deque<LastUpload> waiting_;                     // only the job uses the rest
  std::optional<std::pair<Uuid, bool>> has_manifest_;  // of the topic that was looked up last
  ArchiveProblem problem_;
  JobPool::Job job_;
};

}  // namespace tributary::broker
