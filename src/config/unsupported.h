// Settings that this broker does not support. The start fails if ignoring one could lose data or split a
// cluster. Otherwise a warning says that the setting has no effect.
#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "tributary/config/setting.h"

namespace tributary::config {

// Returns true if the setting has an effect with the prefix listener.name.<l>.
bool is_for_each_listener(const Setting& setting);

// Returns why the start must fail with this value, or null. The name need not be in the table.
std::optional<std::string> unsupported_refusal(std::string_view name, std::string_view value);

// Returns the warning for a value that has no effect, or null if it has one or is the default.
std::optional<std::string> no_effect_warning(std::string_view name, std::string_view value);

}  // namespace tributary::config
