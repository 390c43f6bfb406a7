#include "tributary/link/recovery_order.h"

#include "json_fields.h"

namespace tributary::link {
namespace {

constexpr std::string_view kKeptSuffix = "/kept";

const control::ConfigMap& settings_of(const control::Image& image) {
  static const control::ConfigMap kNone;
  const control::ConfigMap* defaults = image.find_config(control::ResourceType::kBroker, "");
  return defaults == nullptr ? kNone : *defaults;
}

}  // namespace

Result<RecoveryOrder> parse_recovery_order(std::string_view text) {
  TRIBUTARY_ASSIGN(const nlohmann::json object, object_in(text));
  Fields fields(object, "");
  RecoveryOrder order;
  TRIBUTARY_TRY(fields.read("replaces", order.replaces));
  TRIBUTARY_TRY(fields.read("replaces_mirror", order.replaces_mirror));
  TRIBUTARY_TRY(fields.read("replaces_gathered", order.replaces_gathered));
  TRIBUTARY_TRY(fields.read("partitions", order.partitions));
  TRIBUTARY_TRY(fields.read("replicas", order.replicas));
  TRIBUTARY_TRY(fields.read("configs", order.configs));
  if (order.partitions == 0) return wrong("partitions", "required");
  if (order.replicas > INT16_MAX) return wrong("replicas", "too many");
  return order;
}

std::string to_json(const RecoveryOrder& order) {
  return json_text(nlohmann::json{{"replaces", order.replaces.is_zero() ? "" : order.replaces.to_string()},
                                  {"replaces_mirror", order.replaces_mirror},
                                  {"replaces_gathered", order.replaces_gathered},
                                  {"partitions", order.partitions},
                                  {"replicas", order.replicas},
                                  {"configs", order.configs}});
}

std::string order_key(std::string_view topic) { return fmt::format("{}{}", kRecoveryConfigPrefix, topic); }
std::string order_record_key(std::string_view topic) { return order_key(topic) + "/record"; }
std::string kept_key(std::string_view topic) { return order_key(topic).append(kKeptSuffix); }

bool has_recovery(const control::Image& image) {
  const control::TopicPtr aside = image.topic_at_or_after(kAsidePrefix);
  const control::ConfigMap& settings = settings_of(image);
  const auto first = settings.lower_bound(kRecoveryConfigPrefix);
  return (aside && aside->name.starts_with(kAsidePrefix)) ||
         (first != settings.end() && first->first.starts_with(kRecoveryConfigPrefix));
}

bool is_closed(const control::Image& image, std::string_view topic) {
  const control::ConfigMap& settings = settings_of(image);
  return settings.contains(order_key(topic)) ||
         (image.find_topic(aside_of(topic)) && !settings.contains(kept_key(topic)));
}

bool is_to_be_copied(const control::Image& image, const MirrorTopics& mirrors, std::string_view topic,
                     const Uuid& id) {
  if (topic.starts_with(kAsidePrefix)) return true;
  const MirrorTopic* record = mirrors.find(topic);
  return settings_of(image).contains(order_key(topic)) && (record == nullptr || !record->restores(id));
}

RecoveryState read_recovery_state(const control::Image& image) {
  RecoveryState state;
  if (!has_recovery(image)) return state;
  const control::ConfigMap& settings = settings_of(image);
  for (auto at = settings.lower_bound(kRecoveryConfigPrefix);
       at != settings.end() && at->first.starts_with(kRecoveryConfigPrefix); ++at) {
    const std::string rest = at->first.substr(kRecoveryConfigPrefix.size());
    if (rest.find('/') == std::string::npos) state.ordered.insert(rest);
    if (rest.ends_with(kKeptSuffix)) state.kept.insert(rest.substr(0, rest.find('/')));
  }
  image.for_each_topic([&](const control::TopicPtr& topic) {
    if (!state.ordered.contains(topic->name) && is_closed(image, topic->name))
      state.abandoned.insert(topic->name);
  });
  return state;
}

}  // namespace tributary::link
