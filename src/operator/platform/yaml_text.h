// Writes YAML.
#pragma once
#include <string>
#include <string_view>

#include "tributary/config/yaml_tree.h"

namespace tributary::platform {

// Returns a scalar that every YAML parser reads as the string `text`. It has quotes only if it needs them.
std::string yaml_string(std::string_view text);

// Returns `node` on one line.
std::string yaml_line(const config::YamlNode& node);

// Returns the lines of `key` and its value, indented by `indent` blanks. What is short stands on one line.
std::string yaml_entry(std::string_view key, const config::YamlNode& value, size_t indent);

}  // namespace tributary::platform
