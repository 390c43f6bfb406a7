// The part of PartitionManager for log directories that have failed, and for logs that are not found.
#include "partitions/log_dir_failures.h"
#include "partitions/partition_manager.h"
#include "partitions/replica_moves.h"
#include "shard/shard.h"

namespace tributary::broker {

// Chooses the directory of a replica without a log. It is new, unless its log may be in a directory that
// cannot be read. In that case only the controllers of a cluster know the replica's directory.
size_t PartitionManager::place_absent(const control::TopicImage& topic, int32_t index) const {
  if (service_.log_dir_failures->unreadable().empty()) return emptiest_directory();
  if (node_.is_single_node) return LogDirFailures::kNowhere;
  const auto& partition = topic.partitions[static_cast<size_t>(index)];
  const auto place = std::ranges::find(partition.replicas, node_.node_id) - partition.replicas.begin();
  const auto at = static_cast<size_t>(place);
  for (size_t i = 0; at < partition.directories.size() && i < directories_.size(); ++i) {
    if (directories_[i]->identity()->directory_id == partition.directories[at]) return i;
  }
  return LogDirFailures::kNowhere;
}

// The log may have been in any of the directories.
IncompleteLogs::Absent PartitionManager::describe_absent(const control::TopicImage& topic,
                                                         int32_t index) const {
  const auto& partition = topic.partitions[static_cast<size_t>(index)];
  const storage::TopicPartition name{topic.name, index};
  const auto offset_in = [&](const storage::LogDirectory::OffsetCheckpoint& checkpoint) {
    const auto at = checkpoint.find(name);
    return at == checkpoint.end() ? Offset{0} : at->second;
  };
  storage::LogLoss missing;
  std::vector<Uuid> disks;
  for (size_t i = 0; i < directories_.size(); ++i) {
    disks.push_back(directories_[i]->identity()->directory_id);
    if (log_starts_[i]) missing.from = std::max(missing.from, offset_in(*log_starts_[i]));
    missing.committed = std::max(missing.committed, offset_in(high_watermarks_[i]));
    missing.to = std::max({missing.to, missing.committed, offset_in(recovery_points_[i])});
  }
  const auto place = std::ranges::find(partition.replicas, node_.node_id) - partition.replicas.begin();
  const auto at = static_cast<size_t>(place);
  const bool has_other_disk =
      at < partition.directories.size() && !control::is_online(partition.directories[at], disks);
  return {partition, node_.node_id, has_other_disk, missing};
}

void PartitionManager::take_offline(size_t directory) {
  node_.control.assert_owner();
  service_.replica_moves->cancel_all_to(directory);
  std::vector<std::vector<Key>> by_shard(node_.shards.size());
  for (auto& [key, hosted] : hosted_) {
    if (hosted.directory != directory ||
        (hosted.state != HostState::kOnline && hosted.state != HostState::kRetrying))
      continue;
    hosted.state = HostState::kOffline;
    leaderless_logs_.note_change(key);
    service_.replica_moves->cancel(key);
    by_shard[node_.shard_of(key.first, key.second)].push_back(key);
  }
  for (size_t i = 0; i < by_shard.size(); ++i) {
    node_.shards[i]->post([this, &shard = *node_.shards[i], keys = std::move(by_shard[i])] {
      for (const Key& key : keys) {
        shard.set_offline(key.first, key.second);
        auto partition = shard.remove_partition(key.first, key.second);
        if (!partition) continue;
        partition->abandon(wire::ErrorCode::kKafkaStorageError);
        drop(partition->take_log());
      }
    });
  }
}

void PartitionManager::say_offline(const Key& key) {
  Shard& shard = *node_.shards[node_.shard_of(key.first, key.second)];
  shard.post([&shard, key] { shard.set_offline(key.first, key.second); });
}

void PartitionManager::forget_offline(const Key& key) {
  Shard& shard = *node_.shards[node_.shard_of(key.first, key.second)];
  shard.post([&shard, key] { shard.forget_offline(key.first, key.second); });
}

// Destroys the log without closing it, because its disk has failed. Any thread.
void PartitionManager::drop(std::unique_ptr<storage::Log> log) {
  net::post(node_.disk_pool, [log = std::move(log)] {});
}

}  // namespace tributary::broker
