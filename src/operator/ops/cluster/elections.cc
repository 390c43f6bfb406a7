#include "cluster/elections.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tributary/control/log_ends.h"
#include "tributary/wire/own_tags.h"

namespace tributary::ops {

Result<Answer<wire::ElectLeadersResponse>> elect_leaders(Cluster& cluster, int8_t type,
                                                         const std::vector<PartitionId>& partitions) {
  wire::ElectLeadersRequest request;
  request.election_type = type;
  request.timeout_ms = cluster.timeout_ms();
  auto& topics = request.topic_partitions.emplace();
  for (const auto& [topic, index] : partitions) {
    if (topics.empty() || topics.back().topic != topic) topics.emplace_back().topic = topic;
    topics.back().partitions.push_back(index);
  }
  return cluster.ask_controller<wire::ElectLeadersResponse>(
      request, [](const wire::ElectLeadersResponse& response) { return response.error_code; });
}

std::vector<PartitionId> leaderless_partitions(const Metadata& metadata) {
  std::vector<PartitionId> found;
  for (const TopicInfo& topic : metadata.topics) {
    for (const PartitionInfo& partition : topic.partitions)
      if (partition.leader < 0) found.emplace_back(topic.name, partition.index);
  }
  return found;
}

Result<ElectionPreviews> preview_elections(Cluster& cluster, const std::vector<PartitionId>& partitions) {
  ElectionPreviews previews;
  if (partitions.empty()) return previews;
  TRIBUTARY_ASSIGN(const auto answer, elect_leaders(cluster, control::kPreviewElection, partitions));
  if (answer->error_code == wire::ErrorCode::kInvalidRequest)
    return fail(Errc::kUnsupported, "the active controller does not compare the logs of replicas");
  if (answer->error_code != wire::ErrorCode::kNone)
    return fail(Errc::kBusy, fmt::format("the controller answered {}", wire::error_name(answer->error_code)));
  for (const auto& topic : answer->replica_election_results) {
    for (const auto& result : topic.partition_result) {
      const auto tag = wire::find_own_tag(result.unknown_tags, wire::kElectionPreviewTag);
      if (auto preview = control::decode_tag<wire::recovery::ElectionPreview>(tag))
        previews.emplace(PartitionId(topic.topic, result.partition_id), std::move(*preview));
    }
  }
  return previews;
}

std::vector<Problem> explain_missing_leaders(const ElectionPreviews& previews) {
  std::map<std::vector<int32_t>, std::vector<PartitionId>> by_brokers;
  for (const auto& [partition, preview] : previews) by_brokers[preview.waits_for].push_back(partition);
  std::vector<Problem> problems;
  for (const auto& [brokers, partitions] : by_brokers) {
    const std::string first = fmt::format("{}-{}", partitions.front().first, partitions.front().second);
    const std::string which = partitions.size() == 1
                                  ? first + " has"
                                  : fmt::format("{} and {} more have", first, partitions.size() - 1);
    const std::string cause =
        brokers.empty()
            ? "no leader, because the disk with the last records is full, has failed or was replaced. Free "
              "up space, or restore that disk"
            : fmt::format("no leader, because broker {} may have records that the others lack. Start it",
                          fmt::join(brokers, " or "));
    problems.push_back({kWholeCluster, "no_leader", Severity::kUnhealthy,
                        fmt::format("{} {}; if it is lost, check what the other replicas have with: "
                                    "tributary topic elect --all --unclean --dry-run",
                                    which, cause),
                        first});
  }
  return problems;
}

}  // namespace tributary::ops
