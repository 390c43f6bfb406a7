#include "plans/elect_leaders.h"

#include <fmt/format.h>

#include "plans/partition_changes.h"
#include "tributary/wire/own_tags.h"

namespace tributary::control {
namespace {

using wire::ElectLeadersRequest;
using wire::ElectLeadersResponse;
using LeaderChange = wire::metadata::PartitionChangeRecord;
using wire::ErrorCode;

constexpr auto kPreferred = static_cast<int8_t>(Election::kPreferred);
constexpr auto kUnclean = static_cast<int8_t>(Election::kUnclean);

using PartitionResult = ElectLeadersResponse::PartitionResult;

PartitionResult result_of(const OperationContext& context, int32_t partition, Checked<void> done) {
  PartitionResult result;
  result.partition_id = partition;
  set_success(result);
  if (!done) set_fault(result, std::move(done).error(), context.arena);
  return result;
}

class LeaderElector {
 public:
  LeaderElector(const OperationContext& context, int8_t type, MissingLeaders& missing)
      : context_(context), type_(type), changes_(context), missing_(missing) {}

  PartitionResult elect(std::string_view name, const TopicPtr& topic, int32_t index) {
    Checked<void> done = check(name, topic, index);
    const auto at = static_cast<size_t>(index);
    if (done && type_ == kPreferred) done = elect_preferred(*topic, at);
    if (done && type_ == kUnclean) done = elect_unclean(*topic, at);
    PartitionResult result = result_of(context_, index, done);
    if (done && type_ == kPreviewElection) {
      const std::string preview(as_text(encode_tag(missing_.preview(*topic, at))));
      result.unknown_tags.add(wire::kElectionPreviewTag, as_bytes(context_.arena.keep(preview)));
    }
    return result;
  }

  RecordList take_records() {
    return type_ == kPreferred ? changes_.take_records() : missing_.take_records();
  }

 private:
  Checked<void> check(std::string_view name, const TopicPtr& topic, int32_t index) const {
    if (!topic) {
      return refuse(ErrorCode::kUnknownTopicOrPartition, fmt::format("No such topic as {}", name));
    }
    if (index < 0 || static_cast<size_t>(index) >= topic->partitions.size()) {
      return refuse(ErrorCode::kUnknownTopicOrPartition,
                    fmt::format("No such partition as {}-{}", name, index));
    }
    const PartitionImage& partition = topic->partitions[static_cast<size_t>(index)];
    const bool settled =
        type_ == kPreferred ? partition.leader == partition.replicas.front() : partition.leader != kNoNode;
    if (settled)
      return refuse(ErrorCode::kElectionNotNeeded, "Leader election not needed for topic partition.");
    return {};
  }

  Checked<void> elect_preferred(const TopicImage& topic, size_t index) {
    if (changes_.apply(topic, index, topic.partitions[index], Election::kPreferred)) return {};
    return refuse(ErrorCode::kPreferredLeaderNotAvailable, "The preferred leader was not available.");
  }

  Checked<void> elect_unclean(const TopicImage& topic, size_t index) {
    if (missing_.elect(topic, index, true).winner != kNoNode) return {};
    return refuse(ErrorCode::kEligibleLeadersNotAvailable,
                  "Eligible topic partition leaders are not available.");
  }

