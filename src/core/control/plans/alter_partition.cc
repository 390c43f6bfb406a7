#include "plans/alter_partition.h"

#include "image/replica_logs.h"
#include "plans/partition_changes.h"
#include "tributary/base/assert.h"
#include "tributary/control/supported_features.h"
#include "tributary/wire/own_tags.h"

namespace tributary::control {
namespace {

using wire::AlterPartitionRequest;
using wire::AlterPartitionResponse;
using wire::AssignReplicasToDirsRequest;
using wire::AssignReplicasToDirsResponse;
using wire::ErrorCode;
using BrokerState = AlterPartitionRequest::BrokerState;

bool has_epoch(const Image& image, int32_t broker, int64_t epoch) {
  const auto known = image.find_broker(NodeId{broker});
  return known && known->epoch == epoch;
}

const PartitionImage* find_partition(const TopicPtr& topic, int32_t index) {
  const bool exists = topic && index >= 0 && static_cast<size_t>(index) < topic->partitions.size();
  return exists ? &topic->partitions[static_cast<size_t>(index)] : nullptr;
}

// Version 2 of the request names the ISR members without their broker epochs.
std::vector<BrokerState> members_of(const AlterPartitionRequest::PartitionData& asked) {
  if (!asked.new_isr_with_epochs.empty()) return asked.new_isr_with_epochs;
  std::vector<BrokerState> members;
  members.reserve(asked.new_isr.size());
  for (const int32_t id : asked.new_isr) members.push_back({id, -1, {}});
  return members;
}

// A replica whose directory is offline cannot lead, so it may not join the ISR either.
bool is_eligible(const Image& image, const PartitionImage& partition, const BrokerState& member) {
  const NodeId id{member.broker_id};
  const auto broker = image.find_broker(id);
  const auto replica = std::ranges::find(partition.replicas, id) - partition.replicas.begin();
  return broker && broker->active() && is_online(broker.get(), partition, static_cast<size_t>(replica)) &&
         (member.broker_epoch == -1 || member.broker_epoch == broker->epoch);
}

// A replica that has lost records offers a hand-over with an ISR of the others. It need not be the leader.
bool asks_to_leave(NodeId sender, const AlterPartitionRequest::PartitionData& asked) {
  return wire::find_own_tag(asked.unknown_tags, wire::kHandOverTag) &&
         std::ranges::count(members_of(asked), raw(sender), &BrokerState::broker_id) == 0;
}

// The sender will truncate its log, so it stays no eligible leader replica either. It has chosen by the ISR
// that it knows, and the others must surely run.
ErrorCode leave(PartitionChanges& changes, NodeId sender, const TopicPtr& topic,
                const AlterPartitionRequest::PartitionData& asked, const IsRunning& is_running) {
  const PartitionImage* partition = find_partition(topic, asked.partition_index);
  if (partition == nullptr || !contains(partition->replicas, sender))
    return ErrorCode::kUnknownTopicOrPartition;
  if (asked.partition_epoch != partition->partition_epoch) return ErrorCode::kOperationNotAttempted;
  PartitionImage wanted = *partition;
  std::erase(wanted.isr, sender);
  const auto may_lead = [&](NodeId node) { return changes.may_lead(wanted, node); };
  if (partition->leader == kNoNode || !std::ranges::all_of(wanted.isr, is_running) ||
      std::ranges::none_of(wanted.isr, may_lead))
    return ErrorCode::kEligibleLeadersNotAvailable;
  changes.apply(*topic, static_cast<size_t>(asked.partition_index), std::move(wanted));
  return ErrorCode::kNewLeaderElected;
}

// Checks in the same order as Kafka, because a leader acts on the first error.
ErrorCode check(const Image& image, NodeId sender, const PartitionImage* partition,
                const AlterPartitionRequest::PartitionData& asked, const std::vector<BrokerState>& members) {
  if (partition == nullptr) return ErrorCode::kUnknownTopicOrPartition;
  const LeaderEpoch epoch{asked.leader_epoch};
  // The sender knows a newer state than this node, so another node is the controller.
  if (epoch > partition->leader_epoch || asked.partition_epoch > partition->partition_epoch)
    return ErrorCode::kNotController;
  if (epoch < partition->leader_epoch) return ErrorCode::kFencedLeaderEpoch;
  if (sender != partition->leader) return ErrorCode::kInvalidRequest;
  if (asked.partition_epoch < partition->partition_epoch) return ErrorCode::kInvalidUpdateVersion;
  std::vector<NodeId> isr;
  for (const BrokerState& member : members) {
    const NodeId node{member.broker_id};
    if (!contains(partition->replicas, node) || contains(isr, node)) return ErrorCode::kInvalidRequest;
    isr.push_back(node);
  }
  const bool recovering = asked.leader_recovery_state == 1;
  if (!contains(isr, partition->leader) || (recovering && (isr.size() > 1 || !partition->recovering)))
    return ErrorCode::kInvalidRequest;
  const bool all_eligible = std::ranges::all_of(
      members, [&](const BrokerState& member) { return is_eligible(image, *partition, member); });
  return all_eligible ? ErrorCode::kNone : ErrorCode::kIneligibleReplica;
}

// A leader that cannot reach its followers offers to leave the ISR. They take over only if they surely run.
bool takes_hand_over(const AlterPartitionRequest::PartitionData& asked, const PartitionImage& partition,
                     const IsRunning& is_running) {
  return wire::find_own_tag(asked.unknown_tags, wire::kHandOverTag) && partition.isr.size() > 1 &&
         std::ranges::all_of(partition.isr, is_running);
}

AlterPartitionResponse::PartitionData alter(const OperationContext& context, PartitionChanges& changes,
                                            NodeId sender, const TopicPtr& topic,
                                            const AlterPartitionRequest::PartitionData& asked,
                                            const IsRunning& is_running) {
  AlterPartitionResponse::PartitionData result;
  result.partition_index = asked.partition_index;
  const PartitionImage* partition = find_partition(topic, asked.partition_index);
  const auto members = members_of(asked);
  result.error_code =
      topic ? check(context.image, sender, partition, asked, members) : ErrorCode::kUnknownTopicId;
  // After this error the leader commits without the replicas that it has proposed. An earlier copy of the
  // request may still arrive, when they are eligible again and lack records. The new epoch makes it invalid.
  if (result.error_code == ErrorCode::kIneligibleReplica)
    changes.raise_epoch(*topic, static_cast<size_t>(asked.partition_index));
  if (result.error_code != ErrorCode::kNone) return result;
  if (wire::find_own_tag(asked.unknown_tags, wire::kNewEpochTag)) {
    changes.raise_leader_epoch(*topic, static_cast<size_t>(asked.partition_index));
    result.error_code = ErrorCode::kNewLeaderElected;
    return result;
  }
  PartitionImage wanted = *partition;
  if (takes_hand_over(asked, *partition, is_running)) {
    std::erase(wanted.isr, sender);
  } else {
    wanted.isr.clear();
    for (const BrokerState& member : members) wanted.isr.push_back(NodeId{member.broker_id});
  }
  wanted.recovering = asked.leader_recovery_state == 1;
  const PartitionImage next =
      changes.apply(*topic, static_cast<size_t>(asked.partition_index), std::move(wanted))
          .value_or(*partition);
  if (next.leader != sender) {
    // The sender has handed over, its disk is full, or the new ISR completed a reassignment that removes it.
    result.error_code = ErrorCode::kNewLeaderElected;
    return result;
  }
  result.leader_id = raw(next.leader);
  result.leader_epoch = raw(next.leader_epoch);
  for (const NodeId member : next.isr) result.isr.push_back(raw(member));
  result.leader_recovery_state = next.recovering ? 1 : 0;
  result.partition_epoch = next.partition_epoch;
  return result;
}

// Records the directories of a broker's replicas. If the broker no longer has the old directory of a replica,
// the replica starts again with an empty log.
class DirectoryAssigner {
 public:
  DirectoryAssigner(const OperationContext& context, NodeId broker)
      : broker_(context.image.find_broker(broker)),
        moved_(context),
        emptied_(context, {.emptied = broker, .reports_loss = is_tributary(context.image, broker)}),
        one_node_(context.one_node) {}

