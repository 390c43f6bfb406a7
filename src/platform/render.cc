#include "tributary/platform/render.h"

#include "prometheus_file.h"

namespace tributary::platform {

std::vector<File> render(const Description& description) {
  std::vector<File> all;
  const auto add = [&](std::vector<File> files) { std::ranges::move(files, std::back_inserter(all)); };
  for (const Cluster& cluster : description.clusters) add(cluster_files(description, cluster));
  add({prometheus_file(description)});
  return all;
}

}  // namespace tributary::platform
