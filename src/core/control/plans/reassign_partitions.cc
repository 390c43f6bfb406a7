#include "plans/reassign_partitions.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "plans/archive_readers.h"
#include "plans/partition_changes.h"
#include "plans/partition_records.h"
#include "plans/placement.h"
#include "tributary/base/assert.h"
#include "tributary/wire/own_tags.h"

namespace tributary::control {
namespace {

using wire::AlterPartitionReassignmentsRequest;
using wire::AlterPartitionReassignmentsResponse;
using ListRequest = wire::ListPartitionReassignmentsRequest;
using ListResponse = wire::ListPartitionReassignmentsResponse;
using wire::ErrorCode;

bool under_way(const PartitionImage& partition) {
  return !partition.adding_replicas.empty() || !partition.removing_replicas.empty();
}

// Returns the nodes of `a` that are not in `b`, in Kafka's order.
std::vector<NodeId> difference(const std::vector<NodeId>& a, const std::vector<NodeId>& b) {
  std::vector<NodeId> only;
  std::ranges::copy_if(a, std::back_inserter(only), [&](NodeId node) { return !contains(b, node); });
  std::ranges::sort(only);
  return only;
}

// Returns the replicas that were being added for a target that no longer holds. Those that may have records
// which an original replica lacks are not among them: they stay until the move ends.
std::vector<NodeId> needless_replicas(const PartitionImage& partition, const std::vector<NodeId>& origin,
                                      const std::vector<NodeId>& target) {
  std::vector<NodeId> needless = difference(partition.adding_replicas, target);
  if (difference(origin, partition.isr).empty()) return needless;
  needless = difference(difference(needless, partition.isr), partition.eligible_leader_replicas);
  return difference(needless, partition.last_known_elr);
}

// `tributary` names the target from which it has planned a move in its own tag, such as "1,2,3". So of two
// commands at the same time the second plans again, and does not undo the first.
Checked<void> check_plan(const Image& image, const PartitionImage& partition,
                         const AlterPartitionReassignmentsRequest::ReassignablePartition& asked) {
  const auto planned_from = wire::find_own_tag(asked.unknown_tags);
  if (!planned_from || !asked.replicas) return {};
  std::vector<int32_t> target = raw_ids(partition.replicas);
  std::erase_if(target, [&](int32_t id) { return contains(partition.removing_replicas, NodeId{id}); });
  const std::string listed = fmt::format("{}", fmt::join(target, ","));
  if (listed != as_text(*planned_from) && !std::ranges::equal(target, *asked.replicas)) {
    return refuse(ErrorCode::kInvalidUpdateVersion,
                  fmt::format("The replicas were changed to {} meanwhile. Repeat the command.", listed));
  }
  for (const int32_t id : *asked.replicas) {
    if (std::ranges::count(target, id) > 0 || !is_drained(image, NodeId{id})) continue;
    return refuse(ErrorCode::kInvalidUpdateVersion,
                  fmt::format("Broker {} was drained meanwhile. Repeat the command.", id));
  }
  return {};
}

class Reassigner {
 public:
  Reassigner(const OperationContext& context, bool factor_may_change)
      : context_(context), factor_may_change_(factor_may_change), changes_(context) {}

  Checked<void> reassign(std::string_view name,
                         const AlterPartitionReassignmentsRequest::ReassignablePartition& asked) {
    const TopicPtr topic = context_.image.find_topic(name);
    if (!topic) {
      return refuse(ErrorCode::kUnknownTopicOrPartition,
                    fmt::format("Unable to find a topic named {}.", name));
    }
    const auto index = static_cast<size_t>(asked.partition_index);
    if (asked.partition_index < 0 || index >= topic->partitions.size()) {
      return refuse(ErrorCode::kUnknownTopicOrPartition,
                    fmt::format("Unable to find partition {}:{}.", name, asked.partition_index));
    }
    TRIBUTARY_TRY_API(check_plan(context_.image, topic->partitions[index], asked));
    const bool is_planned = wire::find_own_tag(asked.unknown_tags).has_value();
    return asked.replicas ? move(*topic, index, *asked.replicas, is_planned) : cancel(*topic, index);
  }

  RecordList take_records() { return changes_.take_records(); }

  // `is_planned`: the planner has chosen the brokers, and not the operator.
  Checked<void> move(const TopicImage& topic, size_t index, std::span<const int32_t> asked, bool is_planned) {
    const PartitionImage& partition = topic.partitions[index];
    auto target = check_assignment(context_.image, asked, std::nullopt);
    TRIBUTARY_TRY_API(target);
    const size_t factor = partition.replicas.size() - partition.removing_replicas.size();
    if (!factor_may_change_ && target->size() != factor) {
      return refuse(ErrorCode::kInvalidReplicationFactor,
                    fmt::format("The replication factor changed from {} to {}", factor, target->size()));
    }
    if (context_.one_node && *target != partition.replicas) {
      return refuse(
          ErrorCode::kInvalidReplicaAssignment,
          fmt::format("Replicas can only be on broker {}: this cluster has one node.", raw(context_.node)));
    }
    PartitionImage wanted = partition;
    wanted.may_spread = partition.may_spread && is_planned;
    // A move that replaces another one begins with the replicas from before that, so it can be cancelled,
    // too.
    const std::vector<NodeId> origin = difference(partition.replicas, partition.adding_replicas);
    const std::vector<NodeId> dropped = needless_replicas(partition, origin, *target);
    std::erase_if(wanted.isr, [&](NodeId node) { return contains(dropped, node); });
    wanted.removing_replicas = difference(difference(partition.replicas, dropped), *target);
    wanted.adding_replicas = difference(*target, origin);
    TRIBUTARY_TRY_API(check_archive_readers(context_.image,
                                            context_.image.find_config(ResourceType::kTopic, topic.name),
                                            wanted.adding_replicas));
    target->insert(target->end(), wanted.removing_replicas.begin(), wanted.removing_replicas.end());
    place(partition, std::move(*target), wanted);
    changes_.apply(topic, index, std::move(wanted), Election::kOnline);
    return {};
  }

