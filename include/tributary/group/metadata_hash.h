// The hashes by which groups notice that their topics have changed (KIP-1101). They equal Kafka's, so a group
// does not rebalance when its coordinator moves between the two kinds of brokers. Pure functions.
#pragma once
#include <span>
#include <string_view>
#include <vector>

#include "tributary/base/uuid.h"

namespace tributary::group {

// `racks` has the racks of the replicas of each partition.
int64_t hash_topic(const Uuid& id, std::string_view name, std::vector<std::vector<std::string_view>> racks);
// Takes the hashes of the topics that exist, in order of their names.
int64_t hash_topics(std::span<const int64_t> hashes);

}  // namespace tributary::group
