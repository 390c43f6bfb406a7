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

// A move that the controller has planned itself.
struct OwnMove {
  TopicPtr topic;
  size_t partition = 0;
  std::vector<int32_t> target;
};
// Leaves out those that cannot begin.
RecordList begin_moves(const OperationContext& context, std::span<const OwnMove> moves);

}  // namespace tributary::control
