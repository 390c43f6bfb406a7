// Works out the next state of partitions when replicas, an ISR or the state of a broker changes: completes
// reassignments, elects leaders and keeps the eligible leader replicas (KIP-455, KIP-841, KIP-858, KIP-966).
// The rules are Kafka's, so that its brokers and controllers agree.
//
// Three lists name the replicas that had every committed record. Members of the ISR and eligible leader
// replicas still have them. Those in last_known_elr have crashed since, so their logs have to prove it. While
// there is no leader, that list begins with the last one, as in Kafka.
#pragma once
#include <optional>

#include "image/config_view.h"
#include "image/record_versions.h"
#include "plans/operation.h"
#include "tributary/base/node_ids.h"

namespace tributary::control {

// The first two numbers are those of ElectLeaders.
enum class Election : int8_t {
  kPreferred = 0,
  kUnclean = 1,  // also elects a replica that may lack acknowledged records; see MissingLeaders
  kOnline = 2,   // keeps the leader if it can
};

// Brokers whose state changes in the same operation, so that the image does not have it yet.
struct BrokersInChange {
  std::vector<NodeId> leaving = {};  // may not lead any more
  NodeId returning = kNoNode;        // may lead again
  NodeId crashed = kNoNode;          // may have lost records, so it is not eligible
  NodeId emptied = kNoNode;          // has lost all records
  bool reports_loss = false;         // the crashed or emptied broker will tell what its logs have
  bool fences_fetches = false;       // a new leader epoch makes its earlier fetches invalid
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
  // returns the partition's next state, or null if nothing changes. If no replica is known to be complete,
  // the partition has no leader until MissingLeaders finds one.
  std::optional<PartitionImage> apply(const TopicImage& topic, size_t index, PartitionImage wanted,
                                      Election election = Election::kOnline);
  // Gives a partition without a leader the one that an election by logs has chosen.
  void appoint(const TopicImage& topic, size_t index, NodeId leader, bool is_complete);
  bool may_lead(const PartitionImage& partition, NodeId node) const;
  // Adds a record that changes nothing but the partition epoch.
  void raise_epoch(const TopicImage& topic, size_t index) {
    add_record(topic, index, topic.partitions[index], false);
  }
  // The same, and the leader begins a new epoch.
  void raise_leader_epoch(const TopicImage& topic, size_t index) {
    add_record(topic, index, topic.partitions[index], true);
  }

  RecordList take_records() { return std::move(records_); }

 private:
  void update_eligible(const PartitionImage& before, PartitionImage& next, size_t min_insync) const;
  void elect(const PartitionImage& before, PartitionImage& next, Election election) const;
  void keep_last_isr(const PartitionImage& before, PartitionImage& next) const;
  void remember_last_leader(const PartitionImage& before, PartitionImage& next) const;
  bool gives_evidence(const PartitionImage& partition, NodeId node) const;
  bool stays_candidate(const PartitionImage& partition, NodeId node) const;
  std::optional<PartitionImage> finish(const TopicImage& topic, size_t index, PartitionImage next);
  void add_record(const TopicImage& topic, size_t index, const PartitionImage& next, bool new_epoch);

  const OperationContext& context_;
  const BrokersInChange brokers_;
  const RecordVersions versions_;
  const bool elr_enabled_;
  PartitionRules rules_;
  RecordList records_;
};

bool contains(const std::vector<NodeId>& nodes, NodeId node);
// A replica that leaves a partition deletes its log. Returns false if fewer than `min_insync` copies of the
// committed records would remain because of that.
bool can_do_without(const std::vector<NodeId>& leaving, const PartitionImage& before,
                    const PartitionImage& next, size_t min_insync);

// Calls visit(topic, index, partition) for all partitions.
template <typename Visit>
void for_each_partition(const Image& image, Visit visit) {
  image.for_each_topic([&](const TopicPtr& topic) {
    for (size_t i = 0; i < topic->partitions.size(); ++i) visit(*topic, i, topic->partitions[i]);
  });
}

}  // namespace tributary::control
