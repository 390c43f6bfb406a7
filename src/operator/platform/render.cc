#include "tributary/platform/render.h"

#include "helm_files.h"
#include "marathon_files.h"
#include "prometheus_file.h"
#include "salt_files.h"

namespace tributary::platform {

std::vector<File> render(const Description& description) {
  std::vector<File> all;
  const auto add = [&](std::vector<File> files) { std::ranges::move(files, std::back_inserter(all)); };
  for (const Cluster& cluster : description.clusters) add(cluster_files(description, cluster));
  add(marathon_files(description));
  add(salt_files(description));
  add(helm_files(description));
  add({prometheus_file(description)});
  return all;
}

}  // namespace tributary::platform
