// Keeps leaders off full disks. Brokers name their full log directories in their heartbeats.
#pragma once
#include "plans/operation.h"
#include "tributary/wire/messages/broker_heartbeat.h"

namespace tributary::control {

std::vector<Uuid> full_directories_in(const wire::BrokerHeartbeatRequest& request);

// Returns `winner` unless its disk is full. Then a replica with room wins, if one `may_lead`. The present
// leader comes before its equals.
NodeId prefer_room(const OperationContext& context, const PartitionImage& partition, NodeId winner,
                   const std::function<bool(NodeId)>& may_lead);

// Elects other leaders for the partitions that `broker` leads on a full disk, where an in-sync replica has
// room. The others keep their leader, so that clients can read and delete.
RecordList leave_full_disks(const OperationContext& context, NodeId broker);

}  // namespace tributary::control
