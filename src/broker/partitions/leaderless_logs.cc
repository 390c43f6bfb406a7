#include "partitions/leaderless_logs.h"

#include "cluster/cluster_member.h"
#include "shard/shard.h"
#include "tributary/base/countdown.h"

namespace tributary::broker {

struct LeaderlessLogs::Round {
  std::vector<control::LogEnd> logs;
  Countdown shards;  // that have not answered
};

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
  has_changed_ = false;
  const auto round = std::make_shared<Round>();
  std::vector<std::vector<Key>> by_shard(node_.shards.size());
  for (const auto& [key, leader_epoch] : leaderless_) {
    if (!is_unusable_(key)) {
      by_shard[node_.shard_of(key.first, key.second)].push_back(key);
      continue;
    }
    round->logs.push_back({.topic_id = key.first,
                           .partition = key.second,
                           .leader_epoch = raw(leader_epoch),
                           .end_offset = -1});
  }
  round->shards.add(by_shard.size());
  for (size_t i = 0; i < by_shard.size(); ++i) {
    node_.shards[i]->post([this, round, &shard = *node_.shards[i], keys = std::move(by_shard[i])] {
      std::vector<control::LogEnd> logs;
      for (const auto& [topic, index] : keys) {
        const replica::Partition* partition = shard.find_partition(topic, index);
        if (partition == nullptr || partition->leader() != kNoNode) continue;
        logs.push_back(control::log_end_of(topic, partition->leader_epoch(), partition->log(),
                                           partition->high_watermark()));
      }
      net::post(node_.control, [this, round, logs = std::move(logs)] {
        round->logs.insert(round->logs.end(), logs.begin(), logs.end());
        if (round->shards.finish_one()) finish(*round);
      });
    });
  }
}

void LeaderlessLogs::finish(Round& round) {
  service_.cluster.member->set_log_ends(std::move(round.logs));
  is_collecting_ = false;
  if (has_changed_) report_soon();
}

}  // namespace tributary::broker
