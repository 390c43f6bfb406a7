// Prints settings.
#pragma once
#include <string>

#include "tributary/config/values.h"

namespace tributary::config {

// Returns a YAML file with all settings and their defaults; settings without effect are comments.
std::string print_defaults();

// Returns docs/reference/configuration.md.
std::string config_docs_markdown();

}  // namespace tributary::config
