#include "partitions/directory_cordons.h"

#include <algorithm>

#include "cluster/node_directories.h"
#include "partitions/partition_service.h"
#include "tributary/control/current_settings.h"

namespace tributary::broker {

DirectoryCordons::DirectoryCordons(PartitionService& service, const NodeDirectories& directories)
    : service_(service), ids_(directories.ids), cordoned_(directories.logs.size()) {
  for (const auto& directory : directories.logs) paths_.push_back(directory->path());
}

void DirectoryCordons::reconfigure(const control::Image& image) {
  const std::string entries = control::broker_text(image, *node_.values, node_.node_id, "cordoned.log.dirs");
  if (entries_ == entries) return;
  entries_ = entries;
  const auto named = config::cordoned_log_dirs(*node_.values, entries);
  if (!named) return spdlog::error("ignoring the new value of cordoned.log.dirs: {}", named.error().message);
  std::vector<Uuid> ids;
  for (size_t i = 0; i < paths_.size(); ++i) {
    const bool now = std::ranges::find(*named, paths_[i]) != named->end();
    if (now) ids.push_back(ids_[i]);
    if (cordoned_[i].exchange(now) == now) continue;
    spdlog::info(
        "log directory {} {}", paths_[i],
        now ? "is cordoned: it gets no new replicas" : "is no longer cordoned: it can get new replicas");
  }
  service_.cluster.member->set_cordoned_directories(std::move(ids));
}

size_t DirectoryCordons::count() const {
  return static_cast<size_t>(std::ranges::count_if(cordoned_, [](const auto& one) { return one.load(); }));
}

}  // namespace tributary::broker
