// Converts part of a YAML document to JSON, for settings whose structure another module knows.
#pragma once
#include <string>
#include <vector>

#include "tributary/config/load.h"
#include "tributary/config/yaml_tree.h"

namespace tributary::config {

// Replaces variables first. Then true, false and whole numbers become JSON's, unless they are quoted. Appends
// errors to `errors`.
std::string to_json(const YamlNode& node, const Surroundings& surroundings, std::vector<YamlError>& errors);

}  // namespace tributary::config
