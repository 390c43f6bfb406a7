// Stores what the archive has beside the records: the settings of the cluster, the manifests of topics, and
// this broker's progress (archive/progress.h). It has a thread of its own, which does that one
// tributary.archive.interval.ms after something has changed.
#pragma once
#include <condition_variable>
#include <map>
#include <mutex>
#include <thread>

#include "archive/archive_context.h"
#include "archive/shard_archive.h"
#include "tributary/archive/cluster_manifest.h"
#include "tributary/archive/progress.h"

namespace tributary::broker {

class ArchiveState {
 public:
  explicit ArchiveState(ArchiveContext& context)
      : context_(context), store_(*context.archive_store), cluster_(store_, context.cluster_id) {}

  void start();  // to be called when the shards run
  void stop();   // while they still run
  // Any thread.
  void note_change();
  // The settings of a topic may have changed. Another broker may store them, and they may be changed back
  // before this one does.
  void note_manifest(const Uuid& topic, const archive::TopicManifest& manifest);

  // These may wait for the store.
  // Returns whether an earlier leader says that there is nothing to do for the task's partition.
  Result<bool> is_archived(const ArchiveTask& task);
  // Stores what a restore of the task's records needs, unless it is there.
  Status keep_manifests(const ArchiveTask& task);

 private:
  using Progresses = std::vector<const archive::Progress*>;

  void run(const std::stop_token& stop);
  bool await_turn(const std::stop_token& stop);
  Status keep_all();
  Status keep_cluster(const control::ImagePtr& image);
  Status keep_topic(const std::string& topic, const Uuid& id, const archive::TopicManifest& manifest);
  Status learn_manifest(const LedTopic& topic);
  Result<Progresses> progress_of(const std::vector<NodeId>& brokers);

  ArchiveContext& context_;
  archive::ObjectStore& store_;
  std::mutex mutex_;
  std::condition_variable_any changed_;
  bool has_changed_ = false;  // guarded by the mutex, like the next one
  std::map<Uuid, std::optional<uint32_t>>
      manifests_;  // the checksums of the newest ones; null: it must be stored
  // The other two mutexes are held while the store is asked.
  std::mutex cluster_mutex_;
  archive::ClusterManifest cluster_;  // guarded by it, like the next two
  std::weak_ptr<const control::Image> described_;
  std::string description_;
  std::mutex progress_mutex_;
  std::map<NodeId, archive::Progress> read_;  // guarded by it; kept for one interval
  archive::Progress written_;                 // only the own thread uses it, and the next one
  std::string fault_;                         // the last one that was logged
  std::jthread thread_;
};

}  // namespace tributary::broker
