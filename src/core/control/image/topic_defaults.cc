#include "tributary/control/topic_defaults.h"

#include "image/config_view.h"

namespace tributary::control {

TopicDefault topic_default(const Image& image, const config::Values& values, NodeId node,
                           std::string_view name) {
  const ResolvedConfig found =
      ConfigView(image, values, node).topic_setting(*config::find_topic_setting(name), nullptr);
  return {found.value.value_or(""), found.source != ConfigSource::kDefault};
}

}  // namespace tributary::control
