// Chooses the leader of a partition of which no running replica is known to be complete, by comparing the
// replicas' logs. This is the unclean recovery of KIP-966. Pure functions.
//
// A candidate is a replica that had every acknowledged record when it left the ISR. It may have lost some
// since, even without noticing. We assume that this has happened to one machine at most. So of two
// candidates one is complete, and the log with the later epoch, or with the same epoch and more records, has
// all acknowledged records that the other has.
//
// Example: brokers 1, 2 and 3 are killed, and the log of 1 is cut from 1000 to 500 records. Broker 1 alone
// proves nothing. As soon as broker 2 reports 1000 records, it is elected without waiting for broker 3.
#pragma once
#include <vector>

#include "tributary/control/log_ends.h"

namespace tributary::control {

struct ReplicaEvidence {
  NodeId id = kNoNode;
  bool is_candidate = false;
  bool was_last_leader = false;
  bool is_being_added = false;
  bool reports = false;  // false for brokers of Apache Kafka
  bool is_running = false;
  bool may_lead = false;        // it is unfenced, and its directory is online
  const LogEnd* log = nullptr;  // null until it has reported
};

struct Verdict {
  enum class Basis {
    kProven,    // the winner has every acknowledged record
    kUnproven,  // nothing says that it lacks any
    kUnclean,   // it may lack acknowledged records
  };
  NodeId winner = kNoNode;
  Basis basis = Basis::kUnclean;
  // Without a winner: the brokers that the election waits for. If there are none, it needs an operator.
  std::vector<NodeId> waits_for;
};

enum class Unclean {
  kForbidden,
  kAllowed,  // by unclean.leader.election.enable
  kAsked,    // by an operator: a replica that is being added may win, too
};

// `replicas` are in the order of preference.
Verdict elect_by_logs(const std::vector<ReplicaEvidence>& replicas, size_t min_insync, Unclean unclean);

}  // namespace tributary::control
