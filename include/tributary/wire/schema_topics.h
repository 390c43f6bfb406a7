// The topics of the schema registry.
#pragma once
#include <string_view>

namespace tributary::wire {

inline constexpr std::string_view kSchemasTopic = "_schemas";
// A link copies the _schemas of its source into the topic with this prefix and its name.
inline constexpr std::string_view kLinkedSchemasPrefix = "_schemas.";
// max.message.bytes of these topics
inline constexpr std::string_view kLargestSchemaBatch = "8388608";

inline bool holds_schemas(std::string_view topic) {
  return topic == kSchemasTopic || topic.starts_with(kLinkedSchemasPrefix);
}

}  // namespace tributary::wire
