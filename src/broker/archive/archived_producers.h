// Gives a new replica of a topic with remote.storage.enable the producers that have written only to the part
// of the log that it does not copy. Without them it would store a repeated batch twice when it leads.
#pragma once
#include "replication/shard_replicas.h"

namespace tributary::broker {

// See ShardReplicas::FindProducers. If the store fails or is slow, the replica goes on without them: it is
// more important that the partition has all its copies.
void find_archived_producers(Shard& shard, const replica::Partition& partition, Offset start,
                             const ShardReplicas::FoundProducers& done);

}  // namespace tributary::broker
