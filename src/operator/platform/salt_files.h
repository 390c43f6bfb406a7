// Writes docker/salt/pillar, the data for the formula in docker/salt/formula. docs/deploy/salt.md explains
// it.
#pragma once
#include "tributary/platform/render.h"

namespace tributary::platform {

std::vector<File> salt_files(const Description& description);

}  // namespace tributary::platform
