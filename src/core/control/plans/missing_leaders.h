// Finds leaders for the partitions that have none, by what their replicas have reported.
#pragma once
#include <string>

#include "image/replica_logs.h"
#include "plans/log_election.h"
#include "plans/partition_changes.h"

namespace tributary::control {

class MissingLeaders {
 public:
  // `context` and `logs` must outlive this object.
  MissingLeaders(const OperationContext& context, const ReplicaLogs& logs)
      : context_(context), logs_(logs), rules_(context), changes_(context) {}

  // The partition has no leader. Adds a record if the verdict has a winner.
  Verdict elect(const TopicImage& topic, size_t index, bool is_asked);
  wire::recovery::ElectionPreview preview(const TopicImage& topic, size_t index);

  RecordList take_records() { return changes_.take_records(); }
  // Lines for the log. They name the first few elections of each kind, and count the others.
  struct Notes {
    std::vector<std::string> elected;
    std::vector<std::string> unclean;
  };
  Notes take_notes();

 private:
  const LogEnd* log_of(NodeId id, const TopicImage& topic, size_t index) const;
  std::vector<ReplicaEvidence> evidence_of(const TopicImage& topic, size_t index) const;
  void note(const TopicImage& topic, size_t index, const Verdict& verdict);

  const OperationContext& context_;
  const ReplicaLogs& logs_;
  PartitionRules rules_;
  PartitionChanges changes_;
  Notes notes_;
  size_t elected_ = 0;
  size_t unclean_ = 0;
};

// One round of the elections that the controller holds by itself.
struct ElectionRound {
  RecordList records;
  MissingLeaders::Notes notes;
  std::string waiting;   // says which partitions still have no leader, and why; empty if all have one
  bool is_full = false;  // it has stopped at `most` elections
};
ElectionRound elect_missing_leaders(const OperationContext& context, const ReplicaLogs& logs, size_t most);

// For example "waits for broker 3".
std::string describe_wait(const Verdict& verdict);

}  // namespace tributary::control
