// The settings that a single group can have. Each number overrides the broker's setting of the same name with
// "group." in front. So do the others, if the broker has such a setting. Pure functions.
#pragma once
#include <string_view>

#include "tributary/config/setting.h"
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
std::span<const GroupSetting> group_settings();          // the numbers
std::span<const config::Setting> group_only_settings();  // the others

// Returns the value that a group has on this broker, whose limits may be narrower than the controller's.
int32_t group_setting(const Image& image, const config::Values& values, NodeId node, std::string_view group,
                      std::string_view name);
// The same for one of the others, whose setting of the broker cannot change while that runs.
std::string group_text_setting(const Image& image, const config::Values& values, std::string_view group,
                               std::string_view name);

}  // namespace tributary::control
