// Turns a description into files. The same description always gives the same bytes.
#pragma once
#include <string>
#include <vector>

#include "tributary/platform/description.h"

namespace tributary::platform {

struct File {
  std::string path;  // below the output folder
  std::string text;
};

inline std::string file_name(const std::string& path) { return path.substr(path.rfind('/') + 1); }

// What a broker of `cluster` gets with --config, in this order: config/regions/NAME.yaml and, if the cluster
// is closed, config/closed/NAME-closed.yaml.
std::vector<File> cluster_files(const Description& description, const Cluster& cluster);

// The files of all clusters, and those for the orchestrators.
std::vector<File> render(const Description& description);

}  // namespace tributary::platform