  ErrorCode assign(const TopicPtr& topic, int32_t index, const Uuid& directory);
  RecordList take_records() {
    RecordList records = moved_.take_records();
    records.append(emptied_.take_records());
    return records;
  }

 private:
  std::shared_ptr<const BrokerImage> broker_;
  PartitionChanges moved_, emptied_;
  const bool one_node_;  // its broker only reports replicas that it has moved, with their records
};

ErrorCode DirectoryAssigner::assign(const TopicPtr& topic, int32_t index, const Uuid& directory) {
  const PartitionImage* partition = find_partition(topic, index);
  if (partition == nullptr) return topic ? ErrorCode::kUnknownTopicOrPartition : ErrorCode::kUnknownTopicId;
  TRIBUTARY_ASSERT(broker_);
  const NodeId broker = broker_->id;
  const auto place = std::ranges::find(partition->replicas, broker) - partition->replicas.begin();
  const auto replica = static_cast<size_t>(place);
  if (replica == partition->replicas.size()) return ErrorCode::kNotLeaderOrFollower;
  PartitionImage wanted = *partition;
  TRIBUTARY_ASSERT(replica < wanted.directories.size());
  const bool is_empty = !one_node_ && !is_online(wanted.directories[replica], broker_->log_directories);
  wanted.directories[replica] = directory;
  if (is_empty) std::erase(wanted.isr, broker);
  (is_empty ? emptied_ : moved_).apply(*topic, static_cast<size_t>(index), std::move(wanted));
  return ErrorCode::kNone;
}

}  // namespace

Planned<AlterPartitionResponse> plan_alter_partition(const OperationContext& context,
                                                     const AlterPartitionRequest& request,
                                                     const IsRunning& is_running) {
  Planned<AlterPartitionResponse> planned;
  if (!has_epoch(context.image, request.broker_id, request.broker_epoch)) {
    planned.response.error_code = ErrorCode::kStaleBrokerEpoch;
    return planned;
  }
  const NodeId sender{request.broker_id};
  PartitionChanges changes(context);
  PartitionChanges leaving(context, {.emptied = sender, .reports_loss = true, .fences_fetches = true});
  for (const auto& asked : request.topics) {
    const TopicPtr topic = context.image.find_topic(asked.topic_id);
    auto& results = planned.response.topics.emplace_back();
    results.topic_id = asked.topic_id;
    for (const auto& partition : asked.partitions) {
      auto& result = results.partitions.emplace_back();
      result.partition_index = partition.partition_index;
      if (asks_to_leave(sender, partition)) {
        result.error_code = leave(leaving, sender, topic, partition, is_running);
      } else {
        result = alter(context, changes, sender, topic, partition, is_running);
      }
    }
  }
  planned.records = changes.take_records();
  planned.records.append(leaving.take_records());
  return planned;
}

Planned<AssignReplicasToDirsResponse> plan_assign_directories(const OperationContext& context,
                                                              const AssignReplicasToDirsRequest& request) {
  Planned<AssignReplicasToDirsResponse> planned;
  if (!has_epoch(context.image, request.broker_id, request.broker_epoch)) {
    planned.response.error_code = ErrorCode::kStaleBrokerEpoch;
    return planned;
  }
  DirectoryAssigner assigner(context, NodeId{request.broker_id});
  for (const auto& directory : request.directories) {
    auto& directory_result = planned.response.directories.emplace_back();
    directory_result.id = directory.id;
    for (const auto& asked : directory.topics) {
      const TopicPtr topic = context.image.find_topic(asked.topic_id);
      auto& result = directory_result.topics.emplace_back();
      result.topic_id = asked.topic_id;
      for (const auto& partition : asked.partitions) {
        const ErrorCode error = assigner.assign(topic, partition.partition_index, directory.id);
        result.partitions.push_back({partition.partition_index, error, {}});
      }
    }
  }
  planned.records = assigner.take_records();
  return planned;
}

}  // namespace tributary::control
