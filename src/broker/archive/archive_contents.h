// Describes what the store has, for `tributary archive list` and `tributary restore`.
#pragma once
#include <string>

#include "tributary/archive/object_store.h"
#include "tributary/base/json.h"

namespace tributary::broker {

// Waits for the store, and returns an array. What it has depends on `path`:
//
//   (empty)             the ids of the clusters
//   CLUSTER/            the names of its topics
//   CLUSTER/@settings   the items that archive/cluster_manifest.h describes
//   CLUSTER/TOPIC       the topics that had this name, the oldest first
//   CLUSTER/TOPIC/TOPIC-ID/FIRST/PARTITIONS/FROM/UNTIL
//                       what a restore of this span of time would find in partition FIRST and some of the
//                       next ones: for each partition its gaps and damage, and then its offsets
Result<nlohmann::json> contents_of(archive::ObjectStore& store, const std::string& path);

}  // namespace tributary::broker
