// Builds the records for a change in a broker's state: the broker leaves ISRs, and partitions get new
// leaders. The record about the broker itself has the same place as in Kafka, because brokers replay the
// records one by one.
#pragma once
#include "plans/operation.h"

namespace tributary::control {

// Only fences or unfences the broker. Its partitions stay as they are.
RecordList set_fenced(const BrokerImage& broker, bool fenced);
// Takes the brokers out of all ISRs in one step, so that none of them is given a partition of another. Then
// fences them.
RecordList fence_brokers(const OperationContext& context, const std::vector<NodeId>& brokers);
// Unfences the broker. It becomes the leader of partitions that have waited for it.
RecordList unfence_broker(const OperationContext& context, const BrokerImage& broker);
// Takes the broker out of all ISRs, so that others lead its partitions and it can stop.
RecordList begin_controlled_shutdown(const OperationContext& context, const BrokerImage& broker);
// How a broker's process has ended.
enum class ProcessEnd {
  kClean,
  kCrash,      // may lack records, so it is not eligible to lead
  kEmptyDisk,  // lacks all records
};
// `reports_logs`: the next process will tell what its logs have.
RecordList end_process(const OperationContext& context, NodeId broker, ProcessEnd end, bool reports_logs);
// `offline` are the directories that have failed. Returns no records if the image lacks them already.
RecordList lose_directories(const OperationContext& context, const BrokerImage& broker,
                            std::span<const Uuid> offline);
RecordList cordon_directories(const OperationContext& context, const BrokerImage& broker,
                              const std::vector<Uuid>& cordoned);
// Another broker takes over the replicas of this one, which is lost.
RecordList mark_replaced(const BrokerImage& broker);
// Takes the broker out of the cluster, with its settings.
RecordList unregister_broker(const OperationContext& context, const BrokerImage& broker);

}  // namespace tributary::control
