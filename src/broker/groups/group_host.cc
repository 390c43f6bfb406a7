#include "groups/group_host.h"

#include "groups/shard_groups.h"

namespace tributary::broker {

GroupHost::GroupHost(Shard& shard, ShardGroups& groups, replica::Partition& partition)
    : HostOf(shard, partition, groups.view(), groups.loads()), groups_(groups) {}

void GroupHost::start_coordinator(const std::vector<std::string>& active_ids) {
  coordinator_ = std::make_unique<group::Coordinator>(groups_.config(), environment_, groups_.coordinators());
  coordinator_->start(active_ids);
  for (const Topics& topics : std::exchange(forgotten_while_loading_, {})) forget_topics(topics);
}

void GroupHost::expire_offsets() {
  if (!coordinator_ || std::exchange(expiring_, true)) return;
  const group::Expiry expiry{environment_.wall_ms(), groups_.config().offsets_retention_ms};
  scan({.find = [index = partition(), expiry](
                    group::View& view, const auto& after,
                    const auto& visit) { return view.for_each_expired(index, after, expiry, visit); },
        .each = [this](const group::GroupSummary& group) { coordinator_->expire_offsets(group.id); },
        .done =
            [this](const Status& status) {
              expiring_ = false;
              if (!status)
                spdlog::warn("cannot look for expired offsets in __consumer_offsets-{}: {}", partition(),
                             status.error().message);
            }});
}

void GroupHost::forget_topics(const Topics& topics) {
  if (!coordinator_) return forgotten_while_loading_.push_back(topics);
  std::vector<std::string> loaded;
  coordinator_->for_each_loaded([&](std::string_view group) { loaded.emplace_back(group); });
  for (const std::string& group : loaded) coordinator_->forget_topics(*topics, group);
  scan({.find = [index = partition(), topics](
                    group::View& view, const auto& after,
                    const auto& visit) { return view.for_each_with_topic(index, after, *topics, visit); },
        .each = [this, topics](
                    const group::GroupSummary& group) { coordinator_->forget_topics(*topics, group.id); },
        .done =
            [this](const Status& status) {
              if (!status)
                spdlog::warn("cannot remove all offsets of deleted topics from __consumer_offsets-{}: {}",
                             partition(), status.error().message);
            }});
}

}  // namespace tributary::broker
