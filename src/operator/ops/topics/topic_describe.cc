#include <fmt/format.h>

#include "tributary/ops/configs.h"
#include "tributary/ops/topic_verbs.h"
#include "tributary/ops/topics.h"

namespace tributary::ops {
namespace {

// A partition without an end is reported.
DescribedPartition describe_partition(Report& report, const TopicInfo& topic, const PartitionInfo& partition,
                                      const OffsetList& starts, const OffsetList& ends) {
  const PartitionId id{topic.name, partition.index};
  const ListedOffset &start = starts.at(id), &end = ends.at(id);
  const ListedOffset& listed = end.error == wire::ErrorCode::kNone && start.has_notes ? start : end;
  if (listed.error != wire::ErrorCode::kNone)
    report.failure(fmt::format("{} partition {}", topic.name, partition.index), listed.error,
                   listed.notes.fault);
  return {partition, start.offset, end.offset, end.error};
}

}  // namespace

Json to_json(const DescribedPartition& partition) {
  const PartitionInfo& info = partition.info;
  return {{"partition", info.index},
          {"leader", null_if_negative(info.leader)},
          {"epoch", null_if_negative(info.epoch)},
          {"replicas", info.replicas},
          {"isr", info.isr},
          {"offline_replicas", info.offline},
          {"start_offset", null_if_negative(partition.start)},
          {"end_offset", null_if_negative(partition.end)},
          {"error", error_json(partition.error)}};
}

Json to_json(const DescribedTopic& topic) {
  return {{"name", topic.name},
          {"topic_id", null_if_zero(topic.id)},
          {"internal", topic.internal},
          {"partitions", to_json(topic.partitions)},
          {"configs", to_json(topic.configs)}};
}

Result<std::vector<DescribedTopic>> topic_describe(Session& session, const TopicDescribeOptions& options) {
  TRIBUTARY_ASSIGN(const Metadata found, find_topics(session, options.topics.names, options.topics.regex));
  std::vector<ConfigResource> resources;
  resources.reserve(found.topics.size());
  for (const TopicInfo& topic : found.topics) resources.push_back({ConfigResource::Type::kTopic, topic.name});
  TRIBUTARY_ASSIGN(auto configs, describe_configs(session, resources, {}));
  TRIBUTARY_ASSIGN(const OffsetList start, list_offsets(session.cluster(), found, kEarliest));
  TRIBUTARY_ASSIGN(const OffsetList end, list_offsets(session.cluster(), found, kLatest));
  std::vector<DescribedTopic> described;
  for (size_t i = 0; i < found.topics.size(); ++i) {
    const TopicInfo& topic = found.topics[i];
    if (!options.all_configs)
      std::erase_if(configs[i], [](const ConfigEntry& entry) { return entry.is_default(); });
    described.push_back({topic.name, topic.id, topic.internal, {}, std::move(configs[i])});
    for (const PartitionInfo& partition : topic.partitions)
      described.back().partitions.push_back(describe_partition(session.report, topic, partition, start, end));
  }
  return described;
}

}  // namespace tributary::ops
