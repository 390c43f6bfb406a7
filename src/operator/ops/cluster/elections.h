// Asks the controller why partitions have no leader, and what an unclean election would do with them.
#pragma once
#include <map>
#include <vector>

#include "tributary/ops/health.h"
#include "tributary/ops/topics.h"
#include "tributary/wire/messages/elect_leaders.h"
#include "tributary/wire/records/recovery.h"

namespace tributary::ops {

using ElectionPreviews = std::map<PartitionId, wire::recovery::ElectionPreview>;

// Sends ElectLeaders of this type for the partitions, which are sorted by topic.
Result<Answer<wire::ElectLeadersResponse>> elect_leaders(Cluster& cluster, int8_t type,
                                                         const std::vector<PartitionId>& partitions);

std::vector<PartitionId> leaderless_partitions(const Metadata& metadata);
// Leaves out partitions that have got a leader meanwhile. Returns kUnsupported if the controller is one of
// Apache Kafka.
Result<ElectionPreviews> preview_elections(Cluster& cluster, const std::vector<PartitionId>& partitions);

// Returns a problem for each set of brokers that partitions wait for. Pure.
std::vector<Problem> explain_missing_leaders(const ElectionPreviews& previews);

}  // namespace tributary::ops
