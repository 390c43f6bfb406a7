// Reads the sections topics, users, acls and quotas of a YAML file.
#pragma once
#include "collect.h"
#include "tributary/config/declarations.h"
#include "tributary/config/yaml_tree.h"

namespace tributary::config {

inline constexpr std::array<std::string_view, 4> kDeclarationSections{"topics", "users", "acls", "quotas"};

// Adds to collector.declarations(). A later file overrides single fields of a topic, whole users, and quotas.
void read_declarations(std::string_view section, const YamlNode& node, const std::string& path,
                       const Surroundings& surroundings, Collector& collector);

// Checks what only a broker needs: the passwords, and an authorizer for the rules.
void check_declarations(Collector& collector);

}  // namespace tributary::config
