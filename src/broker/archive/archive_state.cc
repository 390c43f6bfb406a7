#include "archive/archive_state.h"

#include "archive/hold_watch.h"
#include "archive/shard_archive.h"
#include "shard/ask_shard.h"
#include "tributary/base/crc32c.h"
#include "tributary/base/random.h"
#include "tributary/control/describe_settings.h"

namespace tributary::broker {
namespace {

uint32_t checksum_of(const archive::TopicManifest& manifest) {
  return crc32c(as_bytes(archive::to_json(manifest)));
}

}  // namespace

ArchiveState::ArchiveState(ArchiveService& service)
    : service_(service),
      store_(*service.store),
      cluster_(store_, service.node.cluster_id),
      problem_(service.problems, ArchiveTrouble::kSettings),
      keeping_(service.pool, [this] { run(); }) {}

void ArchiveState::note_manifest(const Uuid& topic, const archive::TopicManifest& manifest) {
  const uint32_t checksum = checksum_of(manifest);
  const Lock lock(mutex_);
  const auto known = manifests_.find(topic);
  if (known != manifests_.end() && known->second != checksum) known->second.reset();
}

void ArchiveState::store_again(const Uuid& topic) {
  const Lock lock(mutex_);
  manifests_[topic].reset();
  doubts_cluster_ = true;
  keeping_.run_now();
}

void ArchiveState::retry_if_failed() {
  if (service_.problems.has(ArchiveTrouble::kSettings)) keeping_.run_now();
}

void ArchiveState::run() {
  constexpr std::chrono::milliseconds kLongestPause{10'000};
  if (service_.problems.has(ArchiveTrouble::kHold)) return problem_.clear();
  const Status kept = service_.hold_watch->allow_writes().and_then([this] { return keep_all(); });
  if (kept || service_.problems.has(ArchiveTrouble::kHold)) return problem_.clear();
  problem_.raise("cannot archive the settings of the cluster and its topics, trying again later: " +
                 kept.error().message);
  keeping_.run_after(std::min(service_.interval.load(), kLongestPause));
}

// Topics without records get their manifests only here.
Status ArchiveState::keep_all() {
  const TimestampMs began = node_.clock.wall_ms();
  archive::Progress progress;
  std::vector<LedTopic> topics;
  control::ImagePtr image;
  for (auto& shard : node_.shards) {
    image = ask_shard(*shard, [&](Shard& here) {
      here.archive().add_progress(progress, topics);
      return here.image();
    });
  }
  if (!topics.empty()) TRIBUTARY_TRY(keep_cluster(image));
  for (const LedTopic& topic : topics) {
    if (topic.is_backed_up && topic.manifest.is_tiered() && !marked_backups_.contains(topic.id)) {
      TRIBUTARY_TRY(archive::mark_backup(store_, node_.cluster_id, topic.name, topic.id));
      marked_backups_.insert(topic.id);
    }
    TRIBUTARY_TRY(learn_manifest(topic));
    TRIBUTARY_TRY(keep_topic(topic.name, topic.id, topic.manifest));
    progress.manifests[topic.id] = checksum_of(topic.manifest);
  }
  progress.has_transactions = !progress.logs.empty() && image->find_topic(control::kTransactionStateTopic);
  if (progress != written_ || progress.has_transactions) {
    archive::Progress dated = progress;
    dated.written_ms = began;
    TRIBUTARY_TRY(archive::write_progress(store_, node_.cluster_id, node_.node_id, dated));
  }
  if (progress.has_transactions) note_change();
  written_ = std::move(progress);
  std::erase_if(marked_backups_, [&](const Uuid& id) { return !image->find_topic(id); });
  const Lock reading(progress_mutex_), lock(mutex_);
  read_.clear();
  std::erase_if(manifests_, [&](const auto& known) { return !image->find_topic(known.first); });
  return {};
}

// ---- the progress of earlier leaders

Result<ArchiveState::Progresses> ArchiveState::progress_of(const std::vector<NodeId>& brokers) {
  Progresses all;
  for (const NodeId broker : brokers) {
    if (!read_.contains(broker)) {
      TRIBUTARY_ASSIGN(archive::Progress progress, archive::read_progress(store_, node_.cluster_id, broker));
      read_.emplace(broker, std::move(progress));
    }
    all.push_back(&read_.at(broker));
  }
  return all;
}

Result<std::optional<archive::Progress::Partition>> ArchiveState::find_archived(
    const ArchivePlace& place, const std::vector<NodeId>& replicas,
    const archive::Progress::Partition& needed) {
  const Lock lock(progress_mutex_);
  TRIBUTARY_ASSIGN(const Progresses all, progress_of(replicas));
  return archive::find_archived(all, {place.topic_id, place.partition}, needed);
}

Status ArchiveState::learn_manifest(const LedTopic& topic) {
  {
    const Lock lock(mutex_);
    if (manifests_.contains(topic.id)) return {};
  }
  const uint32_t checksum = checksum_of(topic.manifest);
  const Lock reading(progress_mutex_);
  TRIBUTARY_ASSIGN(const Progresses all, progress_of(topic.replicas));
  const Lock lock(mutex_);
  if (archive::has_manifest(all, topic.id, checksum)) manifests_.try_emplace(topic.id, checksum);
  return {};
}

// ---- manifests

Status ArchiveState::keep_manifests(const control::ImagePtr& image, const archive::PartitionAddress& topic,
                                    const archive::TopicManifest& manifest) {
  if (service_.hold_watch->may_write()) TRIBUTARY_TRY(keep_cluster(image));
  return keep_topic(topic.topic, topic.topic_id, manifest);
}

// The checksum is noted first, so that threads that upload other partitions store no second manifest.
Status ArchiveState::keep_topic(const std::string& topic, const Uuid& id,
                                const archive::TopicManifest& manifest) {
  const uint32_t checksum = checksum_of(manifest);
  {
    const Lock lock(mutex_);
    if (const auto known = manifests_.find(id); known != manifests_.end() && known->second == checksum)
      return {};
    manifests_[id] = checksum;
  }
  const std::string key =
      archive::manifest_key(node_.cluster_id, topic, id, node_.clock.wall_ms(), Random::from_system().next());
  Status stored = store_.put(key, as_bytes(archive::to_json(manifest)));
  if (stored) return stored;
  const Lock lock(mutex_);
  manifests_[id].reset();
  return stored;
}

Status ArchiveState::keep_cluster(const control::ImagePtr& image) {
  if (!cluster_mutex_.try_lock()) {  // another thread is storing them, maybe of an older image
    note_change();
    return {};
  }
  const Lock lock(cluster_mutex_, std::adopt_lock);
  if (described_.lock() != image) description_ = control::describe_settings(*image);
  described_ = image;
  if (doubts_cluster_.exchange(false)) cluster_.forget();
  return cluster_.keep(description_, node_.clock.wall_ms(), Random::from_system().next());
}

}  // namespace tributary::broker
