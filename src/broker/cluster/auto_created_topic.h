// Builds the request for a topic that a client uses and that does not exist yet. It has the values that are
// configured on this broker, and leaves the others to the controller.
#pragma once
#include <string_view>

#include "tributary/config/values.h"
#include "tributary/wire/messages/create_topics.h"

namespace tributary::broker {

// The result refers to `name`.
inline wire::CreateTopicsRequest::CreatableTopic auto_created_topic(std::string_view name,
                                                                    const config::Values& values) {
  const auto own = [&](std::string_view setting) {
    return values.is_set(setting) ? values.get_int(setting) : -1;
  };
  wire::CreateTopicsRequest::CreatableTopic topic;
  topic.name = name;
  topic.num_partitions = own("num.partitions");
  topic.replication_factor = static_cast<int16_t>(own("default.replication.factor"));
  return topic;
}

}  // namespace tributary::broker
