// Stores what the archive has beside the records: the settings of the cluster, the manifests of topics, and
// this broker's progress (archive/progress.h). The archive's pool does that one tributary.archive.interval.ms
// after something has changed.
#pragma once
#include <atomic>
#include <map>
#include <set>

#include "archive/archive_place.h"
#include "archive/archive_service.h"
#include "tributary/archive/cluster_manifest.h"
#include "tributary/archive/progress.h"
#include "tributary/base/mutex.h"

namespace tributary::broker {

class ArchiveState {
 public:
  explicit ArchiveState(ArchiveService& service);

  // ---- any thread

  void note_change() { keeping_.run_after(service_.interval); }
  // Records were deleted, which a recovery must not bring back, or a topic is new. Other partitions often
  // follow.
  void note_important_change() {
    keeping_.run_after(std::min(service_.interval.load(), std::chrono::milliseconds(1'000)));
  }
  void note_urgent_change() { keeping_.run_now(); }
  // The settings of a topic may have changed. Another broker may store them, and they may be changed back
  // before this one does.
  void note_manifest(const Uuid& topic, const archive::TopicManifest& manifest);
  // The store lacks the topic's manifest, and perhaps the cluster's settings too.
  void store_again(const Uuid& topic);
  void retry_if_failed();

  // ---- these may wait for the store

  // See archive::find_archived(), for the progress of the `replicas`.
  Result<std::optional<archive::Progress::Partition>> find_archived(
      const ArchivePlace& place, const std::vector<NodeId>& replicas,
      const archive::Progress::Partition& needed);
  // Stores what a restore of the topic needs beside its records, unless the store has it.
  Status keep_manifests(const control::ImagePtr& image, const archive::PartitionAddress& topic,
                        const archive::TopicManifest& manifest);

 private:
  using Progresses = std::vector<const archive::Progress*>;

  void run();
  Status keep_all();
  Status keep_cluster(const control::ImagePtr& image);
  Status keep_topic(const std::string& topic, const Uuid& id, const archive::TopicManifest& manifest);
  Status learn_manifest(const LedTopic& topic);
  Result<Progresses> progress_of(const std::vector<NodeId>& brokers) REQUIRES(progress_mutex_);

  ArchiveService& service_;
  Node& node_ = service_.node;
  archive::ObjectStore& store_;

  Mutex mutex_;
  // The checksum of each topic's newest manifest. Null: it must be stored.
  std::map<Uuid, std::optional<uint32_t>> manifests_ GUARDED_BY(mutex_);

  Mutex cluster_mutex_;  // held while the store is asked
  archive::ClusterManifest cluster_ GUARDED_BY(cluster_mutex_);
  std::weak_ptr<const control::Image> described_ GUARDED_BY(cluster_mutex_);
  std::string description_ GUARDED_BY(cluster_mutex_);
  std::atomic<bool> doubts_cluster_{false};

  Mutex progress_mutex_;                                                  // held while the store is asked
  std::map<NodeId, archive::Progress> read_ GUARDED_BY(progress_mutex_);  // kept for one interval

  archive::Progress written_;  // only the job uses these three
  std::set<Uuid> marked_backups_;
  ArchiveProblem problem_;
  JobPool::Job keeping_;
};

}  // namespace tributary::broker
