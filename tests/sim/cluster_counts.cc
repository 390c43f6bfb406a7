#include "cluster_counts.h"

namespace tributary::sim {
namespace {

constexpr std::array kClusterNames = std::to_array<std::string_view>({
    "batches acknowledged with acks=all",
    "logs of partitions truncated",
    "replicas moved away",
    "leaders elected from the ISR",
    "eligible leaders elected",
    "leaders elected by their logs",
    "leaders elected by their logs while a machine has lost records",
    "leaders elected after more losses than the manual allows, or uncleanly",
    "controllers elected",
    "voters added",
    "voters removed",
    "snapshots fetched",
    "machines shut down",
    "power cuts",
    "machines that lose their disks",
    "clock jumps",
    "all machines killed at once",
    "disks rolled back",
    "disks rolled back with their metadata log",
    "files of logs deleted",
});
static_assert(kClusterNames.size() == static_cast<size_t>(ClusterSeen::kCount));

}  // namespace

std::span<const std::string_view> branch_names(ClusterSeen) { return kClusterNames; }
uint64_t seeds_for(ClusterSeen) { return 60; }

}  // namespace tributary::sim
