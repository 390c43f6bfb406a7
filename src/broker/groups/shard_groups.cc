#include "groups/shard_groups.h"

namespace tributary::broker {
namespace {

group::CoordinatorConfig config_of(const config::Values& values) {
  group::CoordinatorConfig config;
  config.min_session_timeout_ms = values.get_int("group.min.session.timeout.ms");
  config.max_session_timeout_ms = values.get_int("group.max.session.timeout.ms");
  config.initial_rebalance_delay_ms = values.get_int("group.initial.rebalance.delay.ms");
  config.max_group_size = values.get_int("group.max.size");
  config.offset_metadata_max_bytes = values.get_int("offset.metadata.max.bytes");
  config.offsets_commit_timeout_ms = values.get_int("offsets.commit.timeout.ms");
  config.offsets_retention_ms = values.get_int("offsets.retention.minutes") * int64_t{60'000};
  config.max_active_groups = static_cast<size_t>(values.get_int("max.active.groups.per.partition"));
  config.max_cached_offsets = static_cast<size_t>(values.get_int("max.cached.offsets.per.partition"));
  return config;
}

}  // namespace

ShardGroups::ShardGroups(Shard& shard)
    : ShardHosts(shard, shard.context<GroupsContext>().groups.view),
      config_(config_of(*shard.context().values)) {}

std::shared_ptr<CoordinatorHost> ShardGroups::make_host(replica::Partition& partition) {
  return std::make_shared<GroupHost>(shard_, *this, partition);
}

void ShardGroups::on_deleted_topics(const std::shared_ptr<const std::vector<std::string>>& names) {
  for_each([&](GroupHost& host) { host.forget_topics(names); });
}

}  // namespace tributary::broker
