#include "plans/broker_changes.h"

#include "plans/node_ids.h"
#include "plans/partition_changes.h"
#include "tributary/base/assert.h"
#include "tributary/wire/own_tags.h"
#include "tributary/wire/records/metadata.h"

namespace tributary::control {
namespace {

using Change = wire::metadata::BrokerRegistrationChangeRecord;

constexpr int8_t kUnfence = -1;
constexpr int8_t kFence = 1;
constexpr int8_t kEnterShutdown = 1;
// The oldest record versions that have the changed field. Kafka writes the same versions.
constexpr int16_t kFencingVersion = 0;
constexpr int16_t kShutdownVersion = 1;
constexpr int16_t kDirectoriesVersion = 2;
constexpr int16_t kCordonVersion = 3;

Change change_of(const BrokerImage& broker) {
  Change change;
  change.broker_id = raw(broker.id);
  change.broker_epoch = broker.epoch;
  return change;
}

// Takes the brokers out of the ISR of each partition for which `affects(partition)` is true.
template <typename Affects>
RecordList leave_isrs(const OperationContext& context, const std::vector<NodeId>& brokers, Affects affects) {
  PartitionChanges changes(context, {.leaving = brokers});
  const auto leaves = [&](NodeId node) { return contains(brokers, node); };
  for_each_partition(context.image, [&](const TopicImage& topic, size_t i, const PartitionImage& partition) {
    if (std::ranges::none_of(partition.isr, leaves) || !affects(partition)) return;
    PartitionImage wanted = partition;
    std::erase_if(wanted.isr, leaves);
    changes.apply(topic, i, std::move(wanted));
  });
  return changes.take_records();
}

RecordList leave_all_isrs(const OperationContext& context, const std::vector<NodeId>& brokers) {
  return leave_isrs(context, brokers, [](const PartitionImage&) { return true; });
}

RecordList forget_replicas(const OperationContext& context, NodeId broker, ProcessEnd end,
                           bool reports_logs) {
  const bool emptied = end == ProcessEnd::kEmptyDisk;
  PartitionChanges changes(context, {.crashed = emptied ? kNoNode : broker,
                                     .emptied = emptied ? broker : kNoNode,
                                     .reports_loss = reports_logs});
  for_each_partition(context.image, [&](const TopicImage& topic, size_t i, const PartitionImage& partition) {
    if (!contains(partition.isr, broker) && !contains(partition.eligible_leader_replicas, broker) &&
        !(emptied && contains(partition.last_known_elr, broker)))
      return;
    PartitionImage wanted = partition;
    std::erase(wanted.isr, broker);
    changes.apply(topic, i, std::move(wanted));
  });
  return changes.take_records();
}

}  // namespace

RecordList set_fenced(const BrokerImage& broker, bool fenced) {
  Change change = change_of(broker);
  change.fenced = fenced ? kFence : kUnfence;
  RecordList records;
  records.add(change, kFencingVersion);
  return records;
}

RecordList fence_brokers(const OperationContext& context, const std::vector<NodeId>& brokers) {
  RecordList records = leave_all_isrs(context, brokers);
  for (const NodeId id : brokers) records.append(set_fenced(*context.image.find_broker(id), true));
  return records;
}

RecordList unfence_broker(const OperationContext& context, const BrokerImage& broker) {
  TRIBUTARY_ASSERT(broker.fenced && !broker.in_controlled_shutdown);
  RecordList records = set_fenced(broker, false);
  PartitionChanges changes(context, {.returning = broker.id});
  for_each_partition(context.image, [&](const TopicImage& topic, size_t i, const PartitionImage& partition) {
    if (partition.leader == kNoNode) changes.apply(topic, i, partition);
  });
  records.append(changes.take_records());
  return records;
}

RecordList begin_controlled_shutdown(const OperationContext& context, const BrokerImage& broker) {
  TRIBUTARY_ASSERT(broker.active());
  RecordList records;
  Change change = change_of(broker);
  change.in_controlled_shutdown = kEnterShutdown;
  records.add(change, kShutdownVersion);
  records.append(leave_all_isrs(context, {broker.id}));
  return records;
}

RecordList end_process(const OperationContext& context, NodeId broker, ProcessEnd end, bool reports_logs) {
  return end == ProcessEnd::kClean ? leave_all_isrs(context, {broker})
                                   : forget_replicas(context, broker, end, reports_logs);
}

RecordList lose_directories(const OperationContext& context, const BrokerImage& broker,
                            std::span<const Uuid> offline) {
  const auto is_lost = [&](const Uuid& directory) {
    return std::ranges::find(offline, directory) != offline.end();
  };
  std::vector<Uuid> working = broker.log_directories;
  if (std::erase_if(working, is_lost) == 0 || working.empty()) return {};
  RecordList records = leave_isrs(context, {broker.id}, [&](const PartitionImage& partition) {
    const auto replica = std::ranges::find(partition.replicas, broker.id) - partition.replicas.begin();
    const auto place = static_cast<size_t>(replica);
    return place < partition.directories.size() && is_lost(partition.directories[place]);
  });
  Change change = change_of(broker);
  change.log_dirs = std::move(working);
  records.add(change, kDirectoriesVersion);
  return records;
}

RecordList cordon_directories(const OperationContext& context, const BrokerImage& broker,
                              const std::vector<Uuid>& cordoned) {
  if (!record_versions(metadata_version(context.image)).cordoned || broker.cordoned_directories == cordoned)
    return {};
  Change change = change_of(broker);
  change.cordoned_log_dirs = cordoned;
  RecordList records;
  records.add(change, kCordonVersion);
  return records;
}

RecordList mark_replaced(const BrokerImage& broker) {
  TRIBUTARY_ASSERT(broker.fenced, "broker {} would be replaced while it serves", raw(broker.id));
  Change change = change_of(broker);
  change.unknown_tags.add(wire::kOwnTag, {});
  RecordList records;
  records.add(change, kFencingVersion);
  return records;
}

namespace {

// The next node with this id must not begin with the settings of this one, and an empty node must not get the
// id.
void forget_settings(const Image& image, const std::string& broker, RecordList& records) {
  wire::metadata::ConfigRecord record;
  record.resource_type = static_cast<int8_t>(ResourceType::kBroker);
  record.resource_name = broker;
  record.value = std::nullopt;
  if (const ConfigMap* configs = image.find_config(ResourceType::kBroker, broker)) {
    for (const auto& [name, value] : *configs) {
      record.name = name;
      records.add(record);
    }
  }
  keep_node_id(last_node_id(image), records);
}

}  // namespace

RecordList unregister_broker(const OperationContext& context, const BrokerImage& broker) {
  RecordList records = forget_replicas(context, broker.id, ProcessEnd::kEmptyDisk, false);
  wire::metadata::UnregisterBrokerRecord record;
  record.broker_id = raw(broker.id);
  record.broker_epoch = broker.epoch;
  records.add(record);
  forget_settings(context.image, std::to_string(raw(broker.id)), records);
  return records;
}

}  // namespace tributary::control
