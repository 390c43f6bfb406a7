#include <fmt/format.h>

#include "transactions.h"
#include "tributary/ops/txn_verbs.h"

namespace tributary::ops {
namespace {

Json transaction_json(const TransactionInfo& info) {
  Json partitions = Json::array();
  for (const auto& [topic, index] : info.partitions)
    partitions.push_back({{"topic", topic}, {"partition", index}});
  return {{"transactional_id", info.id},
          {"coordinator", info.coordinator},
          {"state", info.state},
          {"producer_id", info.producer_id},
          {"producer_epoch", info.producer_epoch},
          {"timeout_ms", info.timeout_ms},
          {"start_time_ms", info.started < 0 ? Json() : Json(info.started)},
          {"partitions", std::move(partitions)}};
}

std::string open_for(const TransactionInfo& info, TimestampMs now) {
  if (!info.is_ongoing() && !info.is_decided()) return "-";
  return fmt::format("{}s", std::max<int64_t>(0, now - info.started) / 1000);
}

Result<Json> show_coordinated(Session& session, const TxnListOptions& options) {
  const auto filter = options.all ? wire::ListTransactionsRequest{} : unfinished_transactions();
  TRIBUTARY_ASSIGN(const auto transactions, list_reachable_transactions(session, filter));
  const auto is_chosen = [&](const PartitionId& id) {
    return std::ranges::count(options.topics, id.first) > 0;
  };
  Table table({"TRANSACTIONAL-ID", "COORDINATOR", "STATE", "PRODUCER-ID", "EPOCH", "OPEN-FOR", "PARTITIONS"});
  Json json = Json::array();
  for (const TransactionInfo& one : transactions) {
    if (!options.topics.empty() && std::ranges::none_of(one.partitions, is_chosen)) continue;
    table.add({one.id, std::to_string(one.coordinator), one.state, std::to_string(one.producer_id),
               std::to_string(one.producer_epoch), open_for(one, session.now()),
               std::to_string(one.partitions.size())});
    json.push_back(transaction_json(one));
  }
  if (!session.out.json() && !table.empty()) {
    session.out.section("TRANSACTIONS");
    session.out.print(table);
  }
  return json;
}

Result<Json> show_hanging(Session& session, const TxnListOptions& options) {
  TRIBUTARY_ASSIGN(const Metadata topics, options.topics.empty()
                                              ? session.cluster().whole_metadata()
                                              : find_topics(session, options.topics, false));
  TRIBUTARY_ASSIGN(const auto judged, judge_transactions(session, topics));
  Table table({"TOPIC", "PARTITION", "FIRST-OFFSET", "PRODUCER-ID", "EPOCH", "TRANSACTIONAL-ID"});
  Json json = Json::array();
  for (const auto& [open, verdict, owner] : judged) {
    if (verdict == TxnVerdict::kCoordinated || verdict == TxnVerdict::kCopied) continue;
    const auto& [topic, index] = open.partition;
    table.add({topic, std::to_string(index), std::to_string(open.first_offset),
               std::to_string(open.producer_id), std::to_string(open.producer_epoch),
               owner ? owner->id : "-"});
    json.push_back({{"topic", topic},
                    {"partition", index},
                    {"first_offset", open.first_offset},
                    {"producer_id", open.producer_id},
                    {"producer_epoch", open.producer_epoch},
                    {"transactional_id", owner ? Json(owner->id) : Json()}});
  }
  if (const auto copied = std::ranges::count(judged, TxnVerdict::kCopied, &JudgedTransaction::verdict);
      copied > 0)
    session.report.note(fmt::format("open transactions in mirrors, which end at their source: {}", copied));
  if (!session.out.json() && !table.empty()) {
    session.out.section("HANGING");
    session.out.print(table);
    session.report.note(
        "no coordinator ends a hanging transaction: tributary txn abort -t TOPIC -p PARTITION");
  }
  return json;
}

}  // namespace

Status txn_list(Session& session, const TxnListOptions& options) {
  TRIBUTARY_ASSIGN(const Json coordinated, show_coordinated(session, options));
  const auto hanging = show_hanging(session, options);
  if (session.out.json())
    session.out.print_json({{"transactions", coordinated}, {"hanging", hanging ? *hanging : Json()}});
  if (!hanging) return tl::unexpected(hanging.error());
  return {};
}

Status txn_describe(Session& session, const TxnDescribeOptions& options) {
  TRIBUTARY_ASSIGN(const TransactionInfo info, describe_transaction(session.cluster(), options.id));
  if (session.out.json()) {
    session.out.print_json(transaction_json(info));
    return {};
  }
  session.out.print(to_lines({{"TRANSACTIONAL-ID", info.id},
                              {"COORDINATOR", std::to_string(info.coordinator)},
                              {"STATE", info.state},
                              {"PRODUCER-ID", std::to_string(info.producer_id)},
                              {"EPOCH", std::to_string(info.producer_epoch)},
                              {"TIMEOUT", fmt::format("{}s", info.timeout_ms / 1e3)},
                              {"OPEN-FOR", open_for(info, session.now())}}));
  Table table({"TOPIC", "PARTITION"});
  for (const auto& [topic, index] : info.partitions) table.add({topic, std::to_string(index)});
  if (!table.empty()) session.out.print("\n" + table.to_string());
  if (info.is_decided())
    session.report.note("the coordinator still has to write the markers of these partitions");
  return {};
}

}  // namespace tributary::ops
