// The configuration files of a cluster's brokers.
#pragma once
#include "tributary/platform/render.h"

namespace tributary::platform {

struct TracedFile : File {
  std::vector<config::Position> origins = {};  // for each line, the place in the description that it is from
};

std::vector<TracedFile> traced_cluster_files(const Description& description, const Cluster& cluster);

}  // namespace tributary::platform