  // Removes the replicas that were being added, and keeps those that were being removed.
  Checked<void> cancel(const TopicImage& topic, size_t index) {
    const PartitionImage& partition = topic.partitions[index];
    if (!under_way(partition)) {
      return refuse(ErrorCode::kNoReassignmentInProgress, "No partition reassignment is in progress.");
    }
    PartitionImage wanted = partition;
    std::vector<NodeId> replicas = partition.replicas;
    const auto is_added = [&](NodeId node) { return contains(partition.adding_replicas, node); };
    std::erase_if(replicas, is_added);
    std::erase_if(wanted.isr, is_added);
    if (replicas.empty() || wanted.isr.empty()) {
      return refuse(ErrorCode::kInvalidReplicaAssignment,
                    fmt::format("Unable to revert partition assignment for {}:{} because it would require an "
                                "unclean leader election.",
                                topic.name, index));
    }
    const size_t min_insync = PartitionRules(context_).min_insync(topic, partition);
    if (!can_do_without(partition.adding_replicas, partition, partition, min_insync)) {
      return refuse(
          ErrorCode::kInvalidReplicaAssignment,
          fmt::format("Unable to revert partition assignment for {}:{} because fewer than "
                      "min.insync.replicas replicas would have all records. Start the replicas that "
                      "are out of sync, or reassign the partition to {}.",
                      topic.name, index, fmt::join(raw_ids(replicas), ",")));
    }
    wanted.may_spread = false;
    wanted.adding_replicas.clear();
    wanted.removing_replicas.clear();
    place(partition, std::move(replicas), wanted);
    changes_.apply(topic, index, std::move(wanted), Election::kOnline);
    return {};
  }

  // A replica that stays keeps its directory.
  void place(const PartitionImage& before, std::vector<NodeId> replicas, PartitionImage& wanted) const {
    TRIBUTARY_ASSERT(!replicas.empty());
    TRIBUTARY_ASSERT(before.directories.size() == before.replicas.size());
    wanted.directories.clear();
    for (const NodeId replica : replicas) {
      const auto at = std::ranges::find(before.replicas, replica);
      wanted.directories.push_back(
          at == before.replicas.end()
              ? directory_on(context_, replica)
              : before.directories[static_cast<size_t>(at - before.replicas.begin())]);
    }
    wanted.replicas = std::move(replicas);
  }

  const OperationContext& context_;
  const bool factor_may_change_;
  PartitionChanges changes_;
};

void add_ongoing(const TopicImage& topic, int32_t index, ListResponse::OngoingTopicReassignment& to) {
  if (index < 0 || static_cast<size_t>(index) >= topic.partitions.size()) return;
  const PartitionImage& partition = topic.partitions[static_cast<size_t>(index)];
  if (!under_way(partition)) return;
  ListResponse::OngoingPartitionReassignment ongoing;
  ongoing.partition_index = index;
  ongoing.replicas = raw_ids(partition.replicas);
  ongoing.adding_replicas = raw_ids(partition.adding_replicas);
  ongoing.removing_replicas = raw_ids(partition.removing_replicas);
  to.partitions.push_back(std::move(ongoing));
}

}  // namespace

Planned<AlterPartitionReassignmentsResponse> plan_reassignments(
    const OperationContext& context, const AlterPartitionReassignmentsRequest& request) {
  Planned<AlterPartitionReassignmentsResponse> planned;
  planned.response.allow_replication_factor_change = request.allow_replication_factor_change;
  planned.response.error_message = std::nullopt;
  Reassigner reassigner(context, request.allow_replication_factor_change);
  for (const auto& topic : request.topics) {
    auto& results = planned.response.responses.emplace_back();
    results.name = topic.name;
    for (const auto& partition : topic.partitions) {
      auto& result = results.partitions.emplace_back();
      result.partition_index = partition.partition_index;
      set_success(result);
      auto done = reassigner.reassign(topic.name, partition);
      if (!done) set_fault(result, std::move(done).error(), context.arena);
    }
  }
  planned.records = reassigner.take_records();
  return planned;
}

RecordList begin_moves(const OperationContext& context, std::span<const OwnMove> moves) {
  Reassigner reassigner(context, true);
  for (const OwnMove& move : moves) (void)reassigner.move(*move.topic, move.partition, move.target, true);
  return reassigner.take_records();
}

ListResponse list_reassignments(const Image& image, const ListRequest& request, wire::Arena& arena) {
  ListResponse response;
  response.error_message = std::nullopt;
  const auto add = [&](const TopicImage& topic, const std::vector<int32_t>* indexes) {
    ListResponse::OngoingTopicReassignment ongoing;
    ongoing.name = arena.keep(topic.name);
    const auto count = static_cast<int32_t>(topic.partitions.size());
    for (int32_t i = 0; indexes == nullptr && i < count; ++i) add_ongoing(topic, i, ongoing);
    if (indexes != nullptr) {
      for (const int32_t index : *indexes) add_ongoing(topic, index, ongoing);
    }
    if (!ongoing.partitions.empty()) response.topics.push_back(std::move(ongoing));
  };
  if (!request.topics) {
    image.for_each_topic([&](const TopicPtr& topic) { add(*topic, nullptr); });
    return response;
  }
  for (const auto& asked : *request.topics) {
    if (const TopicPtr topic = image.find_topic(asked.name)) add(*topic, &asked.partition_indexes);
  }
  return response;
}

}  // namespace tributary::control
