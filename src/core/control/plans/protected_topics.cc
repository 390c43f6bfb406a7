#include "tributary/control/protected_topics.h"

#include <fmt/format.h>

#include <functional>

#include "image/config_view.h"
#include "tributary/base/json.h"
#include "tributary/config/setting.h"
#include "tributary/control/share_settings.h"
#include "tributary/control/topic_names.h"
#include "tributary/wire/schema_topics.h"

namespace tributary::control {
namespace {

constexpr std::string_view kDefaultSuffix = ".unparsable";  // of the dead-letter topics of links

nlohmann::json member_of(const nlohmann::json& object, const char* name) {
  return object.is_object() ? object.value(name, nlohmann::json()) : nlohmann::json();
}

// A restore saves the records of a topic before it replaces the topic.
bool is_being_replaced(const ConfigMap* defaults, const std::string& topic) {
  const std::string* text = find_value(defaults, "tributary.mirror." + topic);
  const nlohmann::json record = read_json(text != nullptr ? *text : "");
  return find_value(defaults, "tributary.recovery." + topic) != nullptr ||
         (member_of(record, "link") == "@archive" && member_of(record, "state") != "promoted");
}

// An aggregation flow that names no dead-letter topic has one for each of its targets.
bool has_dead_letter_topic(const nlohmann::json& flow, std::string_view link, std::string_view topic) {
  constexpr std::string_view kAnyTopic = "{topic}", kLink = "{link}";
  if (const std::string named = text_member(flow, "dead_letter"); !named.empty()) return named == topic;
  if (text_member(flow, "mode") != "gather" || !topic.ends_with(kDefaultSuffix)) return false;
  topic.remove_suffix(kDefaultSuffix.size());
  std::string into = text_member(flow, "into");
  for (size_t at = 0; (at = into.find(kLink)) != std::string::npos;) into.replace(at, kLink.size(), link);
  const size_t first = into.find(kAnyTopic);
  if (first == std::string::npos) return into.empty() || into == topic;
  return topic.starts_with(into.substr(0, first)) &&
         topic.ends_with(into.substr(into.rfind(kAnyTopic) + kAnyTopic.size()));
}

// By name. The cluster's settings take precedence over this node's files.
std::map<std::string_view, std::string_view> definitions_of_links(const config::Values& values,
                                                                  const ConfigMap* defaults) {
  std::map<std::string_view, std::string_view> links;
  const auto add = [&](const auto& settings, auto text_of) {
    for (auto at = settings.lower_bound(config::kLinkPrefix);
         at != settings.end() && at->first.starts_with(config::kLinkPrefix); ++at)
      links[std::string_view(at->first).substr(config::kLinkPrefix.size())] =
          std::invoke(text_of, at->second);
  };
  add(values.explicit_values(), &config::Values::Entry::value);
  if (defaults != nullptr) add(*defaults, std::identity());
  return links;
}

// Returns who writes dead letters to the topic, or an empty text.
std::string writer_of_dead_letters(const Image& image, const config::Values& values,
                                   const ConfigMap* defaults, const std::string& topic) {
  for (auto at = image.configs().lower_bound(ConfigResource{ResourceType::kGroup, ""});
       at != image.configs().end() && at->first.type == ResourceType::kGroup; ++at) {
    const std::string* name = find_value(at->second.get(), kDeadLetterTopicSetting);
    if (name != nullptr && *name == topic)
      return fmt::format("share group {:?}. Change its {} first", at->first.name, kDeadLetterTopicSetting);
  }
  for (const auto& [link, definition] : definitions_of_links(values, defaults)) {
    if (!topic.ends_with(kDefaultSuffix) && definition.find(topic) == std::string::npos) continue;
    for (const nlohmann::json& flow : member_of(read_json(definition), "flows")) {
      if (flow.is_object() && has_dead_letter_topic(flow, link, topic))
        return fmt::format("link {}. Change or delete the link first", link);
    }
  }
  return {};
}

}  // namespace

bool is_protected(std::string_view topic, const ConfigMap* configs) {
  const std::string* own = find_value(configs, kProtectedSetting);
  return own != nullptr ? *own == "true" : is_internal_topic(topic);
}

std::string why_undeletable(const Image& image, const config::Values& values, const std::string& topic) {
  const ConfigMap* defaults = image.find_config(ResourceType::kBroker, "");
  if (topic == wire::kSchemasTopic && !values.get_string("schema.registry.listen").empty())
    return "Records cannot be decoded without the schemas in this topic. To delete it anyway, first restart "
           "the controllers without schema.registry.listen.";
  if (is_being_replaced(defaults, topic)) return {};
  if (is_protected(topic, image.find_config(ResourceType::kTopic, topic)))
    return fmt::format("{} To delete it anyway, first set {}=false for it.",
                       is_internal_topic(topic)
                           ? "The brokers keep the state of all groups or transactions in this topic."
                           : "This topic is protected.",
                       kProtectedSetting);
  const std::string writer = writer_of_dead_letters(image, values, defaults, topic);
  return writer.empty() ? "" : fmt::format("This is the dead-letter topic of {}.", writer);
}

wire::DeleteTopicsResponse refuse_undeletable(const Image& image, const config::Values& values,
                                              wire::DeleteTopicsRequest& request, wire::Arena& arena) {
  wire::DeleteTopicsResponse response;
  const auto refuses = [&](const TopicPtr& topic) {
    const std::string why = topic ? why_undeletable(image, values, topic->name) : "";
    if (!why.empty())
      response.responses.push_back(
          {arena.keep(topic->name), topic->id, wire::ErrorCode::kPolicyViolation, arena.keep(why), {}});
    return !why.empty();
  };
  std::erase_if(request.topic_names, [&](std::string_view name) { return refuses(image.find_topic(name)); });
  std::erase_if(request.topics, [&](const auto& one) {
    return refuses(one.name ? image.find_topic(*one.name) : image.find_topic(one.topic_id));
  });
  return response;
}

}  // namespace tributary::control