  const OperationContext& context_;
  const int8_t type_;
  PartitionChanges changes_;
  MissingLeaders& missing_;
};

// Holds elections for all partitions. The response leaves out those that need no election.
void elect_all(const OperationContext& context, LeaderElector& elector, ElectLeadersResponse& response) {
  context.image.for_each_topic([&](const TopicPtr& topic) {
    ElectLeadersResponse::ReplicaElectionResult results;
    results.topic = context.arena.keep(topic->name);
    for (size_t i = 0; i < topic->partitions.size(); ++i) {
      PartitionResult result = elector.elect(topic->name, topic, static_cast<int32_t>(i));
      if (result.error_code != ErrorCode::kElectionNotNeeded)
        results.partition_result.push_back(std::move(result));
    }
    response.replica_election_results.push_back(std::move(results));
  });
}

void elect_named(const OperationContext& context, LeaderElector& elector, const ElectLeadersRequest& request,
                 ElectLeadersResponse& response) {
  for (const auto& asked : *request.topic_partitions) {
    const TopicPtr topic = context.image.find_topic(asked.topic);
    ElectLeadersResponse::ReplicaElectionResult results;
    results.topic = asked.topic;
    for (const int32_t partition : asked.partitions)
      results.partition_result.push_back(elector.elect(asked.topic, topic, partition));
    response.replica_election_results.push_back(std::move(results));
  }
}

// Sets the error on each partition as well, because not every client reads the error of the whole response.
ElectLeadersResponse refuse_type(const OperationContext& context, const ElectLeadersRequest& request) {
  ElectLeadersResponse response;
  response.error_code = ErrorCode::kInvalidRequest;
  if (!request.topic_partitions) return response;
  for (const auto& asked : *request.topic_partitions) {
    auto& results = response.replica_election_results.emplace_back();
    results.topic = asked.topic;
    for (const int32_t partition : asked.partitions) {
      results.partition_result.push_back(
          result_of(context, partition,
                    refuse(ErrorCode::kInvalidRequest,
                           fmt::format("Unknown election type {}", request.election_type))));
    }
  }
  return response;
}

// Makes `leader` the leader, with a new leader epoch. If it was not in the ISR, it becomes the only member.
LeaderChange leader_change(const Uuid& topic, size_t index, const PartitionImage& partition, NodeId leader) {
  LeaderChange change;
  change.topic_id = topic;
  change.partition_id = static_cast<int32_t>(index);
  change.leader = raw(leader);
  if (contains(partition.isr, leader)) return change;
  change.isr = std::vector<int32_t>{raw(leader)};
  if (!partition.eligible_leader_replicas.empty()) change.eligible_leader_replicas.emplace();
  if (!partition.last_known_elr.empty()) change.last_known_elr.emplace();
  return change;
}

bool can_lead_again(const PartitionImage& partition, NodeId node) {
  if (partition.leader == node) return true;
  if (partition.leader != kNoNode) return false;
  if (!partition.isr.empty()) return contains(partition.isr, node);
  return contains(partition.eligible_leader_replicas, node) ||
         partition.last_known_elr == std::vector<NodeId>{node};
}

}  // namespace

Planned<ElectLeadersResponse> plan_elect_leaders(const OperationContext& context,
                                                 const ElectLeadersRequest& request,
                                                 MissingLeaders& missing) {
  Planned<ElectLeadersResponse> planned;
  const int8_t type = request.election_type;
  if (type != kPreferred && type != kUnclean && type != kPreviewElection) {
    planned.response = refuse_type(context, request);
    return planned;
  }
  LeaderElector elector(context, type, missing);
  if (request.topic_partitions) {
    elect_named(context, elector, request, planned.response);
  } else {
    elect_all(context, elector, planned.response);
  }
  planned.records = elector.take_records();
  return planned;
}

RecordList elect_preferred_leaders(const OperationContext& context, size_t most) {
  PartitionChanges changes(context);
  size_t elected = 0;
  for_each_partition(context.image, [&](const TopicImage& topic, size_t i, const PartitionImage& partition) {
    if (elected >= most || partition.leader == kNoNode || partition.leader == partition.replicas.front())
      return;
    if (changes.apply(topic, i, partition, Election::kPreferred)) ++elected;
  });
  return changes.take_records();
}

RecordList leadership_of_returning(const Image& image, NodeId node) {
  const int16_t version = record_versions(metadata_version(image)).partition;
  RecordList records;
  image.for_each_topic([&](const TopicPtr& topic) {
    for (size_t i = 0; i < topic->partitions.size(); ++i) {
      const PartitionImage& partition = topic->partitions[i];
      if (can_lead_again(partition, node)) {
        records.add(leader_change(topic->id, i, partition, node), version);
      }
    }
  });
  return records;
}

}  // namespace tributary::control
