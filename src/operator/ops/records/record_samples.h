// Looks at a few records of a topic, to find the rule by which records that are sent again get their
// partitions (link/placement.h).
#pragma once
#include "tributary/link/definition.h"
#include "tributary/ops/batches.h"

namespace tributary::ops {

// Returns whether there are dead letters among the first and the last records of these ranges. Null: none of
// them can be read now.
std::optional<bool> has_dead_letters(Cluster& cluster, const std::vector<BatchRange>& ranges);
// The same for records without a timestamp.
bool has_untimed_records(Cluster& cluster, const std::vector<BatchRange>& ranges);

struct KeyHash {
  link::PartitionBy hash = link::PartitionBy::kMurmur2;
  std::string seen_in = {};     // a topic whose newest keys are where this hash puts them
  std::string unknown_in = {};  // a topic whose newest keys fit no hash that is known here
};
// Looks at the newest records of the topic. If they show nothing, the hash is that of Kafka's Java clients.
KeyHash find_key_hash(Cluster& cluster, const TopicInfo& topic);
// Returns, for example, "the partition of its key (by crc32, as in librdkafka)".
std::string describe_key_rule(const KeyHash& hash);
// Returns a warning if the newest records of the two topics show that their keys were hashed differently.
std::optional<std::string> compare_key_hashes(Cluster& cluster, const TopicInfo& source,
                                              const TopicInfo& target);

}  // namespace tributary::ops
