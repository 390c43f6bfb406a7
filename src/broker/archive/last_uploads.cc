#include "archive/last_uploads.h"

#include <algorithm>

#include "archive/hold_watch.h"
#include "archive/hourly_writer.h"
#include "tributary/base/assert.h"
#include "tributary/base/random.h"

namespace tributary::broker {

void describe_origin(const link::MirrorTopic& record, const Uuid& id, archive::TopicManifest& manifest) {
  manifest.restored_from = record.predecessor_of(id);
  manifest.is_restoring = record.is_restoring() && record.state != link::MirrorTopicState::kDetaching;
  manifest.record = to_json(record);
}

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
Status LastUploads::update_origin(const LastUpload& last, const archive::TopicManifest& stored) {
  const archive::PartitionAddress& address = last.address;
  archive::TopicManifest manifest = stored;
  if (last.origin) describe_origin(*last.origin, address.topic_id, manifest);
  if (manifest == stored) return {};
  const std::string key = archive::manifest_key(address.cluster_id, address.topic, address.topic_id,
                                                node_.clock.wall_ms(), Random::from_system().next());
  return service_.store->put(key, as_bytes(archive::to_json(manifest)));
}

// A topic that was deleted before the store heard of it stays out of the archive. So do those of a held
// cluster, whose records a recovery has set aside.
Status LastUploads::finish(LastUpload& last) {
  if (service_.problems.has(ArchiveTrouble::kHold)) return {};
  archive::ObjectStore& store = *service_.store;
  const archive::PartitionAddress& address = last.address;
  if (!has_manifest_ || has_manifest_->first != address.topic_id) {
    TRIBUTARY_ASSIGN(const auto topic,
                     archive::read_topic(store, address.cluster_id, address.topic, address.topic_id));
    if (topic.has_manifest) TRIBUTARY_TRY(update_origin(last, topic.manifest));
    has_manifest_ = {address.topic_id, topic.written > 0};
  }
  const archive::UploadTask& upload = last.task.upload;
  std::vector<archive::OffsetRange> lost{{last.task.archived, upload.offsets.until}};
  if (has_manifest_->second) {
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
