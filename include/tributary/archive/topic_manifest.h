// What the records of a topic do not tell: how many partitions it has, and its settings. It is stored beside
// them whenever it has changed, under a name that is never used again:
//
//   CLUSTER/TOPIC/TOPIC-ID/topic-TIME-UNIQUE.json
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tributary/archive/object_store.h"
#include "tributary/base/ids.h"
#include "tributary/base/uuid.h"

namespace tributary::archive {

struct TopicManifest {
  int32_t partitions = 0;
  std::map<std::string, std::string, std::less<>> configs;
  std::string restored_from = {};  // CLUSTER/TOPIC/TOPIC-ID; empty: it was not restored
  bool operator==(const TopicManifest&) const = default;
};
std::string to_json(const TopicManifest& manifest);
std::string manifest_key(const std::string& cluster_id, const std::string& topic, const Uuid& id,
                         TimestampMs now, uint64_t unique);

// Topics of the same name that followed one another have different ids.
struct ArchivedTopic {
  Uuid id;
  TimestampMs written = 0;    // when its newest manifest was stored; 0: it has none
  TimestampMs deleted = 0;    // since when it is known that the topic is no more; 0: that is not known
  TopicManifest manifest;     // the newest one that can be read; without one, as far as the partitions tell
  bool has_manifest = false;  // one could be read
  std::string damage = {};    // why the newest one cannot be read; empty: it can
};
Result<ArchivedTopic> read_topic(ObjectStore& store, const std::string& cluster_id, const std::string& topic,
                                 const Uuid& id);
Result<std::vector<ArchivedTopic>> find_topic(ObjectStore& store, const std::string& cluster_id,
                                              const std::string& topic);

// Notes that the topic is no more: CLUSTER/TOPIC/TOPIC-ID/gone-TIME is an empty object.
Status mark_deleted(ObjectStore& store, const std::string& cluster_id, const std::string& topic,
                    const Uuid& id, TimestampMs now);
bool is_deletion_mark(std::string_view name);

// Returns the names of what is below `path`: clusters in "", or topics in "CLUSTER/".
Result<std::vector<std::string>> list_names(ObjectStore& store, const std::string& path);

}  // namespace tributary::archive
