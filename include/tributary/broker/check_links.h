// Checks the links in the configuration files before anything starts.
#pragma once
#include <vector>

#include "tributary/config/declarations.h"

namespace tributary::broker {

// Returns what is wrong with them, each with the place of its definition.
std::vector<config::ConfigError> check_links(const config::Values& values,
                                             const config::Declarations& declarations = {});

}  // namespace tributary::broker
