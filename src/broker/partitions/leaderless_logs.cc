#include "partitions/leaderless_logs.h"

#include "shard/ask_shard.h"
#include "tributary/base/assert.h"

namespace tributary::broker {

void LeaderlessLogs::set_role(const Key& key, const control::PartitionImage& partition) {
  if (partition.leader != kNoNode) return remove(key);
  const auto [known, is_new] = leaderless_.try_emplace(key, partition.leader_epoch);
  if (is_new || std::exchange(known->second, partition.leader_epoch) != partition.leader_epoch) report_soon();
}

// The controller ignores what it has of an earlier leader epoch. The last removal frees its memory.
void LeaderlessLogs::remove(const Key& key) {
  if (leaderless_.erase(key) > 0 && leaderless_.empty()) report_soon();
}

void LeaderlessLogs::note_change(const Key& key) {
  if (leaderless_.contains(key)) report_soon();
}

void LeaderlessLogs::report_soon() {
  has_changed_ = true;
  if (!std::exchange(is_collecting_, true)) net::post(node_.control, [this] { collect(); });
}

void LeaderlessLogs::collect() {
  TRIBUTARY_ASSERT(is_collecting_);
  has_changed_ = false;
  std::vector<control::LogEnd> unusable;
  const auto by_shard = std::make_shared<std::vector<std::vector<Key>>>(node_.shards.size());
  for (const auto& [key, leader_epoch] : leaderless_) {
    if (!is_unusable_(key)) {
      (*by_shard)[node_.shard_of(key.first, key.second)].push_back(key);
      continue;
    }
    unusable.push_back({.topic_id = key.first,
                        .partition = key.second,
                        .leader_epoch = raw(leader_epoch),
                        .end_offset = -1});
  }
  const auto log_ends = [by_shard](Shard& shard) {
    std::vector<control::LogEnd> logs;
    for (const auto& [topic, index] : (*by_shard)[shard.index()]) {
      const replica::Partition* partition = shard.find_partition(topic, index);
      if (partition == nullptr || partition->leader() != kNoNode) continue;
      logs.push_back(control::log_end_of(topic, partition->leader_epoch(), partition->log(),
                                         partition->high_watermark()));
    }
    return logs;
  };
  ask_shards(node_, log_ends, [this, all = std::move(unusable)](const auto& answers) mutable {
    for (const auto& logs : answers) all.insert(all.end(), logs.begin(), logs.end());
    service_.cluster.member->set_log_ends(std::move(all));
    is_collecting_ = false;
    if (has_changed_) report_soon();
  });
}

}  // namespace tributary::broker
