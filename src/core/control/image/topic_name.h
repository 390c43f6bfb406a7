// Rules for the names of topics. Pure functions.
#pragma once
#include <string>
#include <string_view>

namespace tributary::control {

inline constexpr size_t kMaxTopicName = 249;
inline constexpr std::string_view kMetadataTopic = "__cluster_metadata";

bool has_collision_characters(std::string_view name);
// Returns the common prefix of the collision keys of all names that collide with `name`. A key is this prefix
// followed by the name.
std::string collision_prefix(std::string_view name);

}  // namespace tributary::control
