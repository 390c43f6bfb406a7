#include "groups/group_service.h"

#include "groups/group_lag.h"
#include "groups/shard_groups.h"
#include "tributary/group/view.h"

namespace tributary::broker {

constexpr CoordinatorKind kGroups{
    .topic = kOffsetsTopic,
    .name = "group",
    .subject = "consumer group",
    .topic_settings = "offsets.topic",
    .min_isr_setting = {},
    .load_buffer_setting = "offsets.load.buffer.size",
    .open_view = [](const auto& directory, const auto& options) -> Result<ViewPtr> {
      return group::View::open(directory, options);
    }};

GroupService::GroupService(PartitionService& logs, Coordinators& coordinators)
    : partitions(logs), kind(coordinators.add(kGroups)), lag(std::make_unique<GroupLag>(*this)) {
  for (const std::string_view type : {"consumer", "share", "streams"}) {
    const std::string session = fmt::format("group.{}.session.timeout.ms", type);
    const std::string heartbeat = fmt::format("group.{}.heartbeat.interval.ms", type);
    if (node.values->get_int(session) <= node.values->get_int(heartbeat))
      spdlog::warn("{} is not greater than {}, so members will be removed between their heartbeats", session,
                   heartbeat);
  }
}

GroupService::~GroupService() = default;

void GroupService::start() {
  if (lag->interval_ms() > 0) node.every(lag->interval_ms(), [this] { lag->measure(); });
  node.every(node.values->get_long("offsets.retention.check.interval.ms"), [this] {
    for (auto& shard : node.shards) {
      shard->post(
          [&shard = *shard] { shard.groups().for_each([](GroupHost& host) { host.expire_offsets(); }); });
    }
  });
}

void GroupService::stop() { lag->stop(); }

}  // namespace tributary::broker
