// The handlers for consumer groups (KIP-848), streams groups (KIP-1071) and share groups (KIP-932).
#pragma once
#include "shard/request.h"
#include "tributary/group/coordinator.h"
#include "tributary/wire/messages/streams_group_topology_description_update.h"

namespace tributary::broker {

void consumer_group_heartbeat(RequestPtr request, wire::ConsumerGroupHeartbeatRequest& message);
void streams_group_heartbeat(RequestPtr request, wire::StreamsGroupHeartbeatRequest& message);
void streams_topology_update(RequestPtr request,
                             const wire::StreamsGroupTopologyDescriptionUpdateRequest& message);
void consumer_group_describe(RequestPtr request, const wire::ConsumerGroupDescribeRequest& message);
void streams_group_describe(RequestPtr request, const wire::StreamsGroupDescribeRequest& message);

void share_group_heartbeat(RequestPtr request, wire::ShareGroupHeartbeatRequest& message);
void share_group_describe(RequestPtr request, const wire::ShareGroupDescribeRequest& message);
void describe_share_group_offsets(RequestPtr request, const wire::DescribeShareGroupOffsetsRequest& message);
void alter_share_group_offsets(RequestPtr request, wire::AlterShareGroupOffsetsRequest& message);
void delete_share_group_offsets(RequestPtr request, wire::DeleteShareGroupOffsetsRequest& message);

// Returns an empty text if the protocol is on.
std::string why_protocol_is_off(Shard& shard, group::GroupType type);

// Creates the missing internal topics with the client's rights, and then sends the response, whose status
// says what went wrong. Call it on the coordinator's shard.
void create_streams_topics(const RequestPtr& request, const group::StreamsHeartbeat& heartbeat);

}  // namespace tributary::broker
