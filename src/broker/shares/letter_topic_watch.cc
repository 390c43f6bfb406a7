#include "shares/letter_topic_watch.h"

#include <fmt/format.h>

#include "tributary/control/share_settings.h"

namespace tributary::broker {

void LetterTopicWatch::follow(const control::ImagePtr& image) {
  constexpr const char* kCompacted = "dead_letters_compacted";
  control::Image::for_each_config_change(*image_, *image, [&](const control::ConfigResource& changed) {
    if (changed.type != control::ResourceType::kTopic) return;
    topics_.erase(changed.name);
    if (control::takes_dead_letters(*image, *node_.values, node_.node_id, changed.name))
      topics_.insert(changed.name);
  });
  image_ = image;
  const auto compacted = std::ranges::find_if(topics_, [&](const std::string& topic) {
    return control::needs_keys(*image, *node_.values, node_.node_id, topic);
  });
  if (compacted == topics_.end()) return node_.problems.clear(kCompacted);
  node_.problems.raise(
      {kCompacted, "",
       fmt::format("dead-letter topic {0} is compacted, so it keeps only the last record of each key. To "
                   "keep all records, run: tributary topic alter-config {0} --set cleanup.policy=delete",
                   *compacted),
       HealthProblem::Severity::kWarning});
}

}  // namespace tributary::broker
