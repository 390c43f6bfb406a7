#include "topic_settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>

#include "tributary/base/parse_number.h"
#include "tributary/config/setting.h"
#include "tributary/config/validate.h"

namespace tributary::link {
namespace {

constexpr std::array<std::string_view, 23> kMirroredConfigs{"cleanup.policy",
                                                            "compression.gzip.level",
                                                            "compression.lz4.level",
                                                            "compression.type",
                                                            "compression.zstd.level",
                                                            "delete.retention.ms",
                                                            "errors.deadletterqueue.group.enable",
                                                            "index.interval.bytes",
                                                            "max.compaction.lag.ms",
                                                            "max.message.bytes",
                                                            "message.timestamp.after.max.ms",
                                                            "message.timestamp.before.max.ms",
                                                            "message.timestamp.type",
                                                            "min.cleanable.dirty.ratio",
                                                            "min.compaction.lag.ms",
                                                            "retention.bytes",
                                                            "retention.ms",
                                                            "schema.validation.key",
                                                            "schema.validation.value",
                                                            "segment.bytes",
                                                            "segment.jitter.ms",
                                                            "segment.ms",
                                                            "tributary.protected"};

// Returns the nearest allowed number. Null if the value is no number, or if the setting has no bounds.
std::optional<std::string> within_bounds(const std::string& name, const std::string& value) {
  const config::TopicSetting* setting = config::find_topic_setting(name);
  const auto number = parse_number<int64_t>(value);
  if (setting == nullptr || !number || !setting->allowed.starts_with('[')) return std::nullopt;
  const std::string_view bounds = setting->allowed.substr(1, setting->allowed.size() - 2);
  const size_t comma = bounds.find(',');
  const auto least = parse_number<int64_t>(bounds.substr(0, comma));
  const auto most = parse_number<int64_t>(bounds.substr(comma + 1));
  return std::to_string(std::clamp(*number, least.value_or(INT64_MIN), most.value_or(INT64_MAX)));
}

MirrorSettings adapt_settings(const std::map<std::string, std::string>& there) {
  MirrorSettings here;
  for (const auto& [name, value] : there) {
    if (auto normal = config::normalize_topic_config(name, value)) {
      here.values.emplace(name, std::move(*normal));
      continue;
    }
    const auto nearest = within_bounds(name, value);
    if (nearest && config::normalize_topic_config(name, *nearest)) {
      here.values.emplace(name, *nearest);
      here.add_remark(
          fmt::format("{} is {} instead of {}, which is not allowed here", name, *nearest, value));
    } else {
      here.add_remark(fmt::format("{}={} is not valid here, so the default is used", name, value));
    }
  }
  return here;
}

uint64_t length_of(const std::string& retention_ms) {
  return static_cast<uint64_t>(parse_number<int64_t>(retention_ms).value_or(0));  // -1 is the longest
}

}  // namespace

// This cluster's own log.retention.ms replaces that of the source's brokers, unless these set a longer one.
MirrorSettings mirror_settings(const FlowDefinition& flow, const SourceTopic& there,
                               const std::map<std::string, control::TopicDefault>& defaults,
                               bool may_keep_more) {
  const std::string retention = "retention.ms";
  std::map<std::string, std::string> wanted = *there.configs;
  for (const auto& [name, value] : there.defaults) {
    const auto ours = defaults.find(name);
    if (ours != defaults.end() &&
        ours->second.value != config::normalize_topic_config(name, value).value_or(value))
      wanted.emplace(name, value);
  }
  bool is_own = flow.retention_ms.has_value();
  if (is_own) {
    wanted[retention] = std::to_string(*flow.retention_ms);
  } else if (there.defaults.contains(retention) && defaults.contains(retention) &&
             defaults.at(retention).is_set) {
    const bool is_longer = length_of(defaults.at(retention).value) > length_of(there.defaults.at(retention));
    is_own = is_longer && may_keep_more;
    if (is_own || (!is_longer && !there.configs->contains(retention))) wanted.erase(retention);
  }
  MirrorSettings settings = adapt_settings(wanted);
  settings.has_own_retention = is_own;
  return settings;
}

std::span<const std::string_view> mirrored_configs() { return kMirroredConfigs; }

}  // namespace tributary::link
