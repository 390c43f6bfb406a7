// What a topic gets that has no settings of its own. A pure function, for any thread.
#pragma once
#include <string>
#include <string_view>

#include "tributary/config/values.h"
#include "tributary/control/image.h"

namespace tributary::control {

struct TopicDefault {
  std::string value;    // in normal form
  bool is_set = false;  // by the operator, in the brokers' files or at run time
};

// `name` must be a setting of topics.
TopicDefault topic_default(const Image& image, const config::Values& values, NodeId node,
                           std::string_view name);

}  // namespace tributary::control
