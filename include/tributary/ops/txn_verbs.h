// Declares the verbs of `tributary txn`.
#pragma once
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tributary/ops/topics.h"

namespace tributary::ops {

// What a coordinator has.
struct TransactionInfo {
  std::string id;
  int32_t coordinator = -1;
  std::string state;
  int64_t producer_id = -1;
  int32_t producer_epoch = -1;
  int32_t timeout_ms = 0;
  TimestampMs started = kNoTimestamp;
  std::set<PartitionId> partitions = {};

  bool is_ongoing() const { return state == "Ongoing"; }
  bool is_decided() const { return state.starts_with("Prepare"); }  // its markers are being written
};
Json to_json(const TransactionInfo& info);

struct TxnListOptions {
  bool all = false;
  std::vector<std::string> topics;
};
struct HangingTransaction {
  PartitionId partition;
  Offset first_offset = -1;
  int64_t producer_id = -1;
  int32_t producer_epoch = -1;
  std::optional<std::string> transactional_id;
};
struct TransactionList {
  std::vector<TransactionInfo> transactions;
  std::optional<std::vector<HangingTransaction>> hanging;  // missing if the report has ended early
};
Json to_json(const HangingTransaction& hanging);
Json to_json(const TransactionList& list);
Result<TransactionList> txn_list(Session& session, const TxnListOptions& options);

struct TxnDescribeOptions {
  std::string id;
};
Result<TransactionInfo> txn_describe(Session& session, const TxnDescribeOptions& options);

struct TxnAbortOptions {
  std::string id;
  bool fence = false;  // also if no transaction is open
  // In place of an id:
  std::string topic;
  int32_t partition = 0;
  int64_t producer_id = -1;  // -1: any
  bool dry_run = false;
};
struct AbortedTransaction {
  int64_t producer_id = -1;
  Offset first_offset = -1;
};
// Has at most one of the two. It has neither if the report says why the partition could not be read.
struct TxnAbortResult {
  std::optional<TransactionInfo> fenced;  // as it was before
  std::optional<std::vector<AbortedTransaction>> hanging;
};
Json to_json(const AbortedTransaction& aborted);
Json to_json(const TxnAbortResult& result);
Result<TxnAbortResult> txn_abort(Session& session, const TxnAbortOptions& options);

}  // namespace tributary::ops
