#include "archive/last_uploads.h"

#include <algorithm>

#include "archive/hold_watch.h"
#include "archive/hourly_writer.h"
#include "tributary/base/assert.h"
#include "tributary/base/random.h"

namespace tributary::broker {

LastUploads::LastUploads(ArchiveService& service)
    : service_(service),
      problem_(service.problems, ArchiveTrouble::kUpload),
      job_(service.pool, [this] { run(); }) {}

void LastUploads::add(LastUpload upload) {
  const Lock lock(mutex_);
  ++pending_;
  added_.push_back(std::move(upload));
  job_.run_now();
}

void LastUploads::run() {
  constexpr std::chrono::milliseconds kLongestPause{10'000};
  Lock lock(mutex_);
  std::ranges::move(std::exchange(added_, {}), std::back_inserter(waiting_));
  lock.unlock();
  TRIBUTARY_ASSERT(pending_ >= waiting_.size(), "a stop would not wait for all uploads");
  for (has_manifest_.reset(); !waiting_.empty(); waiting_.pop_front(), --pending_) {
    const Status finished = finish(waiting_.front());
    if (finished) continue;
    problem_.raise(fmt::format("cannot finish the archive of the deleted topic {}, trying again later: {}",
                               waiting_.front().address.topic, finished.error().message));
    // The deletion must free the disks, however long the store fails.
    for (LastUpload& last : waiting_) last.task.give_up_records();
    return job_.run_after(std::min(service_.interval.load(), kLongestPause));
  }
  problem_.clear();
}

// The topic may have been promoted, or its source replaced, since its last manifest. With that manifest,
// links would take the last records for those of another topic after a restore, and copy them twice.
Status LastUploads::store_manifest(const LastUpload& last, const archive::ArchivedTopic& stored) {
  archive::TopicManifest manifest = last.manifest;
  // The notes of the links may have been removed just before the topic.
  if (manifest.layout.empty()) manifest.layout = stored.manifest.layout;
  if (manifest.record.empty()) {
    manifest.record = stored.manifest.record;
    manifest.restored_from = stored.manifest.restored_from;
    manifest.is_restoring = stored.manifest.is_restoring;
  }
  if (stored.has_manifest && manifest == stored.manifest) return {};
  TRIBUTARY_TRY(service_.hold_watch->allow_writes());
  // A later topic of this name must have the later manifest, however long this upload has waited.
  const archive::PartitionAddress& address = last.address;
  const std::string key =
      archive::manifest_key(address.cluster_id, address.topic, address.topic_id,
                            std::max(last.deleted, stored.written + 1), Random::from_system().next());
  return service_.store->put(key, as_bytes(archive::to_json(manifest)));
}

// Returns whether the topic is in the archive.
Result<bool> LastUploads::keep_manifest(const LastUpload& last) {
  const archive::PartitionAddress& address = last.address;
  if (has_manifest_ && has_manifest_->first == address.topic_id) return has_manifest_->second;
  const bool is_described = last.manifest.partitions > 0;
  archive::ObjectStore& store = *service_.store;
  TRIBUTARY_ASSIGN(const auto stored,
                   archive::read_topic(store, address.cluster_id, address.topic, address.topic_id));
  const bool is_archived = stored.written > 0 || is_described;
  if (is_described) TRIBUTARY_TRY(store_manifest(last, stored));
  // DepartedTopics marks only the topics that it finds in the store.
  if (is_archived && stored.written == 0)
    TRIBUTARY_TRY(
        archive::mark_deleted(store, address.cluster_id, address.topic, address.topic_id, last.deleted));
  has_manifest_ = {address.topic_id, is_archived};
  return is_archived;
}

// The topics of a held cluster stay out of the archive, because a recovery has set their records aside.
Status LastUploads::finish(LastUpload& last) {
  if (service_.problems.has(ArchiveTrouble::kHold)) return {};
  archive::ObjectStore& store = *service_.store;
  const archive::PartitionAddress& address = last.address;
  TRIBUTARY_ASSIGN(const bool is_archived, keep_manifest(last));
  const archive::UploadTask& upload = last.task.upload;
  std::vector<archive::OffsetRange> lost{{last.task.archived, upload.offsets.until}};
  if (is_archived) {
    const auto note = [&](const archive::SegmentObject& object) {
      if (last.is_hourly)
        service_.hourly_writer->note(last.place, address, object,
                                     {upload.complete, upload.complete_with(object.next)});
    };
    Random random = Random::from_system();
    TRIBUTARY_ASSIGN(
        lost, archive::finish_partition(store, address, last.task, random, node_.clock.wall_ms(), note));
  }
  for (const archive::OffsetRange& offsets : lost) {
    if (offsets.from < offsets.until)
      spdlog::warn("{}-{}: the topic was deleted before {} were archived", address.topic, address.partition,
                   archive::to_string(offsets));
  }
  return {};
}

}  // namespace tributary::broker
