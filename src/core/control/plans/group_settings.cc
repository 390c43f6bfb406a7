#include "tributary/control/group_settings.h"

#include <fmt/format.h>

#include "plans/config_checks.h"
#include "tributary/base/assert.h"
#include "tributary/base/parse_number.h"

namespace tributary::control {
namespace {

constexpr GroupSetting kGroupSettings[] = {
    {"consumer.assignment.interval.ms", "group.consumer.min.assignment.interval.ms",
     "group.consumer.max.assignment.interval.ms"},
    {"consumer.heartbeat.interval.ms", "group.consumer.min.heartbeat.interval.ms",
     "group.consumer.max.heartbeat.interval.ms"},
    {"consumer.session.timeout.ms", "group.consumer.min.session.timeout.ms",
     "group.consumer.max.session.timeout.ms"},
    {"streams.assignment.interval.ms", "group.streams.min.assignment.interval.ms",
     "group.streams.max.assignment.interval.ms"},
    {"streams.heartbeat.interval.ms", "group.streams.min.heartbeat.interval.ms",
     "group.streams.max.heartbeat.interval.ms"},
    {"streams.initial.rebalance.delay.ms", {}, {}},
    {"streams.num.standby.replicas", {}, "group.streams.max.standby.replicas"},
    {"streams.session.timeout.ms", "group.streams.min.session.timeout.ms",
     "group.streams.max.session.timeout.ms"},
};

const GroupSetting* find_group_setting(std::string_view name) {
  const auto found = std::ranges::find(kGroupSettings, name, &GroupSetting::name);
  return found == std::end(kGroupSettings) ? nullptr : found;
}

int32_t broker_number(const ConfigView& view, std::string_view name, int32_t otherwise) {
  if (name.empty()) return otherwise;
  return parse_number<int32_t>(view.broker_setting(name).value.value_or("")).value_or(otherwise);
}

int32_t group_number(const ConfigView& view, const ConfigMap* configs, std::string_view name) {
  const GroupSetting* setting = find_group_setting(name);
  TRIBUTARY_ASSERT(setting != nullptr);
  const std::string* text = find_value(configs, name);
  const auto own = text != nullptr ? parse_number<int32_t>(*text) : std::nullopt;
  if (!own) return broker_number(view, setting->broker_name(), 0);
  return std::min(std::max(*own, broker_number(view, setting->least, 0)),
                  broker_number(view, setting->most, INT32_MAX));
}

Checked<void> check_group_value(std::string_view name, std::string_view text, const ConfigView& view) {
  constexpr auto kInvalid = wire::ErrorCode::kInvalidConfig;
  const GroupSetting* setting = find_group_setting(name);
  if (setting == nullptr) return refuse(kInvalid, fmt::format("Unknown group config name: {}", name));
  const auto value = parse_number<int32_t>(text);
  if (!value || *value < 0)
    return refuse(kInvalid, fmt::format("{} must be a number from 0 up, not '{}'.", name, text));
  if (const int32_t least = broker_number(view, setting->least, 0); *value < least)
    return refuse(kInvalid, fmt::format("{} must be greater than or equal to {}, which is {}.", name,
                                        setting->least, least));
  if (const int32_t most = broker_number(view, setting->most, INT32_MAX); *value > most)
    return refuse(kInvalid, fmt::format("{} must be less than or equal to {}, which is {}.", name,
                                        setting->most, most));
  return {};
}

}  // namespace

std::span<const GroupSetting> group_settings() { return kGroupSettings; }

int32_t group_setting(const Image& image, const config::Values& values, NodeId node, std::string_view group,
                      std::string_view name) {
  return group_number(ConfigView(image, values, node), image.find_config(ResourceType::kGroup, group), name);
}

Checked<void> check_group_configs(const ConfigMap& configs, const SettingNames& touched,
                                  const ConfigView& view) {
  for (const auto& [name, text] : configs) {
    if (touched.contains(name)) TRIBUTARY_TRY_API(check_group_value(name, text, view));
  }
  for (const std::string_view type : {"consumer", "streams"}) {
    const std::string session = fmt::format("{}.session.timeout.ms", type);
    const std::string heartbeat = fmt::format("{}.heartbeat.interval.ms", type);
    if (group_number(view, &configs, session) <= group_number(view, &configs, heartbeat))
      return refuse(wire::ErrorCode::kInvalidConfig,
                    fmt::format("{} must be greater than {}.", session, heartbeat));
  }
  return {};
}

}  // namespace tributary::control
