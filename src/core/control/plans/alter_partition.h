// What leaders and brokers report about their replicas: AlterPartition (KIP-497, KIP-704, KIP-841, KIP-903)
// and AssignReplicasToDirs (KIP-858).
#pragma once
#include "plans/operation.h"
#include "tributary/wire/messages/alter_partition.h"
#include "tributary/wire/messages/assign_replicas_to_dirs.h"

namespace tributary::control {

// Returns whether a heartbeat of the broker has just arrived.
using IsRunning = std::function<bool(NodeId)>;

Planned<wire::AlterPartitionResponse> plan_alter_partition(const OperationContext& context,
                                                           const wire::AlterPartitionRequest& request,
                                                           const IsRunning& is_running);
Planned<wire::AssignReplicasToDirsResponse> plan_assign_directories(
    const OperationContext& context, const wire::AssignReplicasToDirsRequest& request);

}  // namespace tributary::control
