// The settings that a single group can have. Each overrides the broker's setting of the same name with
// "group." in front. Pure functions.
#pragma once
#include <string_view>

#include "tributary/config/values.h"
#include "tributary/control/image.h"

namespace tributary::control {

struct GroupSetting {
  std::string_view name;
  // The broker's settings that limit it, if any.
  std::string_view least;
  std::string_view most;

  std::string broker_name() const { return "group." + std::string(name); }
};
std::span<const GroupSetting> group_settings();

// Returns the value that a group has on this broker, whose limits may be narrower than the controller's.
int32_t group_setting(const Image& image, const config::Values& values, NodeId node, std::string_view group,
                      std::string_view name);

}  // namespace tributary::control
