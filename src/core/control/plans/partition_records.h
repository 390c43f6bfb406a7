// Records of partitions, and the first state of new ones.
#pragma once
#include "image/record_versions.h"
#include "plans/operation.h"
#include "tributary/wire/records/metadata.h"

namespace tributary::control {

wire::metadata::PartitionRecord partition_record(const Uuid& topic, int32_t partition,
                                                 const PartitionImage& state, const RecordVersions& versions);

// Returns where a new replica will be. If the broker has several directories, it chooses one and reports it.
Uuid directory_on(const OperationContext& context, NodeId node);

// All replicas on active brokers are in sync from the start, and the first of them leads. The caller has
// checked that there is at least one.
PartitionImage new_partition(const OperationContext& context, std::string_view topic,
                             std::vector<NodeId> replicas);
// The same for replicas that the controller has chosen.
PartitionImage placed_partition(const OperationContext& context, std::string_view topic,
                                std::vector<NodeId> replicas);
std::vector<NodeId> active_of(const Image& image, std::span<const NodeId> replicas);

// Checks a replica assignment from a client. It must have `replication_factor` replicas, if that is given.
Checked<std::vector<NodeId>> check_assignment(const Image& image, std::span<const int32_t> brokers,
                                              std::optional<size_t> replication_factor);

}  // namespace tributary::control
