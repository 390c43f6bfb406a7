// Finishes the archive of partitions whose topic was deleted. It uploads the records that were waiting, and
// marks where each log ended, because no leader is left to tell that. What one upload cannot take is lost,
// and becomes an accepted gap. Runs on the archive's pool.
#pragma once
#include <atomic>
#include <deque>
#include <mutex>

#include "archive/archive_context.h"
#include "archive/archive_place.h"
#include "tributary/archive/upload.h"

namespace tributary::broker {

struct LastUpload {
  ArchivePlace place;
  archive::PartitionAddress address;
  bool is_hourly = false;
  archive::UploadTask task;  // its read keeps the file of the active segment open
};

class LastUploads {
 public:
  explicit LastUploads(ArchiveContext& context);
  void add(LastUpload upload);                 // any thread
  size_t pending() const { return pending_; }  // any thread

 private:
  void run();
  Status finish(LastUpload& last);
  Status upload_records(LastUpload& last);

  ArchiveContext& context_;
  std::atomic<size_t> pending_{0};
  std::mutex mutex_;
  std::deque<LastUpload> added_;                       // guarded by the mutex
  std::deque<LastUpload> waiting_;                     // only the job uses the rest
  std::optional<std::pair<Uuid, bool>> has_manifest_;  // of the topic that was looked up last
  ArchiveProblem problem_;
  ArchivePool::Job job_;
};

}  // namespace tributary::broker
