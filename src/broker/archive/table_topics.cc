#include "archive/table_topics.h"

#include "tributary/link/hold.h"

namespace tributary::broker {

// The topics in which records are set aside have the configs of their originals, and are not archived.
bool TableTopics::follow(const control::ImagePtr& before, const control::Image& now) {
  bool has_changed = false;
  const auto read = [&](const std::string& topic) {
    const control::ConfigMap* configs = now.find_config(control::ResourceType::kTopic, topic);
    const std::string* value = configs != nullptr ? configs->value_of("tributary.table") : nullptr;
    const auto kind = value != nullptr && !topic.starts_with(link::kSideTopicPrefix)
                          ? table::kind_named(*value)
                          : std::nullopt;
    has_changed |= kind != kind_of(topic);
    kind ? void(kinds_[topic] = *kind) : void(kinds_.erase(topic));
  };
  if (!before) {
    now.for_each_topic([&](const control::TopicPtr& topic) { read(topic->name); });
  } else {
    control::Image::for_each_config_change(*before, now, [&](const control::ConfigResource& resource) {
      if (resource.type == control::ResourceType::kTopic) read(resource.name);
    });
  }
  return has_changed;
}

}  // namespace tributary::broker
