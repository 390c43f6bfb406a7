#include "groups/shard_groups.h"

namespace tributary::broker {
namespace {

// Kafka also takes the names of Java classes. Those of its own two assignors work here.
std::vector<std::string> assignors_of(const config::Values& values) {
  constexpr std::string_view kPackage = "org.apache.kafka.coordinator.group.assignor.";
  std::vector<std::string> known;
  for (const std::string& name : values.get_list("group.consumer.assignors")) {
    const std::string_view plain =
        std::string_view(name).substr(name.starts_with(kPackage) ? kPackage.size() : 0);
    if (plain == "uniform" || plain == "UniformAssignor") {
      known.emplace_back("uniform");
    } else if (plain == "range" || plain == "RangeAssignor") {
      known.emplace_back("range");
    } else {
      spdlog::warn("group.consumer.assignors: {} is ignored; this broker supports uniform and range", name);
    }
  }
  return known.empty() ? group::CoordinatorConfig().assignors : known;
}

group::CoordinatorConfig config_of(const config::Values& values) {
  group::CoordinatorConfig config;
  config.min_session_timeout_ms = values.get_int("group.min.session.timeout.ms");
  config.max_session_timeout_ms = values.get_int("group.max.session.timeout.ms");
  config.initial_rebalance_delay_ms = values.get_int("group.initial.rebalance.delay.ms");
  config.max_group_size = values.get_int("group.max.size");
  config.max_consumer_group_size = values.get_int("group.consumer.max.size");
  config.max_share_group_size = values.get_int("group.share.max.size");
  config.max_streams_group_size = values.get_int("group.streams.max.size");
  config.assignors = assignors_of(values);
  std::string policy = values.get_string("group.consumer.migration.policy");
  std::ranges::transform(policy, policy.begin(), [](unsigned char c) { return std::tolower(c); });
  config.may_upgrade = policy == "bidirectional" || policy == "upgrade";
  config.may_downgrade = policy == "bidirectional" || policy == "downgrade";
  config.offset_metadata_max_bytes = values.get_int("offset.metadata.max.bytes");
  config.offsets_commit_timeout_ms = values.get_int("offsets.commit.timeout.ms");
  config.offsets_retention_ms = values.get_int("offsets.retention.minutes") * int64_t{60'000};
  config.max_active_groups = static_cast<size_t>(values.get_int("max.active.groups.per.partition"));
  config.max_cached_offsets = static_cast<size_t>(values.get_int("max.cached.offsets.per.partition"));
  return config;
}

}  // namespace

ShardGroups::ShardGroups(Shard& shard, GroupService& service)
    : ShardHosts(shard, service.view),
      config_(config_of(*shard.node().values)),
      protocols_(shard.node().values->get_list("group.coordinator.rebalance.protocols")) {}

void ShardGroups::on_image(const control::ImagePtr& before, const control::ImagePtr& now) {
  if (before && now) cluster_.follow(*before, *now);
  if (!now) return;
  end_offsets_.follow(*now);
  const auto defaults_of = [](const control::Image& image) {
    return image.find_config(control::ResourceType::kBroker, "");
  };
  if ((!before || defaults_of(*before) != defaults_of(*now)) &&
      cuts_.follow(*now, shard_.now_ns() / 1'000'000))
    for_each([](GroupHost& host) { host.lower_offsets(); });
}

void ShardGroups::stop() {
  ShardHosts::stop();
  end_offsets_.stop();
}

void ShardGroups::release() {
  end_offsets_.stop();
  ShardHosts::release();
}

void ShardGroups::report(std::string_view event) {
  spdlog::log(reports_.allow(shard_.now_ns()) ? spdlog::level::info : spdlog::level::debug, "{}", event);
}

std::shared_ptr<CoordinatorHost> ShardGroups::make_host(replica::Partition& partition) {
  return std::make_shared<GroupHost>(shard_, *this, partition);
}

void ShardGroups::on_deleted_topics(const std::shared_ptr<const std::vector<std::string>>& names) {
  for_each([&](GroupHost& host) { host.forget_topics(names); });
}

}  // namespace tributary::broker
