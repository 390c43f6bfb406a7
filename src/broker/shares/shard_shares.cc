#include "shares/shard_shares.h"

#include "replication/shard_replicas.h"

namespace tributary::broker {

const control::ShareSettings& ShardShares::settings(std::string_view group) {
  constexpr size_t kMostCached = 10'000;
  if (const auto known = settings_.find(group); known != settings_.end()) return known->second;
  if (settings_.size() >= kMostCached) settings_.clear();
  return settings_
      .emplace(group, control::share_settings(*shard_.image(), shard_.values(), shard_.node().node_id, group))
      .first->second;
}

wire::ErrorCode ShardShares::why_not_served(const share::PartitionId& id) {
  const PartitionLocation place = shard_.locate(id.topic, id.index);
  if (place.error != wire::ErrorCode::kNone) return place.error;
  const bool leads = place.partition != nullptr && place.partition->is_leader() &&
                     !shard_.replicas().is_replaced() && !shard_.replicas().may_be_replaced(*place.partition);
  return leads ? wire::ErrorCode::kNone : wire::ErrorCode::kNotLeaderOrFollower;
}

SharePartition* ShardShares::find(std::string_view group, const share::PartitionId& id) {
  const auto found = partitions_.find({id, group});
  return found == partitions_.end() ? nullptr : found->second.get();
}

std::vector<const SharePartition*> ShardShares::all_of(std::string_view group) const {
  std::vector<const SharePartition*> found;
  for (const auto& [key, partition] : partitions_) {
    if (key.second == group) found.push_back(partition.get());
  }
  return found;
}

tl::expected<SharePartition*, wire::ErrorCode> ShardShares::open(const std::string& group,
                                                                 const share::PartitionId& id) {
  if (const wire::ErrorCode error = why_not_served(id); error != wire::ErrorCode::kNone)
    return tl::unexpected(error);
  if (SharePartition* known = find(group, id)) return known;
  const auto made =
      std::make_shared<SharePartition>(*this, *shard_.find_partition(id.topic, id.index), group);
  partitions_.emplace(Key{id, made->key().group}, made);
  probe_.partitions.add(1);
  made->load();
  return made.get();
}

void ShardShares::remove(const SharePartition& partition) {
  const share::Key& key = partition.key();
  probe_.partitions.add(-1);
  partitions_.erase(partitions_.find({{key.topic, key.partition}, key.group}));
}

void ShardShares::release_all(const share::SessionState& ended) {
  for (const share::PartitionId& id : ended.partitions) {
    shard_.submit(shard_.node().shard_of(id.topic, id.index), [session = ended.session, id](Shard& there) {
      if (SharePartition* partition = there.shares().find(session->group, id))
        partition->release(session->holder);
    });
  }
}

void ShardShares::end_all_of(const replica::Partition& partition) {
  const Key first{{partition.topic_id(), partition.name().partition}, {}};
  for (auto at = partitions_.lower_bound(first); at != partitions_.end() && at->first.first == first.first;)
    (at++)->second->end(wire::ErrorCode::kNotLeaderOrFollower);
}

void ShardShares::on_image(const control::ImagePtr&, const control::ImagePtr& now) {
  settings_.clear();
  dead_letters_.on_image(*now);
}

void ShardShares::release() {
  stop();
  partitions_.clear();
}

}  // namespace tributary::broker
