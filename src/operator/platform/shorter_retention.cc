#include "shorter_retention.h"

#include <fmt/format.h>

#include <map>

#include "reader.h"
#include "tributary/config/units.h"

namespace tributary::platform {
namespace {

constexpr int64_t kNoLimit = INT64_MAX, kDefaultRetentionMs = int64_t{7} * 24 * 3'600'000;

struct WrittenLimit {
  int64_t amount = kNoLimit;
  std::string text = "the default";
};

WrittenLimit written_limit(const std::string& text, config::Unit unit) {
  const int64_t amount = config::parse_with_unit(text, unit).value_or(-1);
  return {amount < 0 ? kNoLimit : amount, text};
}

WrittenLimit broker_time_limit(const YamlNode& file) {
  for (const auto& [name, unit] : {std::pair{"ms", ""}, {"minutes", "m"}, {"hours", "h"}}) {
    if (const YamlNode* value = field_of(file, fmt::format("log.retention.{}", name)))
      return written_limit(value->text + unit, config::Unit::kMilliseconds);
  }
  return {kDefaultRetentionMs};
}

// Returns the limits by what they apply to. A flow without one may have mirrors that keep their records for
// ever.
std::map<std::string, WrittenLimit> limits_in(const std::string& text) {
  std::vector<config::YamlError> errors;
  const YamlNode file = config::parse_yaml(text, errors);
  const YamlNode* bytes = field_of(file, "log.retention.bytes");
  std::map<std::string, WrittenLimit> limits{
      {"log.retention.ms", broker_time_limit(file)},
      {"log.retention.bytes",
       bytes != nullptr ? written_limit(bytes->text, config::Unit::kBytes) : WrittenLimit{}}};
  const YamlNode* links = field_of(file, "links");
  for (size_t i = 0; links != nullptr && i < links->keys.size(); ++i) {
    size_t index = 0;
    for (const YamlNode& flow : Reader::items(field_of(links->items[i], "flows"))) {
      const YamlNode *name = field_of(flow, "name"), *time = field_of(flow, "retention_ms");
      limits[fmt::format("retention_ms of flow {} of link {}",
                         name != nullptr ? name->text : std::to_string(index), links->keys[i].first)] =
          time != nullptr ? written_limit(time->text, config::Unit::kMilliseconds) : WrittenLimit{};
      ++index;
    }
  }
  return limits;
}

}  // namespace

std::vector<std::string> find_shorter_retention(const std::string& before, const std::string& after) {
  const auto old_limits = limits_in(before);
  std::vector<std::string> sentences;
  for (const auto& [subject, limit] : limits_in(after)) {
    const auto old = old_limits.find(subject);
    if (old == old_limits.end() || limit.amount >= old->second.amount) continue;
    sentences.push_back(fmt::format(
        "{} changes from {} to {}, which can delete records when this file is deployed; '{} --dry-run' "
        "counts them",
        subject, old->second.text, limit.text,
        subject.starts_with("log.") ? "tributary config set --broker-defaults" : "tributary link alter"));
  }
  return sentences;
}

}  // namespace tributary::platform
