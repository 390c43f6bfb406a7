#include "groups/groups_context.h"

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

GroupsContext::GroupsContext(const ContextOptions& options)
    : CoordinatorsContext(options), groups(coordinators.add(kGroups)) {
  for (const std::string_view type : {"consumer", "streams"}) {
    const std::string session = fmt::format("group.{}.session.timeout.ms", type);
    const std::string heartbeat = fmt::format("group.{}.heartbeat.interval.ms", type);
    if (values->get_int(session) <= values->get_int(heartbeat))
      spdlog::warn("{} is not above {}, so members will be removed between their heartbeats", session,
                   heartbeat);
  }
}

}  // namespace tributary::broker
