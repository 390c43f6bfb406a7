// Apache Kafka's controllers do not know that only Tributary's brokers can read the archive. So a broker
// checks a request before it forwards it to them.
#pragma once
#include "tributary/control/image.h"
#include "tributary/wire/arena.h"
#include "tributary/wire/messages/alter_configs.h"
#include "tributary/wire/messages/alter_partition_reassignments.h"
#include "tributary/wire/messages/create_partitions.h"
#include "tributary/wire/messages/create_topics.h"
#include "tributary/wire/messages/incremental_alter_configs.h"

namespace tributary::control {

// Each removes the topics from the request that could get remote.storage.enable and a replica on another kind
// of broker, and returns the response for them.
wire::CreateTopicsResponse refuse_tiered(const Image& image, wire::CreateTopicsRequest& request,
                                         wire::Arena& arena);
wire::CreatePartitionsResponse refuse_tiered(const Image& image, wire::CreatePartitionsRequest& request,
                                             wire::Arena& arena);
wire::AlterPartitionReassignmentsResponse refuse_tiered(const Image& image,
                                                        wire::AlterPartitionReassignmentsRequest& request,
                                                        wire::Arena& arena);
wire::AlterConfigsResponse refuse_tiered(const Image& image, wire::AlterConfigsRequest& request,
                                         wire::Arena& arena);
wire::IncrementalAlterConfigsResponse refuse_tiered(const Image& image,
                                                    wire::IncrementalAlterConfigsRequest& request,
                                                    wire::Arena& arena);

}  // namespace tributary::control
