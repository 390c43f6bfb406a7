#include "groups/group_metrics.h"

#include "coordinators/runtime_metrics.h"
#include "groups/shard_groups.h"
#include "shard/shard.h"

namespace tributary::broker {
namespace {

using group::CoordinatorProbe;

template <typename Read>
double sum(const GroupService& service, Read read) {
  double total = 0;
  for (const auto& shard : service.node.shards) total += static_cast<double>(read(shard->groups()));
  return total;
}

void show_by_state(MetricSink& sink, const GroupService& service) {
  constexpr std::string_view kPrefix = "kafka_coordinator_group_groupmetadatamanager_numgroups";
  struct State {
    std::string_view suffix;
    Gauge CoordinatorProbe::* groups;
  };
  constexpr State kStates[] = {{"preparingrebalance", &CoordinatorProbe::preparing_rebalance},
                               {"completingrebalance", &CoordinatorProbe::completing_rebalance},
                               {"stable", &CoordinatorProbe::stable},
                               {"empty", &CoordinatorProbe::empty},
                               {"dead", &CoordinatorProbe::dead}};
  sink.gauge(kPrefix, "Groups in memory. Groups without members may be only in the group view.", {},
             sum(service, [](ShardGroups& groups) { return groups.coordinators().cached_groups.value(); }));
  for (const State& state : kStates) {
    sink.gauge(
        std::string(kPrefix).append(state.suffix), "Classic groups in memory that are in this state.", {},
        sum(service, [&](ShardGroups& groups) { return (groups.coordinators().*state.groups).value(); }));
  }
}

// Kafka's labels for the states that a kind of group has, in the order of ModernState.
using StateLabels = std::array<std::string_view, group::kModernStateNames.size()>;
constexpr StateLabels kConsumerStates{"empty", "assigning", "reconciling", "stable"};
constexpr StateLabels kShareStates{"Empty", "", "", "Stable"};
constexpr StateLabels kStreamsStates{"empty", "assigning", "reconciling", "stable", "not_ready"};

void show_modern(MetricSink& sink, const GroupService& service, group::GroupType type,
                 const StateLabels& labels) {
  const std::string prefix = fmt::format("kafka_server_group_coordinator_metrics_{}_group", type_name(type));
  for (size_t i = 0; i < labels.size(); ++i) {
    if (labels[i].empty()) continue;
    sink.gauge(
        prefix + "_count", "Groups of this protocol in memory, by state.", {{"state", labels[i]}},
        sum(service, [&](ShardGroups& groups) { return groups.coordinators().of(type).groups[i].value(); }));
  }
  sink.counter(
      prefix + "_rebalance_count", "Group epoch increases in groups of this protocol.", {},
      sum(service, [&](ShardGroups& groups) { return groups.coordinators().of(type).rebalances.value(); }));
}

void show_coordinators(MetricSink& sink, const GroupService& service) {
  const auto count = [&](std::string_view name, std::string_view help, Counter CoordinatorProbe::* counter) {
    sink.counter(name, help, {},
                 sum(service, [&](ShardGroups& groups) { return (groups.coordinators().*counter).value(); }));
  };
  count("kafka_server_group_coordinator_metrics_group_completed_rebalance_count", "Rebalances completed.",
        &CoordinatorProbe::completed_rebalances);
  count("kafka_server_group_coordinator_metrics_offset_commit_count", "Offsets committed.",
        &CoordinatorProbe::offset_commits);
  count("kafka_server_group_coordinator_metrics_offset_expiration_count", "Offsets that expired.",
        &CoordinatorProbe::offset_expirations);
  count("kafka_server_group_coordinator_metrics_offset_deletion_count", "Offsets deleted on request.",
        &CoordinatorProbe::offset_deletions);
  count("tributary_group_expired_members_total", "Members removed because their session timed out.",
        &CoordinatorProbe::expired_members);
  count("tributary_group_evictions_total",
        "Idle groups dropped from memory to stay within its limit; the group view keeps them.",
        &CoordinatorProbe::evicted_groups);
  sink.gauge("tributary_group_cached_offsets", "Committed offsets in memory.", {},
             sum(service, [](ShardGroups& groups) { return groups.coordinators().cached_offsets.value(); }));
}

}  // namespace

void show_groups(MetricSink& sink, const GroupService& service) {
  show_by_state(sink, service);
  show_modern(sink, service, group::GroupType::kConsumer, kConsumerStates);
  show_modern(sink, service, group::GroupType::kShare, kShareStates);
  show_modern(sink, service, group::GroupType::kStreams, kStreamsStates);
  show_coordinators(sink, service);
  show_runtime(sink, service.node, service.view);
}

}  // namespace tributary::broker
