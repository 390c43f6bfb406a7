// The configuration files of a cluster's brokers.
#pragma once
#include "tributary/config/declarations.h"
#include "tributary/link/definition.h"
#include "tributary/platform/render.h"

namespace tributary::platform {

struct TracedFile : File {
  std::vector<config::Position> origins = {};  // for each line, the place in the description that it is from
};

std::vector<TracedFile> traced_cluster_files(const Description& description, const Cluster& cluster);

// Loads them as a broker would. Its machine is not at hand, so secrets and other files get a placeholder.
config::LoadResult load_files(const Cluster& cluster, const std::vector<TracedFile>& files,
                              config::Declarations& declarations);
Result<link::LinkDefinition> link_in(const config::Values& values, const std::string& name);

}  // namespace tributary::platform
