#include "groups/txn_tables.h"

#include "common/table_cells.h"

#include <fmt/format.h>

namespace tributary::cli {
namespace {

std::string open_for(const TransactionInfo& info, TimestampMs now) {
  if (!info.is_ongoing() && !info.is_decided()) return "-";
  return fmt::format("{}s", std::max<int64_t>(0, now - info.started) / 1000);
}

}  // namespace

void print_transactions(Output& out, const TransactionList& list, const TimestampMs& now) {
  Table table({"TRANSACTIONAL-ID", "COORDINATOR", "STATE", "PRODUCER-ID", "EPOCH", "OPEN-FOR", "PARTITIONS"});
  for (const TransactionInfo& one : list.transactions) {
    table.add({one.id, std::to_string(one.coordinator), one.state, std::to_string(one.producer_id),
               std::to_string(one.producer_epoch), open_for(one, now),
               std::to_string(one.partitions.size())});
  }
  if (!table.empty()) {
    out.section("TRANSACTIONS");
    out.print(table);
  }
  if (!list.hanging || list.hanging->empty()) return;
  Table hanging({"TOPIC", "PARTITION", "FIRST-OFFSET", "PRODUCER-ID", "EPOCH", "TRANSACTIONAL-ID"});
  for (const HangingTransaction& one : *list.hanging) {
    hanging.add({one.partition.first, std::to_string(one.partition.second), std::to_string(one.first_offset),
                 std::to_string(one.producer_id), std::to_string(one.producer_epoch),
                 one.transactional_id.value_or("-")});
  }
  out.section("HANGING");
  out.print(hanging);
}

void print_transaction(Output& out, const TransactionInfo& info, const TimestampMs& now) {
  out.print(to_lines({{"TRANSACTIONAL-ID", info.id},
                      {"COORDINATOR", std::to_string(info.coordinator)},
                      {"STATE", info.state},
                      {"PRODUCER-ID", std::to_string(info.producer_id)},
                      {"EPOCH", std::to_string(info.producer_epoch)},
                      {"TIMEOUT", fmt::format("{}s", info.timeout_ms / 1e3)},
                      {"OPEN-FOR", open_for(info, now)}}));
  Table table({"TOPIC", "PARTITION"});
  for (const auto& [topic, index] : info.partitions) table.add({topic, std::to_string(index)});
  if (!table.empty()) out.print("\n" + table.to_string());
}

void print_aborted_transactions(Output& out, const TxnAbortResult& result, const TxnAbortOptions& options) {
  if (!result.hanging) return;
  Table table({"PRODUCER-ID", "FIRST-OFFSET", "STATUS"});
  for (const AbortedTransaction& one : *result.hanging)
    table.add({std::to_string(one.producer_id), std::to_string(one.first_offset),
               options.dry_run ? "VALID" : "ABORTED"});
  print_rows(out, table);
}

}  // namespace tributary::cli
