// Reads transactions from their coordinators and from the partitions, and compares the two.
#pragma once
#include <map>
#include <set>

#include "tributary/ops/topics.h"
#include "tributary/ops/txn_verbs.h"
#include "tributary/wire/messages/list_transactions.h"

namespace tributary::ops {

Result<TransactionInfo> describe_transaction(Cluster& cluster, const std::string& id);
// Sorted by id. Fails unless all coordinators have answered.
Result<std::vector<TransactionInfo>> list_transactions(Cluster& cluster,
                                                       const wire::ListTransactionsRequest& filter);
// The same, but it reports the brokers that do not answer and goes on with the others.
Result<std::vector<TransactionInfo>> list_reachable_transactions(Session& session,
                                                                 const wire::ListTransactionsRequest& filter);
wire::ListTransactionsRequest unfinished_transactions();  // a filter
// Fails if __transaction_state is among the topics, and has a transaction that would hang without it.
Status check_no_transaction_is_lost(Cluster& cluster, const Metadata& deleted);

// What the leader of a partition has.
struct OpenTransaction {
  PartitionId partition;
  int32_t leader = -1;
  int64_t producer_id = -1;
  int32_t producer_epoch = -1;
  Offset first_offset = -1;
  int32_t coordinator_epoch = -1;
  auto operator<=>(const OpenTransaction&) const = default;
};
// Partitions that do not answer are reported.
Result<std::set<OpenTransaction>> find_open_transactions(Session& session, const Metadata& topics);
// The same, but they are left out.
Result<std::set<OpenTransaction>> find_known_open_transactions(Cluster& cluster, const Metadata& topics);
// What partitions know of a producer; `first_offset` is -1 where it has nothing open. Partitions that have no
// leader, or refuse the question, are left out.
Result<std::set<OpenTransaction>> find_producer(Cluster& cluster, const Metadata& topics,
                                                int64_t producer_id);

// Finds partitions that remember a coordinator epoch which the coordinator has not reached, for example from
// another cluster or from a marker that was written by hand. They refuse all its markers for that producer.
class MarkerRefusals {
 public:
  explicit MarkerRefusals(Cluster& cluster) : cluster_(cluster) {}
  Result<bool> refuses(const OpenTransaction& state, const std::string& id);

 private:
  Cluster& cluster_;
  std::map<int32_t, std::map<int32_t, int32_t>> epochs_;  // of __transaction_state, as each broker knows them
};

// Returns whether the topic is a mirror or is being restored.
Result<bool> is_copy_of_source(Cluster& cluster, const std::string& topic);

enum class TxnVerdict {
  kCopied,           // the topic is a mirror or is being restored, so the marker comes from its source
  kCoordinated,      // the coordinator will write the marker
  kHanging,          // nobody will
  kHangingUnfenced,  // the same, but its producer id is still in use, and has to be given up first
};
// `owner` has the same producer id. Pure.
TxnVerdict judge_transaction(const OpenTransaction& open, const std::optional<TransactionInfo>& owner,
                             bool refuses_markers);

struct JudgedTransaction {
  OpenTransaction open;
  TxnVerdict verdict;
  std::optional<TransactionInfo> owner;
};
// Returns the transactions that were open both before and after the coordinators were asked. Fails if a
// coordinator may have a transaction that it has not shown.
Result<std::vector<JudgedTransaction>> judge_transactions(Session& session, const Metadata& topics);

}  // namespace tributary::ops
