#include "groups/assigned_partitions.h"

#include "tributary/wire/records/consumer_group.h"
#include "tributary/wire/records/consumer_protocol.h"
#include "tributary/wire/records/share_group.h"
#include "tributary/wire/records/streams_group.h"

namespace tributary::broker {
namespace {

using AssignedList = std::vector<group::TopicPartition>;

// Later versions only add fields at the end.
template <typename Message>
std::optional<Message> decode_stored(ByteView bytes) {
  wire::Reader in(bytes);
  const int16_t version = std::min(in.read_int16(), Message::kMaxVersion);
  if (version < 0) return std::nullopt;
  Message message;
  message.decode(in, version);
  return in.ok() ? std::optional(std::move(message)) : std::nullopt;
}

// A key begins with the type of its record.
template <typename Value>
std::vector<Value> stored_values(const group::StoredRecords& records) {
  std::vector<Value> values;
  for (const auto& [key, bytes] : records) {
    if (wire::Reader(as_bytes(key)).read_int16() != Value::kType) continue;
    if (auto value = decode_stored<Value>(as_bytes(bytes))) values.push_back(std::move(*value));
  }
  return values;
}

void add_assigned(std::string_view topic, const std::vector<int32_t>& partitions, AssignedList& all) {
  for (const int32_t partition : partitions) all.push_back({std::string(topic), partition});
}

void add_classic_assignments(const group::StoredMetadata& metadata, AssignedList& all) {
  if (metadata.protocol_type != "consumer") return;
  for (const group::StoredMember& member : metadata.members) {
    const auto assignment =
        decode_stored<wire::consumer_protocol::ConsumerProtocolAssignment>(member.assignment);
    if (!assignment) continue;
    for (const auto& one : assignment->assigned_partitions) add_assigned(one.topic, one.partitions, all);
  }
}

void add_by_topic_id(const auto& topics, const control::Image& image, AssignedList& all) {
  for (const auto& one : topics) {
    if (const control::TopicPtr topic = image.find_topic(one.topic_id))
      add_assigned(topic->name, one.partitions, all);
  }
}

template <typename Value>
void add_current_assignments(const group::StoredRecords& records, const control::Image& image,
                             AssignedList& all) {
  for (const Value& member : stored_values<Value>(records))
    add_by_topic_id(member.assigned_partitions, image, all);
}

// A task reads its partition of each topic that its subtopology reads.
void add_streams_assignments(const group::StoredRecords& records, AssignedList& all) {
  std::map<std::string_view, std::vector<std::string_view>> sources;
  for (const auto& topology : stored_values<wire::streams_group::StreamsGroupTopologyValue>(records)) {
    for (const auto& part : topology.subtopologies) {
      auto& topics = sources[part.subtopology_id] = part.source_topics;
      for (const auto& topic : part.repartition_source_topics) topics.push_back(topic.name);
    }
  }
  for (const auto& member :
       stored_values<wire::streams_group::StreamsGroupCurrentMemberAssignmentValue>(records)) {
    for (const auto& tasks : member.active_tasks) {
      for (const std::string_view topic : sources[tasks.subtopology_id])
        add_assigned(topic, tasks.partitions, all);
    }
  }
}

}  // namespace

std::vector<group::TopicPartition> assigned_partitions(const group::StoredGroup& group,
                                                       const control::Image& image) {
  AssignedList all;
  if (group.metadata) add_classic_assignments(*group.metadata, all);
  add_current_assignments<wire::consumer_group::ConsumerGroupCurrentMemberAssignmentValue>(group.modern,
                                                                                           image, all);
  add_current_assignments<wire::share_group::ShareGroupCurrentMemberAssignmentValue>(group.modern, image,
                                                                                     all);
  add_streams_assignments(group.modern, all);
  return all;
}

std::vector<group::TopicPartition> share_partitions(const group::StoredGroup& group,
                                                    const control::Image& image) {
  AssignedList all;
  for (const auto& states :
       stored_values<wire::share_group::ShareGroupStatePartitionMetadataValue>(group.modern))
    add_by_topic_id(states.initialized_topics, image, all);
  return all;
}

}  // namespace tributary::broker
