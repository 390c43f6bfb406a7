#include "common/confirm.h"
#include "common/table_cells.h"
#include "tributary/base/time_text.h"
#include "tributary/ops/table_verbs.h"

namespace tributary::cli {

namespace {

std::string table_lag_cell(const ops::TableRow& row) {
  return row.lag_seconds ? fmt::format("{:.1f}", *row.lag_seconds) : "-";
}

void print_table_list(Output& out, const std::vector<ops::TableRow>& rows, const ops::TableListOptions&) {
  Table table({"TABLE", "KIND", "STATE", "ROWS", "FILES", "BYTES", "LAG-SECONDS"});
  for (const ops::TableRow& row : rows) {
    const reports::TableFacts& facts = row.facts;
    table.add({facts.topic, cell_of(facts.kind), facts.state, cell_of(facts.rows), cell_of(facts.files),
               cell_of(facts.bytes), table_lag_cell(row)});
  }
  print_rows(out, table);
}

void print_described_table(Output& out, const ops::DescribedTable& described, const ops::TableOptions&) {
  const reports::TableFacts& facts = described.row.facts;
  std::vector<std::pair<std::string, std::string>> lines{
      {"TABLE", facts.topic},
      {"KIND", cell_of(facts.kind)},
      {"STATE", facts.state},
      {"ROWS", cell_of(facts.rows)},
      {"UNPARSED", cell_of(facts.unparsed)},
      {"FILES", cell_of(facts.files)},
      {"BYTES", cell_of(facts.bytes)},
      {"LAG-SECONDS", table_lag_cell(described.row)},
      {"COMPLETE-UNTIL", facts.complete_until > 0 ? to_rfc3339(facts.complete_until) : "-"},
      {"BROKER", cell_of(facts.broker)},
      {"LOCATION", cell_of(described.stored.location)},
      {"METADATA", cell_of(described.stored.metadata_location)}};
  for (const std::string& former : described.stored.former_locations)
    lines.emplace_back("FORMER-TABLE", former);
  out.print(to_lines(lines));
  Table columns({"ID", "COLUMN", "TYPE"});
  for (const auto& [id, name, type] : described.stored.items) columns.add({std::to_string(id), name, type});
  if (!columns.empty()) out.print("\n" + columns.to_string());
}

void print_verified_table(Output& out, const ops::VerifiedTable& verified, const ops::TableOptions&) {
  Table table({"TABLE", "ROWS", "MATCHED", "MISSING", "DUPLICATED", "UNEXPECTED", "UNCHECKED"});
  std::vector<std::string> cells{verified.topic};
  const reports::VerifiedTable& counts = verified.counts;
  for (const int64_t count :
       {counts.rows, counts.matched, counts.missing, counts.duplicated, counts.unexpected, counts.unchecked})
    cells.push_back(std::to_string(count));
  table.add(std::move(cells));
  out.print(table);
}

void print_dropped_table(Output& out, const ops::DroppedTable& dropped, const ops::TableOptions& options) {
  Table table({"TABLE", "ROWS", "STATUS"});
  table.add({dropped.topic, cell_of(dropped.rows), options.dry_run ? "WOULD-DROP" : "DROPPED"});
  out.print(table);
}

ops::TableOptions& take_table_name(CLI::App& command, ops::TableOptions& options) {
  command.add_option("topic", options.topic, "Topic whose table is meant")->type_name("TOPIC")->required();
  return options;
}

}  // namespace

void add_table_commands(CLI::App& program, Session& session) {
  CLI::App& table = *program.add_subcommand("table", "Show, verify and drop the Iceberg tables of topics");
  table.require_subcommand(1);
  bind(*table.add_subcommand("list", "List the tables with their size, lag and problems")->alias("ls"),
       session, ops::table_list, print_table_list);
  CLI::App& describe = *table.add_subcommand("describe", "Show the state, location and columns of a table");
  take_table_name(describe, bind(describe, session, ops::table_describe, print_described_table));
  CLI::App& verify =
      *table.add_subcommand("verify", "Compare the rows of a table with the archived records of its topic");
  take_table_name(verify, bind(verify, session, ops::table_verify, print_verified_table));
  CLI::App& drop =
      *table.add_subcommand("drop", "Delete a table that its topic no longer asks for, with all its files");
  auto& dropped = take_table_name(drop, bind_confirmed(drop, session, ops::table_drop, print_dropped_table));
  drop.add_flag("-d,--dry,--dry-run", dropped.dry_run, "Only show what would be deleted");
}

}  // namespace tributary::cli
