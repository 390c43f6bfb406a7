#include "archive/archive_contents.h"

#include <fmt/format.h>

#include "tributary/archive/cluster_manifest.h"
#include "tributary/archive/segment_object.h"
#include "tributary/archive/topic_manifest.h"
#include "tributary/base/parse_number.h"
#include "tributary/control/describe_settings.h"

namespace tributary::broker {

namespace {

using nlohmann::json;

// Returns the time of the newest record in one of the partitions that have any, or 0. To ask for all of them
// would take long.
Result<TimestampMs> stored_until(archive::ObjectStore& store, archive::PartitionAddress address) {
  TRIBUTARY_ASSIGN(const auto folders,
                   archive::list_names(store, fmt::format("{}/{}/{}/", address.cluster_id, address.topic,
                                                          address.topic_id.to_string())));
  for (const std::string& folder : folders) {
    const auto partition = parse_number<int32_t>(folder);
    if (!partition) continue;
    address.partition = *partition;
    TRIBUTARY_ASSIGN(const auto last, archive::last_segment(store, address));
    if (last) return last->latest;
  }
  return 0;
}

json without_keys(const std::string& settings) {
  json items = read_json(settings);
  for (json& item : items) {
    if (item.is_object()) item.erase(control::kUserKeys);
  }
  return items;
}

}  // namespace

Result<json> contents_of(archive::ObjectStore& store, const std::string& path) {
  const size_t slash = path.find('/');
  if (slash == std::string::npos || slash + 1 == path.size()) {
    TRIBUTARY_ASSIGN(auto names, archive::list_names(store, path));
    if (path.empty()) std::erase(names, "hourly");
    return json(names);
  }
  const std::string cluster = path.substr(0, slash), name = path.substr(slash + 1);
  if (name == "@settings") return archive::read_cluster(store, cluster).map(without_keys);
  TRIBUTARY_ASSIGN(const auto topics, archive::find_topic(store, cluster, name));
  json found = json::array();
  for (const archive::ArchivedTopic& topic : topics) {
    TRIBUTARY_ASSIGN(const TimestampMs until, stored_until(store, {cluster, name, topic.id, 0}));
    found.push_back({{"topic_id", topic.id.to_string()},
                     {"written_ms", topic.written},
                     {"deleted_ms", topic.deleted},
                     {"stored_until_ms", until},
                     {"has_manifest", topic.has_manifest},
                     {"damage", topic.damage},
                     {"partitions", topic.manifest.partitions},
                     {"configs", topic.manifest.configs}});
  }
  return found;
}

}  // namespace tributary::broker
