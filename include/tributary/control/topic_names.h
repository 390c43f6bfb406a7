// Which names a topic can have, and which belong to the brokers. Pure functions.
#pragma once
#include <optional>
#include <string>
#include <string_view>

namespace tributary::control {

// Returns why `name` cannot be a topic's name (length, characters, "." and ".."; KIP-4), or null if it can.
std::optional<std::string> topic_name_fault(std::string_view name);
// Returns true for the topics that brokers use themselves. Clients may read them but not write to them, and
// they are never auto-created.
bool is_internal_topic(std::string_view name);
// Returns why records cannot be copied into a topic of this name, or null if they can.
std::optional<std::string> target_name_fault(std::string_view name);

}  // namespace tributary::control
