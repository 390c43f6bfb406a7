// Works out the next state of partitions when replicas, an ISR or the state of a broker changes: completes
// reassignments, elects leaders and keeps the eligible leader replicas (KIP-455, KIP-841, KIP-858, KIP-966).
// The rules are Kafka's, so that its brokers and controllers agree.
#pragma once
#include <optional>

#include "config_view.h"
#include "operation.h"
#include "record_versions.h"

namespace tributary::control {

// The first two numbers are those of ElectLeaders.
enum class Election : int8_t {
  kPreferred = 0,
  kUnclean = 1,  // also elects a replica that may lack acknowledged records
  kOnline = 2,
};

// Brokers whose state changes in the same operation, so that the image does not have it yet.
struct BrokersInChange {
  NodeId leaving = kNoNode;    // may not lead any more
  NodeId returning = kNoNode;  // may lead again
  NodeId crashed = kNoNode;    // may have lost records, so it is not eligible
  NodeId emptied = kNoNode;    // has lost all records, so it is not even a last resort
};

// Reads the topic settings that decide which replicas may lead. Caches those of the last topic.
class PartitionRules {
 public:
  explicit PartitionRules(const OperationContext& context)
      : image_(context.image), view_(context.image, context.values, context.node) {}

  // Returns min.insync.replicas, but not more than there are replicas.
  size_t min_insync(const TopicImage& topic, const PartitionImage& partition);
  bool allows_unclean_election(const TopicImage& topic);

 private:
  void read(const TopicImage& topic);

  const Image& image_;
  const ConfigView view_;
  const TopicImage* topic_ = nullptr;
  size_t min_insync_ = 1;
  bool unclean_election_ = false;
};

class PartitionChanges {
 public:
  explicit PartitionChanges(const OperationContext& context, BrokersInChange brokers = {});

  // `wanted` is the partition's present state with the changes that the caller asks for. Adds the record and
  // returns the partition's next state, or null if nothing changes. Without `election`, the topic's
  // unclean.leader.election.enable decides. A replica that is still being added leads only if an operator
  // asks for an unclean election and no other replica can lead.
  std::optional<PartitionImage> apply(const TopicImage& topic, size_t index, PartitionImage wanted,
                                      std::optional<Election> election = std::nullopt);
  // Adds a record that changes nothing but the partition epoch.
  void raise_epoch(const TopicImage& topic, size_t index) {
    add_record(topic, index, topic.partitions[index], false);
  }

  RecordList take_records() { return std::move(records_); }

 private:
  void update_eligible(const PartitionImage& before, PartitionImage& next, size_t min_insync) const;
  void elect(const PartitionImage& before, PartitionImage& next, std::optional<Election> asked,
             bool unclean_allowed) const;
  // Returns the leader to use if no replica surely has all committed records, or kNoNode.
  NodeId find_last_resort(const PartitionImage& next, std::optional<Election> asked,
                          bool unclean_allowed) const;
  void remember_last_leader(const PartitionImage& before, PartitionImage& next) const;
  bool may_lead(const PartitionImage& partition, NodeId node) const;
  void add_record(const TopicImage& topic, size_t index, const PartitionImage& next, bool new_epoch);

  const OperationContext& context_;
  const BrokersInChange brokers_;
  const RecordVersions versions_;
  const bool elr_enabled_;
  PartitionRules rules_;
  RecordList records_;
};

bool contains(const std::vector<NodeId>& nodes, NodeId node);
std::vector<int32_t> raw_ids(const std::vector<NodeId>& nodes);

// Calls visit(topic, index, partition) for all partitions.
template <typename Visit>
void for_each_partition(const Image& image, Visit visit) {
  image.for_each_topic([&](const TopicPtr& topic) {
    for (size_t i = 0; i < topic->partitions.size(); ++i) visit(*topic, i, topic->partitions[i]);
  });
}

}  // namespace tributary::control
