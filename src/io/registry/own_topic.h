// Creates the topic _schemas, and appends to it. Calls block.
#pragma once
#include "tributary/registry/loader.h"

namespace tributary::registry {

// Asks the controller, which knows a new topic before the brokers do.
Result<bool> own_topic_exists(client::Cluster& cluster);
// Also succeeds if it exists.
Status create_own_topic(client::Cluster& cluster, int16_t replicas);

// Returns when all in-sync replicas have the records. The leader appends them only if the first gets the
// offset `at`, so of all writers that have read up to there, one succeeds.
//
// kBusy: they were not appended, but another attempt may succeed. kIo: they may have been. kExists: the topic
// is a mirror.
Status append_at(client::Cluster& cluster, const SchemaTopic& topic, Offset at,
                 const std::vector<schema::Record>& records);

}  // namespace tributary::registry
