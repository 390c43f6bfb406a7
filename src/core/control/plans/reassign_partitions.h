// AlterPartitionReassignments and ListPartitionReassignments (KIP-455, KIP-860). A reassignment is complete
// once all its new replicas are in the ISR; partition_changes.h notices that.
#pragma once
#include "plans/operation.h"
#include "tributary/wire/messages/alter_partition_reassignments.h"
#include "tributary/wire/messages/list_partition_reassignments.h"

namespace tributary::control {

Planned<wire::AlterPartitionReassignmentsResponse> plan_reassignments(
    const OperationContext& context, const wire::AlterPartitionReassignmentsRequest& request);
// Returns the running reassignments of the requested partitions, or all of them.
wire::ListPartitionReassignmentsResponse list_reassignments(
    const Image& image, const wire::ListPartitionReassignmentsRequest& request, wire::Arena& arena);

// Moves all replicas of one broker to another, except those that are already moving away.
RecordList move_replicas(const OperationContext& context, NodeId from, NodeId to);

// Moves replicas that had to share a rack to racks that were added later. At most `most` partitions move at a
// time.
struct SpreadStep {
  RecordList records;
  bool goes_on = false;  // moves are under way, and others may follow
};
SpreadStep spread_replicas(const OperationContext& context, size_t most);

}  // namespace tributary::control
