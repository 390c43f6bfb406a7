// The values of each cluster for the chart in docker/helm/tributary.
#pragma once
#include <vector>

#include "tributary/platform/render.h"

namespace tributary::platform {

std::vector<File> helm_files(const Description& description);

}  // namespace tributary::platform
