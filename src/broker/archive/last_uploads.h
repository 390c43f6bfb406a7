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
#include "tributary/link/mirror_topic.h"

namespace tributary::broker {

struct LastUpload {
  ArchivePlace place;
  archive::PartitionAddress address;
  bool is_hourly = false;
  archive::LastTask task;
  std::optional<link::MirrorTopic> origin;  // the topic's record at its deletion, if it is a copy
};

// Sets the fields of a manifest that say where the records of the topic with this id come from.
void describe_origin(const link::MirrorTopic& record, const Uuid& id, archive::TopicManifest& manifest);

class LastUploads {
 public:
  explicit LastUploads(ArchiveService& service);
  void add(LastUpload upload);                 // any thread
  size_t pending() const { return pending_; }  // any thread

 private:
  void run();
  Status finish(LastUpload& last);
  Status update_origin(const LastUpload& last, const archive::TopicManifest& stored);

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
