#include "plans/config_checks.h"

#include <fmt/format.h>

#include <charconv>

#include "plans/archive_readers.h"
#include "tributary/config/archive_store.h"
#include "tributary/config/resolve.h"
#include "tributary/config/validate.h"
#include "tributary/control/protected_topics.h"
#include "tributary/control/share_settings.h"
#include "tributary/control/topic_names.h"
#include "tributary/telemetry/subscription.h"
#include "tributary/wire/schema_topics.h"

namespace tributary::control {
namespace {

using wire::ErrorCode;

Checked<void> check_size(std::string_view value) {
  if (value.size() <= kMaxConfigValue) return {};
  return refuse(
      ErrorCode::kInvalidConfig,
      fmt::format("The configuration value cannot be added because it exceeds the maximum value size of {} "
                  "bytes.",
                  kMaxConfigValue));
}

// Brings the touched values into normal form. The others may be of a version that accepted more, and must not
// be in the way of a change.
template <typename Normalize>
Checked<void> normalize_touched(ConfigMap& configs, const SettingNames& touched, ErrorCode refusal,
                                Normalize normalize) {
  for (const std::string_view name : touched) {
    const std::string* value = configs.value_of(name);
    if (value == nullptr) continue;
    TRIBUTARY_TRY_API(check_size(*value));
    auto normal = normalize(name, *value);
    if (!normal) return refuse(refusal, std::move(normal.error().message));
    configs.set(name, *normal);
  }
  return {};
}

std::optional<int64_t> number(const std::optional<std::string>& text) {
  int64_t value = 0;
  if (!text || std::from_chars(text->data(), text->data() + text->size(), value).ec != std::errc()) {
    return std::nullopt;
  }
  return value;
}

Checked<void> check_compaction_lag(const ConfigMap& configs, const ConfigView& view) {
  const auto least = number(view.topic_value("min.compaction.lag.ms", &configs));
  const auto most = number(view.topic_value("max.compaction.lag.ms", &configs));
  if (!least || !most || *least <= *most) return {};
  return refuse(
      ErrorCode::kInvalidConfig,
      fmt::format("conflict topic config setting min.compaction.lag.ms ({}) > max.compaction.lag.ms ({})",
                  *least, *most));
}

// Refuses the same values as Apache Kafka. -2 means the same as the total retention, and -1 means no limit.
Checked<void> check_local_retention(const ConfigMap& configs, const ConfigView& view, std::string_view name) {
  const std::string local_name = fmt::format("local.{}", name);
  const auto local = number(view.topic_value(local_name, &configs)),
             total = number(view.topic_value(name, &configs));
  if (!local || !total || *total == -1 || *local == -2 || (*local != -1 && *local <= *total)) return {};
  return refuse(
      ErrorCode::kInvalidConfig,
      fmt::format("Invalid value {} for configuration {}: Value must not be more than property {} value: {}",
                  *local, local_name, name, *total));
}

// Without copies, the disks have to keep the records for the whole retention.
Checked<void> check_retention_without_copies(const ConfigMap& configs, const ConfigView& view,
                                             std::string_view name) {
  const std::string local_name = fmt::format("local.{}", name);
  const auto local = number(view.topic_value(local_name, &configs));
  if (!local || *local == -2 || local == number(view.topic_value(name, &configs))) return {};
  return refuse(
      ErrorCode::kInvalidConfig,
      fmt::format("With remote.log.copy.disable=true, new records stay on the brokers' disks only. So "
                  "{0} must be the same as {1}: set {0}=-2 in the same request.",
                  local_name, name));
}

bool has_archive_store(const ConfigView& view) {
  return std::ranges::any_of(config::kArchiveStoreSettings, [&](std::string_view name) {
    return !view.broker_setting(name).value.value_or("").empty();
  });
}

Checked<void> check_table(std::string_view topic, const ConfigMap& configs, const SettingNames& touched,
                          const ConfigView& view) {
  if (!touched.contains("tributary.table") || view.topic_value("tributary.table", &configs) == "none")
    return {};
  if (is_internal_topic(topic))
    return refuse(ErrorCode::kInvalidConfig,
                  fmt::format("{} is an internal topic, so it cannot have a table.", topic));
  if (has_archive_store(view)) return {};
  return refuse(
      ErrorCode::kInvalidConfig,
      fmt::format("tributary.table needs an object store. Set {} in the configuration of all nodes first.",
                  config::kAnyArchiveStoreSetting));
}

Checked<void> check_tiering(const ConfigMap& configs, const ConfigView& view) {
  const std::string* enabled = find_value(&configs, "remote.storage.enable");
  if (enabled == nullptr || *enabled != "true") return {};
  if (!has_archive_store(view))
    return refuse(
        ErrorCode::kInvalidConfig,
        fmt::format("Tiered Storage functionality is disabled in the broker. Topic cannot be configured with "
                    "remote log storage. Set {} in the configuration of all brokers first.",
                    config::kAnyArchiveStoreSetting));
  TRIBUTARY_TRY_API(check_local_retention(configs, view, "retention.ms"));
  TRIBUTARY_TRY_API(check_local_retention(configs, view, "retention.bytes"));
  if (view.topic_value("remote.log.copy.disable", &configs) == "true") {
    TRIBUTARY_TRY_API(check_retention_without_copies(configs, view, "retention.ms"));
    TRIBUTARY_TRY_API(check_retention_without_copies(configs, view, "retention.bytes"));
  }
  if (view.topic_value("cleanup.policy", &configs).value_or("").find("compact") != std::string::npos)
    return refuse(ErrorCode::kInvalidConfig, "Remote log storage is unsupported for the compacted topics");
  return {};
}

Checked<void> check_schemas(std::string_view topic, const ConfigMap& configs, const SettingNames& touched,
                            const ConfigView& view) {
  const auto value = [&](std::string_view name) { return view.topic_value(name, &configs).value_or(""); };
  const bool has_registry = !view.broker_setting("schema.registry.listen").value.value_or("").empty();
  for (const std::string_view name : {"schema.validation.key", "schema.validation.value"}) {
    if (!touched.contains(name) || value(name) == "none" || (has_registry && !wire::holds_schemas(topic)))
      continue;
    return refuse(
        ErrorCode::kInvalidConfig,
        has_registry
            ? fmt::format("{} holds the schemas themselves, so it cannot require a schema.", topic)
            : fmt::format("{} needs the schema registry. Set schema.registry.listen on all nodes first.",
                          name));
  }
  if (!has_registry) return {};
  const bool has_retention = value("retention.ms") != "-1" || value("retention.bytes") != "-1";
  if (!wire::holds_schemas(topic) || !has_retention ||
      value("cleanup.policy").find("delete") == std::string::npos)
    return {};
  return refuse(
      ErrorCode::kInvalidConfig,
      fmt::format("{} holds the schemas of the registry, so retention must not delete its records.", topic));
}

// A mirror or a restored topic gets the configs of its original, which may be older than these rules.
Checked<void> check_cleanup_policy(std::string_view topic, const ConfigMap& configs,
                                   const SettingNames& touched, const ConfigView& view) {
  const std::string_view names[] = {"cleanup.policy", "retention.ms", "retention.bytes",
                                    kTakesDeadLettersSetting};
  if (std::ranges::none_of(names, [&](std::string_view name) { return touched.contains(name); })) return {};
  if (find_value(view.cluster(), fmt::format("tributary.mirror.{}", topic)) != nullptr) return {};
  const std::string policy = view.topic_value("cleanup.policy", &configs).value_or("");
  const std::string* bytes = find_value(&configs, "retention.bytes");  // the brokers' default does not apply
  const bool expires =
      policy.find("delete") != std::string::npos &&
      (view.topic_value("retention.ms", &configs) != "-1" || (bytes != nullptr && *bytes != "-1"));
  if (is_internal_topic(topic) && is_protected(topic, &configs) && expires)
    return refuse(ErrorCode::kInvalidConfig,
                  fmt::format("Retention would delete the state of idle groups or transactions from {}. To "
                              "allow that, also set {}=false.",
                              topic, kProtectedSetting));
  if (view.topic_value(kTakesDeadLettersSetting, &configs) == "true" &&
      policy.find("compact") != std::string::npos)
    return refuse(ErrorCode::kInvalidConfig,
                  "A dead-letter topic cannot be compacted, because it would keep only the last failure of "
                  "each key. Set cleanup.policy=delete.");
  return {};
}

}  // namespace

Checked<void> check_topic_configs(std::string_view topic, ConfigMap& configs, const SettingNames& touched,
                                  const ConfigView& view) {
  TRIBUTARY_TRY_API(
      normalize_touched(configs, touched, ErrorCode::kInvalidConfig, config::normalize_topic_config));
  TRIBUTARY_TRY_API(check_tiering(configs, view));
  TRIBUTARY_TRY_API(check_table(topic, configs, touched, view));
  TRIBUTARY_TRY_API(check_schemas(topic, configs, touched, view));
  TRIBUTARY_TRY_API(check_cleanup_policy(topic, configs, touched, view));
  return check_compaction_lag(configs, view);
}

Checked<void> check_end_of_tiering(const ConfigMap& present, const ConfigMap& next) {
  const std::string* deletes = find_value(&next, "remote.log.delete.on.disable");
  if (!needs_archive(&present) || needs_archive(&next) || (deletes != nullptr && *deletes == "true"))
    return {};
  return refuse(ErrorCode::kInvalidConfig,
                "It is invalid to disable remote storage without deleting remote data: consumers would lose "
                "the records that only the archive has. To keep them readable and stop copying, leave "
                "remote.storage.enable=true and set remote.log.copy.disable=true, local.retention.ms=-2 and "
                "local.retention.bytes=-2. To discard them, set remote.storage.enable=false together with "
                "remote.log.delete.on.disable=true.");
}

Checked<void> check_broker_configs(ConfigMap& configs, const SettingNames& touched, bool cluster_default) {
  const auto normalize = [=](std::string_view name, std::string_view value) -> Result<std::string> {
    if (auto fault = config::check_dynamic_update(name, cluster_default))
      return fail(Errc::kInvalidArgument, *std::move(fault));
    return config::normalize_broker_config(name, value);
  };
  return normalize_touched(configs, touched, ErrorCode::kInvalidRequest, normalize);
}

Checked<void> check_with_files(const ConfigMap& configs, const SettingNames& touched,
                               const config::Values& values) {
  config::Values together = values;
  for (const std::string_view name : touched) {
    if (const std::string* value = find_value(&configs, name))
      together.set(name, *value, {config::Source::kDynamic, ""});
  }
  const auto complaints = config::cross_check(together);
  if (complaints.empty()) return {};
  const auto& [setting, text] = complaints.front();
  return refuse(ErrorCode::kInvalidRequest, fmt::format("Invalid value {} for configuration {}: {}",
                                                        together.get_string(setting), setting, text));
}

Checked<void> check_client_metrics(const ConfigMap& configs) {
  for (const auto& [name, value] : configs) {
    TRIBUTARY_TRY_API(check_size(value));
    if (std::ranges::count(config::subscription_settings(), name, &config::Setting::name) == 0)
      return refuse(ErrorCode::kInvalidRequest,
                    fmt::format("Unknown client metrics configuration: {}", name));
  }
  const auto subscription = telemetry::Subscription::parse({configs.begin(), configs.end()});
  if (!subscription) return refuse(ErrorCode::kInvalidConfig, subscription.error().message);
  const int32_t ms = subscription->interval_ms;
  if (ms >= telemetry::kLeastIntervalMs && ms <= telemetry::kMostIntervalMs) return {};
  return refuse(ErrorCode::kInvalidRequest,
                fmt::format("Invalid value {} for interval.ms, interval must be between {} and {} (1 hour)",
                            ms, telemetry::kLeastIntervalMs, telemetry::kMostIntervalMs));
}

}  // namespace tributary::control
