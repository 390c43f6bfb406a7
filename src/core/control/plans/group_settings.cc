#include "tributary/control/group_settings.h"

#include <fmt/format.h>

#include "plans/config_checks.h"
#include "tributary/base/assert.h"
#include "tributary/base/iso_duration.h"
#include "tributary/base/parse_number.h"
#include "tributary/config/validate.h"
#include "tributary/control/share_settings.h"
#include "tributary/control/topic_names.h"

namespace tributary::control {
namespace {

constexpr GroupSetting kGroupSettings[] = {
    {"consumer.assignment.interval.ms", "group.consumer.min.assignment.interval.ms",
     "group.consumer.max.assignment.interval.ms"},
    {"consumer.heartbeat.interval.ms", "group.consumer.min.heartbeat.interval.ms",
     "group.consumer.max.heartbeat.interval.ms"},
    {"consumer.session.timeout.ms", "group.consumer.min.session.timeout.ms",
     "group.consumer.max.session.timeout.ms"},
    {"share.assignment.interval.ms", "group.share.min.assignment.interval.ms",
     "group.share.max.assignment.interval.ms"},
    {"share.delivery.count.limit", "group.share.min.delivery.count.limit",
     "group.share.max.delivery.count.limit"},
    {"share.heartbeat.interval.ms", "group.share.min.heartbeat.interval.ms",
     "group.share.max.heartbeat.interval.ms"},
    {"share.partition.max.record.locks", "group.share.min.partition.max.record.locks",
     "group.share.max.partition.max.record.locks"},
    {"share.record.lock.duration.ms", "group.share.min.record.lock.duration.ms",
     "group.share.max.record.lock.duration.ms"},
    {"share.session.timeout.ms", "group.share.min.session.timeout.ms", "group.share.max.session.timeout.ms"},
    {"streams.assignment.interval.ms", "group.streams.min.assignment.interval.ms",
     "group.streams.max.assignment.interval.ms"},
    {"streams.heartbeat.interval.ms", "group.streams.min.heartbeat.interval.ms",
     "group.streams.max.heartbeat.interval.ms"},
    {"streams.initial.rebalance.delay.ms", {}, {}},
    {"streams.num.standby.replicas", {}, "group.streams.max.standby.replicas"},
    {"streams.num.warmup.replicas", {}, "group.streams.max.warmup.replicas"},
    {"streams.session.timeout.ms", "group.streams.min.session.timeout.ms",
     "group.streams.max.session.timeout.ms"},
    {"streams.task.offset.interval.ms", "group.streams.min.task.offset.interval.ms", {}},
};

constexpr std::string_view kShareResetSetting = "share.auto.offset.reset";

constexpr config::Setting offload_setting(std::string_view name) {
  return {.name = name,
          .type = config::ValueType::kBoolean,
          .default_value = "true",
          .standing = config::Standing::kInternal,
          .doc = "Has no effect: only Kafka computes assignments on other threads."};
}

// clang-format off: one row of the table takes few lines
constexpr config::Setting kGroupOnlySettings[] = {
    {.name = "errors.deadletterqueue.copy.record.enable", .type = config::ValueType::kBoolean,
     .default_value = "true", .doc = "Whether the dead-letter records of a share group include the key and the value of the original record."},
    {.name = kDeadLetterTopicSetting, .type = config::ValueType::kString, .default_value = "",
     .doc = "Dead-letter topic for the records that a share group rejects, or that reach its delivery limit."},
    {.name = kShareResetSetting, .type = config::ValueType::kString, .default_value = "latest",
     .doc = "Where a share group begins in a new topic: `latest`, `earliest`, or `by_duration:PT1H` and the like."},
    {.name = "share.isolation.level", .type = config::ValueType::kString, .default_value = "read_uncommitted",
     .allowed = "read_committed|read_uncommitted",
     .doc = "With `read_committed`, a share group gets no records of open or aborted transactions."},
    {.name = "share.renew.acknowledge.enable", .type = config::ValueType::kBoolean, .default_value = "true",
     .doc = "Whether the members of a share group may renew their locks."},
    {.name = "streams.acceptable.recovery.lag", .type = config::ValueType::kLong, .default_value = "10000",
     .allowed = "[0,]", .standing = config::Standing::kInternal, .doc = "Maximum lag at which a task's state is considered caught up."},
    {.name = "streams.assignor.name", .type = config::ValueType::kString, .allowed = "sticky",
     .doc = "The assignor of a streams group. There is only `sticky`."},
    {.name = "streams.rack.aware.assignment.tags", .type = config::ValueType::kList, .default_value = "",
     .doc = "Client tags that members of a streams group should set. A member is notified if it lacks one."},
    offload_setting("consumer.assignor.offload.enable"),
    offload_setting("share.assignor.offload.enable"),
    offload_setting("streams.assignor.offload.enable"),
};
// clang-format on

const config::Setting* find_group_only_setting(std::string_view name) {
  const auto found = std::ranges::find(kGroupOnlySettings, name, &config::Setting::name);
  return found == std::end(kGroupOnlySettings) ? nullptr : found;
}

// Values are stored as they were typed.
std::string group_text(const ConfigMap* configs, std::string_view name) {
  const config::Setting* setting = find_group_only_setting(name);
  TRIBUTARY_ASSERT(setting != nullptr);
  const std::string otherwise(*setting->default_value);
  const std::string* own = find_value(configs, name);
  return own ? config::normalize(*setting, *own, config::Syntax::kPlain).value_or(otherwise) : otherwise;
}

std::optional<int64_t> reset_age_in(std::string_view strategy) {
  constexpr std::string_view kPrefix = "by_duration:";
  if (!strategy.starts_with(kPrefix)) return std::nullopt;
  const auto ms = parse_iso_duration(strategy.substr(kPrefix.size()));
  return ms >= 0 ? ms : std::nullopt;
}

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

Checked<void> check_group_text(const config::Setting& setting, std::string_view typed) {
  constexpr auto kInvalid = wire::ErrorCode::kInvalidConfig;
  const auto text = config::normalize(setting, typed, config::Syntax::kPlain);
  if (!text) return refuse(kInvalid, text.error().message);
  if (setting.name == kDeadLetterTopicSetting && text->starts_with("__"))
    return refuse(kInvalid, fmt::format("{} must not start with '__'.", setting.name));
  if (setting.name == kDeadLetterTopicSetting && !text->empty()) {
    if (const auto fault = topic_name_fault(*text))
      return refuse(kInvalid, fmt::format("{}: {}", setting.name, *fault));
  }
  if (setting.name == kShareResetSetting && *text != "latest" && *text != "earliest" && !reset_age_in(*text))
    return refuse(
        kInvalid,
        fmt::format(
            "{} must be latest, earliest, or an ISO 8601 duration as in by_duration:P1DT12H, not '{}'.",
            setting.name, *text));
  return {};
}

Checked<void> check_group_value(std::string_view name, std::string_view text, const ConfigView& view) {
  constexpr auto kInvalid = wire::ErrorCode::kInvalidConfig;
  if (const config::Setting* own = find_group_only_setting(name)) return check_group_text(*own, text);
  const GroupSetting* setting = find_group_setting(name);
  if (setting == nullptr) return refuse(kInvalid, fmt::format("Unknown group config name: {}", name));
  const auto value = parse_number<int32_t>(text);
  if (!value || *value < 0)
    return refuse(kInvalid, fmt::format("{} must be a non-negative number, not '{}'.", name, text));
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

std::span<const config::Setting> group_only_settings() { return kGroupOnlySettings; }

int32_t group_setting(const Image& image, const config::Values& values, NodeId node, std::string_view group,
                      std::string_view name) {
  return group_number(ConfigView(image, values, node), image.find_config(ResourceType::kGroup, group), name);
}

std::string group_text_setting(const Image& image, const config::Values& values, std::string_view group,
                               std::string_view name) {
  const ConfigMap* configs = image.find_config(ResourceType::kGroup, group);
  return find_value(configs, name) ? group_text(configs, name)
                                   : values.get_string(fmt::format("group.{}", name));
}

ShareSettings share_settings(const Image& image, const config::Values& values, NodeId node,
                             std::string_view group) {
  const ConfigView view(image, values, node);
  const ConfigMap* configs = image.find_config(ResourceType::kGroup, group);
  ShareSettings settings{
      .lock_ms = group_number(view, configs, "share.record.lock.duration.ms"),
      .delivery_limit = group_number(view, configs, "share.delivery.count.limit"),
      .most_locks = group_number(view, configs, "share.partition.max.record.locks"),
      .reads_committed = group_text(configs, "share.isolation.level") == "read_committed",
      .may_renew = group_text(configs, "share.renew.acknowledge.enable") == "true",
      .dead_letter_topic = group_text(configs, kDeadLetterTopicSetting),
      .copies_records = group_text(configs, "errors.deadletterqueue.copy.record.enable") == "true"};
  const std::string reset = group_text(configs, kShareResetSetting);
  if (reset == "earliest") settings.reset = ShareSettings::Reset::kEarliest;
  if (const auto age_ms = reset_age_in(reset)) {
    settings.reset = ShareSettings::Reset::kByDuration;
    settings.reset_age_ms = *age_ms;
  }
  return settings;
}

std::string dead_letter_fault(const DeadLetterTopic& topic) {
  if (topic_name_fault(topic.name) || topic.name.starts_with("__"))
    return fmt::format("{:?} cannot be the name of a dead-letter topic; change the group's {}", topic.name,
                       kDeadLetterTopicSetting);
  if (!topic.name.starts_with(topic.prefix))
    return fmt::format("the name {} does not start with {:?}; choose another topic, or change {}", topic.name,
                       topic.prefix, kDeadLetterPrefixSetting);
  if (topic.takes_letters.value_or(topic.is_created)) return {};
  if (topic.takes_letters)
    return fmt::format("topic {} does not accept dead-letter records; set {}=true for it", topic.name,
                       kTakesDeadLettersSetting);
  return fmt::format("topic {} does not exist; create it with {}=true, or set {}=true", topic.name,
                     kTakesDeadLettersSetting, kCreateDeadLetterTopicsSetting);
}

std::string dead_letter_fault(const Image& image, const config::Values& values, NodeId node,
                              std::string_view topic) {
  const ConfigView view(image, values, node);
  const std::string creates = view.broker_setting(kCreateDeadLetterTopicsSetting).value.value_or("");
  DeadLetterTopic facts{std::string(topic),
                        view.broker_setting(kDeadLetterPrefixSetting).value.value_or(""),
                        config::normalize_broker_config(kCreateDeadLetterTopicsSetting, creates) == "true",
                        {}};
  if (image.find_topic(topic)) facts.takes_letters = takes_dead_letters(image, values, node, topic);
  return dead_letter_fault(facts);
}

bool takes_dead_letters(const Image& image, const config::Values& values, NodeId node,
                        std::string_view topic) {
  return ConfigView(image, values, node)
             .topic_value(kTakesDeadLettersSetting, image.find_config(ResourceType::kTopic, topic)) == "true";
}

Checked<void> check_group_configs(const ConfigMap& configs, const SettingNames& touched,
                                  const ConfigView& view) {
  for (const auto& [name, text] : configs) {
    if (touched.contains(name)) TRIBUTARY_TRY_API(check_group_value(name, text, view));
  }
  for (const std::string_view type : {"consumer", "share", "streams"}) {
    const std::string session = fmt::format("{}.session.timeout.ms", type);
    const std::string heartbeat = fmt::format("{}.heartbeat.interval.ms", type);
    if (!configs.contains(session) && !configs.contains(heartbeat)) continue;
    if (group_number(view, &configs, session) <= group_number(view, &configs, heartbeat))
      return refuse(wire::ErrorCode::kInvalidConfig,
                    fmt::format("{} must be greater than {}.", session, heartbeat));
  }
  return {};
}

}  // namespace tributary::control
