// Deletes stored records that are older than the archive is to keep them. One pass lists everything that a
// cluster has stored. Like retention of a log, it deletes a partition's oldest objects only, up to the first
// one that stays. It marks their offsets as absent first, so no gap arises.
#pragma once
#include <functional>
#include <string>

#include "tributary/archive/segment_object.h"
#include "tributary/base/ids.h"
#include "tributary/base/uuid.h"

namespace tributary::archive {

struct ExpiryRule {
  TimestampMs before = 0;   // objects whose records are all older may go; 0: none
  bool is_hourly = false;   // but not before hourly files have their records
  bool is_deleted = false;  // the topic is deleted: its marks and manifests go with its last records
  // The objects are no backup. They also go once DeleteRecords has hidden them, or later ones have
  // `most_bytes`.
  bool is_only_tiered = false;
  int64_t most_bytes = -1;  // of a partition; -1: no limit
  // How far the topic's table has each partition. Later records stay. Null: no table waits for records.
  std::optional<std::vector<LogEnd>> table_ends = {};
};
using ExpiryRules = std::function<Result<ExpiryRule>(const std::string& topic, const Uuid& id)>;

struct Expired {
  uint64_t objects = 0;
  uint64_t bytes = 0;
  std::optional<Error> fault;  // the first one
};
// Calls `rule_for` once for each topic, after it has seen that there is something of it. If the store refuses
// to delete an object, the other topics still have their turn. Other errors end the pass.
Expired expire(ObjectStore& store, const std::string& cluster_id, const ExpiryRules& rule_for);
// The same for one topic.
Expired expire_topic(ObjectStore& store, const std::string& cluster_id, const std::string& topic,
                     const Uuid& id, const ExpiryRule& rule);

// Deletes everything below CLUSTER/TOPIC/TOPIC-ID/, as long as `is_still_wanted` returns true. The newest
// records of a partition go first, and the manifests go last. So an interrupted call leaves a valid archive.
Status remove_topic(ObjectStore& store, const std::string& topic_path,
                    const std::function<bool()>& is_still_wanted);

}  // namespace tributary::archive
