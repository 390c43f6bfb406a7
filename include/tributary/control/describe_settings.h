// What a cluster has besides its topics: the settings of all brokers, users, quotas and access rules.
#pragma once
#include <string>

#include "tributary/control/image.h"

namespace tributary::control {

// Returns a JSON array. Each item has a "type": config, user, quota or acl. Secrets and links are left out.
std::string describe_settings(const Image& image);

}  // namespace tributary::control
