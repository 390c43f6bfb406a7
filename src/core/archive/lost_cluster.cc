#include "tributary/archive/lost_cluster.h"

#include "tributary/archive/topic_manifest.h"

namespace tributary::archive {

Result<std::string> find_lost_topic(ObjectStore& store, const std::string& cluster_id,
                                    const std::function<bool(const Uuid&)>& has_topic) {
  std::string lost;
  TRIBUTARY_ASSIGN(const auto names, list_names(store, cluster_id + "/"));
  for (const std::string& name : names) {
    TRIBUTARY_ASSIGN(const auto topics, find_topic(store, cluster_id, name));
    for (const ArchivedTopic& topic : topics) {
      if (topic.written == 0) continue;
      if (!has_topic(topic.id)) {
        if (topic.deleted == 0) lost = name;
      } else if (!topic.manifest.is_tiered_restore()) {
        return "";
      }
    }
  }
  return lost;
}

}  // namespace tributary::archive
