// Writes docker/marathon/NAME.json, the app of a cluster's first three brokers, and
// docker/marathon/groups/NAME.json, a group with all its brokers. docs/deploy/marathon.md explains them.
#pragma once
#include "tributary/platform/render.h"

namespace tributary::platform {

std::vector<File> marathon_files(const Description& description);

}  // namespace tributary::platform
