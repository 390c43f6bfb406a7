#include "plans/create_partitions.h"

#include <fmt/format.h>

#include <unordered_map>

#include "plans/archive_readers.h"
#include "plans/new_partitions.h"
#include "plans/partition_records.h"
#include "plans/placement.h"
#include "tributary/base/assert.h"
#include "tributary/wire/schema_topics.h"

namespace tributary::control {
namespace {

using wire::CreatePartitionsRequest;
using wire::CreatePartitionsResponse;
using CreatePartitionsTopic = CreatePartitionsRequest::CreatePartitionsTopic;
using wire::ErrorCode;

class PartitionCreator {
 public:
  PartitionCreator(const OperationContext& context, const CreatePartitionsRequest& request)
      : context_(context),
        request_(request),
        brokers_(placement_brokers(context)),
        versions_(record_versions(metadata_version(context.image))),
        new_partitions_(context) {}

  Planned<CreatePartitionsResponse> run() {
    for (const CreatePartitionsTopic& topic : request_.topics) ++times_named_[topic.name];
    Planned<CreatePartitionsResponse> planned;
    for (const CreatePartitionsTopic& topic : request_.topics) {
      int& times = times_named_[topic.name];
      if (times == kAnswered) continue;
      planned.response.results.push_back(answer(topic, times > 1));
      times = kAnswered;
    }
    if (!request_.validate_only) planned.records = std::move(records_);
    return planned;
  }

 private:
  static constexpr int kAnswered = 0;

  CreatePartitionsResponse::CreatePartitionsTopicResult answer(const CreatePartitionsTopic& topic,
                                                               bool duplicate) {
    CreatePartitionsResponse::CreatePartitionsTopicResult result;
    result.name = topic.name;
    set_success(result);
    auto grown = duplicate ? refuse_duplicate() : grow(topic);
    if (!grown) set_fault(result, std::move(grown).error(), context_.arena);
    return result;
  }

  static Checked<void> refuse_duplicate() {
    return refuse(ErrorCode::kInvalidRequest, "Duplicate topic name.");
  }

  Checked<void> grow(const CreatePartitionsTopic& topic) {
    const TopicPtr existing = context_.image.find_topic(topic.name);
    if (!existing) {
      return refuse(ErrorCode::kUnknownTopicOrPartition, "This server does not host this topic-partition.");
    }
    if (wire::holds_schemas(topic.name) && !context_.values.get_string("schema.registry.listen").empty())
      return refuse(ErrorCode::kPolicyViolation,
                    "The schema registry uses only one partition of this topic.");
    TRIBUTARY_TRY_API(check_count(topic, *existing));
    auto replicas = topic.assignments ? assigned(topic, *existing) : placed(topic, *existing);
    TRIBUTARY_TRY_API(replicas);
    TRIBUTARY_TRY_API(new_partitions_.add(topic.name, replicas->size()));
    int32_t partition = static_cast<int32_t>(existing->partitions.size());
    for (auto& list : *replicas) {
      const PartitionImage made = topic.assignments ? new_partition(context_, topic.name, std::move(list))
                                                    : placed_partition(context_, topic.name, std::move(list));
      const auto record = partition_record(existing->id, partition++, made, versions_);
      records_.add(record, versions_.partition);
    }
    TRIBUTARY_ASSERT(partition == topic.count, "{} would have {} partitions", topic.name, partition);
    return {};
  }

  Checked<void> check_count(const CreatePartitionsTopic& topic, const TopicImage& existing) const {
    const auto present = static_cast<int64_t>(existing.partitions.size());
    if (present == 0) {
      return refuse(ErrorCode::kUnknownServerError,
                    fmt::format("Invalid state: topic {} appears to have no partitions.", topic.name));
    }
    if (topic.count == present) {
      return refuse(ErrorCode::kInvalidPartitions,
                    fmt::format("Topic already has {} partition(s).", present));
    }
    if (topic.count < present) {
      return refuse(ErrorCode::kInvalidPartitions,
                    fmt::format("The topic {} currently has {} partition(s); {} would not be an increase.",
                                topic.name, present, topic.count));
    }
    if (topic.name == kTransactionStateTopic) {
      return refuse(ErrorCode::kInvalidPartitions,
                    "With more partitions, transactional IDs would map to different coordinators, and their "
                    "transactions would hang.");
    }
    if (topic.name == kShareStateTopic) {
      return refuse(
          ErrorCode::kInvalidPartitions,
          "With more partitions, share groups would map to different coordinators and lose their state.");
    }
    const int64_t additional = topic.count - present;
    if (topic.assignments && static_cast<int64_t>(topic.assignments->size()) != additional) {
      return refuse(ErrorCode::kInvalidReplicaAssignment,
                    fmt::format("Attempted to add {} additional partition(s), but only {} assignment(s) were "
                                "specified.",
                                additional, topic.assignments->size()));
    }
    if (static_cast<int64_t>(records_.size()) + additional > kMaxPartitionsPerRequest) {
      return refuse(ErrorCode::kPolicyViolation, "Unable to perform excessively large batch operation.");
    }
    return {};
  }

  Checked<std::vector<std::vector<NodeId>>> assigned(const CreatePartitionsTopic& topic,
                                                     const TopicImage& existing) const {
    const size_t factor = factor_of(existing);
    std::vector<std::vector<NodeId>> all;
    for (const auto& assignment : *topic.assignments) {
      auto replicas = check_assignment(context_.image, assignment.broker_ids, factor);
      TRIBUTARY_TRY_API(replicas);
      TRIBUTARY_TRY_API(check_archive_readers(context_.image, configs_of(existing), *replicas));
      if (active_of(context_.image, *replicas).empty()) {
        return refuse(
            ErrorCode::kInvalidReplicaAssignment,
            fmt::format("All brokers specified in the manual partition assignment for partition {} are "
                        "fenced or in controlled shutdown.",
                        existing.partitions.size() + all.size()));
      }
      all.push_back(std::move(*replicas));
    }
    return all;
  }

  Checked<std::vector<std::vector<NodeId>>> placed(const CreatePartitionsTopic& topic,
                                                   const TopicImage& existing) {
    const auto factor = static_cast<int16_t>(factor_of(existing));
    const auto additional = topic.count - static_cast<int32_t>(existing.partitions.size());
    auto placed = place_replicas(archive_readers(configs_of(existing), brokers_), additional, factor,
                                 context_.random, existing.partitions);
    if (!placed)
      return refuse(ErrorCode::kInvalidReplicationFactor,
                    placed.error().message + name_drained(context_.image));
    return std::move(*placed);
  }

  // While a partition moves, it has its old and its new replicas.
  static size_t factor_of(const TopicImage& topic) {
    const PartitionImage& first = topic.partitions.front();
    return first.replicas.size() - first.removing_replicas.size();
  }

  const ConfigMap* configs_of(const TopicImage& topic) const {
    return context_.image.find_config(ResourceType::kTopic, topic.name);
  }

  const OperationContext& context_;
  const CreatePartitionsRequest& request_;
  std::vector<placement::Broker> brokers_;
  RecordVersions versions_;
  NewPartitions new_partitions_;
  std::unordered_map<std::string_view, int> times_named_;
  RecordList records_;
};

}  // namespace

Planned<CreatePartitionsResponse> plan_create_partitions(const OperationContext& context,
                                                         const CreatePartitionsRequest& request) {
  return PartitionCreator(context, request).run();
}

}  // namespace tributary::control
