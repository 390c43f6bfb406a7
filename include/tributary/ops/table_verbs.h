// The operations on Iceberg tables.
#pragma once
#include "tributary/ops/session.h"
#include "tributary/reports/tables.h"

namespace tributary::ops {

struct TableRow {
  reports::TableFacts facts;
  std::optional<double> lag_seconds = {};
};
Json to_json(const TableRow& row);

struct TableListOptions {};
// If a broker cannot be reached, the tables that it writes show what they have stored.
Result<std::vector<TableRow>> table_list(Session& session, const TableListOptions& options);

struct TableOptions {
  std::string topic;
  bool dry_run = false;  // of a drop
};
struct DescribedTable {
  TableRow row;
  reports::StoredTable stored;
};
Json to_json(const DescribedTable& table);
Result<DescribedTable> table_describe(Session& session, const TableOptions& options);

struct VerifiedTable {
  std::string topic;
  reports::VerifiedTable counts;
};
Json to_json(const VerifiedTable& table);
// Has a broker compare the rows with the archived records, and waits for it.
Result<VerifiedTable> table_verify(Session& session, const TableOptions& options);

struct DroppedTable {
  std::string topic;
  std::optional<int64_t> rows;
};
Json to_json(const DroppedTable& table);
// Takes the table from the catalog. The brokers then delete its files, and those of the former tables of its
// name.
Result<DroppedTable> table_drop(Session& session, const TableOptions& options);

}  // namespace tributary::ops
