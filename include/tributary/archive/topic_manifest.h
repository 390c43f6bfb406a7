// A topic's manifest has its number of partitions and its settings. Brokers store a new manifest beside the
// records after each change, under a name that is never used again:
//
//   CLUSTER/TOPIC/TOPIC-ID/topic-TIME-UNIQUE.json
#pragma once
#include <map>
#include <string>
#include <vector>

#include "tributary/archive/object_store.h"
#include "tributary/base/ids.h"
#include "tributary/base/uuid.h"

namespace tributary::archive {

struct TopicManifest {
  int32_t partitions = 0;
  std::map<std::string, std::string, std::less<>> configs;
  std::string restored_from = {};  // CLUSTER/TOPIC/TOPIC-ID; empty unless the topic was restored
  bool is_restoring = false;       // the topic does not have all records of `restored_from` yet
  // What links need to go on with a restored topic, as JSON: its record if it is a copy of another topic
  // (link/mirror_topic.h), and its layout if it is gathered (link/gather_layout.h). Empty: it has none.
  std::string record = {}, layout = {};
  int32_t replicas = 0;  // 0: not known
  // False for a compacted topic that only older versions have archived. Its restore has all archived values.
  bool applies_tombstones = true;

  bool is_tiered() const;
  // Such a topic is uploaded even while its cluster is held, because the disks may be too small for it.
  bool is_tiered_restore() const { return is_tiered() && !restored_from.empty(); }
  // Returns the offset below which the partition has the same records as in `restored_from`.
  Offset restored_until(int32_t partition) const;
  bool operator==(const TopicManifest&) const = default;
};
std::string to_json(const TopicManifest& manifest);
Result<TopicManifest> parse_manifest(std::string_view text);
std::string manifest_key(const std::string& cluster_id, const std::string& topic, const Uuid& id,
                         TimestampMs now, uint64_t unique);

// Topics of the same name that followed one another have different ids.
struct ArchivedTopic {
  Uuid id;
  TimestampMs written = 0;    // when the newest manifest was stored; 0: there is none
  TimestampMs deleted = 0;    // when a broker marked the topic as deleted; 0: it has no such mark
  TopicManifest manifest;     // the newest readable one; without one, only the number of partition folders
  bool has_manifest = false;  // a readable one
  std::string damage = {};    // why the newest manifest cannot be read; empty if it can
};
Result<ArchivedTopic> read_topic(ObjectStore& store, const std::string& cluster_id, const std::string& topic,
                                 const Uuid& id);
Result<std::vector<ArchivedTopic>> find_topic(ObjectStore& store, const std::string& cluster_id,
                                              const std::string& topic);

// Marks the topic as deleted, with the empty object CLUSTER/TOPIC/TOPIC-ID/gone-TIME.
Status mark_deleted(ObjectStore& store, const std::string& cluster_id, const std::string& topic,
                    const Uuid& id, TimestampMs now);
bool is_deletion_mark(std::string_view name);

// Records that the objects of a tiered topic are also a backup, with the empty object
// CLUSTER/TOPIC/TOPIC-ID/backup. They then outlast the topic and its retention, even if the topic is no
// longer chosen for the archive.
Status mark_backup(ObjectStore& store, const std::string& cluster_id, const std::string& topic,
                   const Uuid& id);
Result<bool> was_backed_up(ObjectStore& store, const std::string& cluster_id, const std::string& topic,
                           const Uuid& id);

// Returns the names of what is below `path`: clusters in "", or topics in "CLUSTER/".
Result<std::vector<std::string>> list_names(ObjectStore& store, const std::string& path);

}  // namespace tributary::archive
