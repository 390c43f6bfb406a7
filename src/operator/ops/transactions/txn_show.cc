#include <fmt/format.h>

#include "transactions/transactions.h"
#include "tributary/ops/txn_verbs.h"

namespace tributary::ops {
namespace {

Result<std::vector<TransactionInfo>> list_coordinated(Session& session, const TxnListOptions& options) {
  const auto filter = options.all ? wire::ListTransactionsRequest{} : unfinished_transactions();
  TRIBUTARY_ASSIGN(auto transactions, list_reachable_transactions(session, filter));
  const auto is_chosen = [&](const PartitionId& id) {
    return std::ranges::count(options.topics, id.first) > 0;
  };
  if (!options.topics.empty())
    std::erase_if(transactions,
                  [&](const auto& one) { return std::ranges::none_of(one.partitions, is_chosen); });
  return transactions;
}

Result<std::vector<HangingTransaction>> list_hanging(Session& session, const TxnListOptions& options) {
  TRIBUTARY_ASSIGN(const Metadata topics, options.topics.empty()
                                              ? session.cluster().whole_metadata()
                                              : find_topics(session, options.topics, false));
  TRIBUTARY_ASSIGN(const auto judged, judge_transactions(session, topics));
  std::vector<HangingTransaction> hanging;
  for (const auto& [open, verdict, owner] : judged) {
    if (verdict == TxnVerdict::kCoordinated || verdict == TxnVerdict::kCopied) continue;
    hanging.push_back({open.partition, open.first_offset, open.producer_id, open.producer_epoch,
                       owner ? std::optional(owner->id) : std::nullopt});
  }
  if (const auto copied = std::ranges::count(judged, TxnVerdict::kCopied, &JudgedTransaction::verdict);
      copied > 0)
    session.report.footnote(fmt::format(
        "open transactions in mirror topics, which must be ended in the source cluster: {}", copied));
  return hanging;
}

}  // namespace

Json to_json(const TransactionInfo& info) {
  Json partitions = Json::array();
  for (const auto& [topic, index] : info.partitions)
    partitions.push_back({{"topic", topic}, {"partition", index}});
  return {{"transactional_id", info.id},
          {"coordinator", info.coordinator},
          {"state", info.state},
          {"producer_id", info.producer_id},
          {"producer_epoch", info.producer_epoch},
          {"timeout_ms", info.timeout_ms},
          {"start_time_ms", null_if_negative(info.started)},
          {"partitions", std::move(partitions)}};
}

Json to_json(const HangingTransaction& hanging) {
  return {
      {"topic", hanging.partition.first},         {"partition", hanging.partition.second},
      {"first_offset", hanging.first_offset},     {"producer_id", hanging.producer_id},
      {"producer_epoch", hanging.producer_epoch}, {"transactional_id", or_null(hanging.transactional_id)}};
}

Json to_json(const TransactionList& list) {
  return {{"transactions", to_json(list.transactions)},
          {"hanging", list.hanging ? to_json(*list.hanging) : Json()}};
}

Result<TransactionList> txn_list(Session& session, const TxnListOptions& options) {
  TransactionList list;
  TRIBUTARY_ASSIGN(list.transactions, list_coordinated(session, options));
  if (auto hanging = list_hanging(session, options)) {
    list.hanging = std::move(*hanging);
  } else {
    session.report.end_early(hanging.error());
  }
  return list;
}

Result<TransactionInfo> txn_describe(Session& session, const TxnDescribeOptions& options) {
  return describe_transaction(session.cluster(), options.id);
}

}  // namespace tributary::ops
