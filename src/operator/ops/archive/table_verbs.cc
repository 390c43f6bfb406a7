#include "tributary/ops/table_verbs.h"

#include <fmt/format.h>

#include "tributary/base/random.h"
#include "tributary/base/time_text.h"
#include "tributary/control/protected_topics.h"
#include "tributary/ops/archives.h"
#include "tributary/ops/configs.h"

namespace tributary::ops {
namespace {

using reports::TableFacts;
using TablesByName = std::map<std::string, TableFacts>;

Json text_or_null(const std::string& text) { return text.empty() ? Json(nullptr) : Json(text); }
Json time_or_null(TimestampMs time) { return time > 0 ? Json(to_rfc3339(time)) : Json(nullptr); }

tl::unexpected<Error> no_such_table(const std::string& topic) {
  return fail(Errc::kNotFound,
              fmt::format("there is no table {}; the topic config tributary.table creates one", topic));
}

// Has what the writers say, and the topics that ask for a table.
Result<TablesByName> read_written_tables(Session& session) {
  TRIBUTARY_ASSIGN(const auto answers, ask_every_archive(session, reports::kWrittenTables.key()));
  if (std::ranges::none_of(answers, [](const ArchiveAnswer& one) { return one.fault.empty(); }))
    return fail(Errc::kUnsupported, answers.front().fault);
  TablesByName tables;
  for (const ArchiveAnswer& answer : answers) {
    if (!answer.fault.empty()) session.report.failure(fmt::format("broker {}", answer.broker), answer.fault);
    TRIBUTARY_ASSIGN(const auto told, answer.as<reports::List<TableFacts>>());
    for (const TableFacts& one : told.items) {
      if (!tables.contains(one.topic) || (one.broker && !one.state.empty())) tables[one.topic] = one;
    }
  }
  return tables;
}

// A deleted topic has no configs. The brokers check this too.
bool is_protected_topic(Session& session, const std::string& topic) {
  Session side;
  side.open(session.cluster().options());
  const auto lists = describe_configs(side, {{ConfigResource::Type::kTopic, topic}},
                                      {std::string(control::kProtectedSetting)});
  return lists && !lists->empty() && !lists->front().empty() && lists->front().front().value == "true";
}

// What the writers say must not wait long for a store that fails.
auto ask_store_briefly(Session& session, const auto& question, const auto&... argument) {
  ClusterOptions options = session.cluster().options();
  options.timeout = std::min<decltype(options.timeout)>(options.timeout, std::chrono::seconds(12));
  Session side;
  side.open(options);
  return ask_archive(side, question, argument...);
}

// Its writer knows more than the store, unless it has only just taken the table over.
TableRow row_of(Session& session, TableFacts written, const TableFacts& stored) {
  const bool is_taken_over =
      !written.rows && !stored.state.empty() && (written.state.empty() || stored.state != "stopped");
  TableRow row{is_taken_over ? stored : written};
  row.facts.broker = written.broker;
  row.facts.problem = std::move(written.problem);
  if (row.facts.written_until > 0 && row.facts.state != "stopped")
    row.lag_seconds =
        static_cast<double>(std::max<TimestampMs>(session.now() - row.facts.written_until, 0)) / 1000;
  if (!row.facts.problem.empty())
    session.report.failure(fmt::format("table {}", written.topic), row.facts.problem);
  return row;
}

}  // namespace

Json to_json(const TableRow& row) {
  const TableFacts& facts = row.facts;
  return {{"table", facts.topic},
          {"kind", text_or_null(facts.kind)},
          {"state", facts.state},
          {"rows", or_null(facts.rows)},
          {"files", or_null(facts.files)},
          {"size_bytes", or_null(facts.bytes)},
          {"unparsed", or_null(facts.unparsed)},
          {"lag_seconds", or_null(row.lag_seconds)},
          {"complete_until", time_or_null(facts.complete_until)},
          {"broker", or_null(facts.broker)},
          {"problem", text_or_null(facts.problem)}};
}

Json to_json(const DescribedTable& table) {
  Json json = to_json(table.row), columns = Json::array();
  for (const auto& [id, name, type] : table.stored.items)
    columns.push_back({{"id", id}, {"name", name}, {"type", type}});
  json["location"] = text_or_null(table.stored.location);
  json["metadata_location"] = text_or_null(table.stored.metadata_location);
  json["snapshots"] = table.stored.snapshots > 0 ? Json(table.stored.snapshots) : Json(nullptr);
  json["former_locations"] = table.stored.former_locations;
  json["columns"] = std::move(columns);
  return json;
}

Json to_json(const VerifiedTable& table) {
  const reports::VerifiedTable& counts = table.counts;
  return {{"table", table.topic},
          {"rows", counts.rows},
          {"matched", counts.matched},
          {"missing", counts.missing},
          {"duplicated", counts.duplicated},
          {"unexpected", counts.unexpected},
          {"unchecked", counts.unchecked},
          {"examples", counts.items}};
}

Json to_json(const DroppedTable& table) { return {{"table", table.topic}, {"rows", or_null(table.rows)}}; }

Result<std::vector<TableRow>> table_list(Session& session, const TableListOptions&) {
  session.report.begin_footnotes();
  TRIBUTARY_ASSIGN(TablesByName tables, read_written_tables(session));
  const auto listed = ask_store_briefly(session, reports::kStoredTables);
  if (!listed && tables.empty()) return tl::unexpected(listed.error());
  if (!listed) session.report.failure("the list may be incomplete", listed.error().message);
  std::set<std::string> names;
  if (listed) names.insert(listed->items.begin(), listed->items.end());
  for (const std::string& name : names) tables[name].topic = name;
  std::vector<TableRow> rows;
  for (auto& [name, written] : tables) {
    const auto stored = written.rows || !listed ? reports::StoredTable()
                                                : ask_archive(session, reports::kStoredTable, {name});
    if (!stored) session.report.failure(fmt::format("table {}", name), stored.error().message);
    TableRow row = row_of(session, std::move(written), stored ? stored->facts : TableFacts());
    if (!listed && row.facts.problem.empty()) row.facts.problem = listed.error().message;
    if (row.facts.state.empty() && stored && names.contains(name)) row.facts.state = "dropping";
    if (!row.facts.state.empty()) rows.push_back(std::move(row));
  }
  if (rows.empty() && !session.report.failed())
    session.report.footnote("there are no tables; the topic config tributary.table creates one");
  return rows;
}

Result<DescribedTable> table_describe(Session& session, const TableOptions& options) {
  session.report.begin_footnotes();
  TRIBUTARY_ASSIGN(TablesByName tables, read_written_tables(session));
  const auto asked = ask_store_briefly(session, reports::kStoredTable, reports::OneTable{options.topic});
  if (!asked && tables[options.topic].state.empty()) return tl::unexpected(asked.error());
  if (std::string& problem = tables[options.topic].problem; !asked && problem.empty())
    problem = asked.error().message;
  reports::StoredTable stored = asked.value_or(reports::StoredTable());
  TableRow row = row_of(session, tables[options.topic], stored.facts);
  if (row.facts.state.empty()) {
    TRIBUTARY_ASSIGN(const auto names, ask_store_briefly(session, reports::kStoredTables));
    if (!std::ranges::contains(names.items, options.topic)) return no_such_table(options.topic);
    row.facts.topic = options.topic;
    row.facts.state = "dropping";
  }
  return DescribedTable{std::move(row), std::move(stored)};
}

Result<VerifiedTable> table_verify(Session& session, const TableOptions& options) {
  const reports::TableToVerify asked{options.topic, static_cast<int64_t>(Random::from_system().next() >> 1)};
  VerifiedTable table{options.topic, {}};
  TimestampMs undelayed = session.now();
  do {
    TRIBUTARY_ASSIGN(table.counts, ask_archive(session, reports::kVerifyTable, asked));
    if (table.counts.delay.empty()) undelayed = session.now();
    if (std::chrono::milliseconds(session.now() - undelayed) > session.cluster().options().timeout)
      return fail(Errc::kUnsupported, fmt::format("the object store has failed for longer than --timeout: {}",
                                                  table.counts.delay));
  } while (!table.counts.is_done && Cluster::pause(Deadline::max()));
  const reports::VerifiedTable& counts = table.counts;
  session.report.begin_footnotes();
  const std::string subject = fmt::format("table {}", options.topic);
  for (const std::string& example : counts.items) session.report.failure(subject, example);
  if (counts.unexpected > 0)
    session.report.failure(subject, fmt::format("{} rows match no committed record", counts.unexpected));
  if (counts.unchecked > 0)
    session.report.warn(
        fmt::format("{} rows were not checked: the archive no longer has their records, or a restore or "
                    "an unclean election has taken them from the topic",
                    counts.unchecked));
  return table;
}

Result<DroppedTable> table_drop(Session& session, const TableOptions& options) {
  TRIBUTARY_ASSIGN(const auto told, ask_every_archive(session, reports::kWrittenTables.key()));
  for (const ArchiveAnswer& answer : told) {
    const auto written = answer.as<reports::List<TableFacts>>();
    const auto asks_for_it = [&](const TableFacts& one) { return one.topic == options.topic && !one.broker; };
    if (written && std::ranges::any_of(written->items, asks_for_it))
      return fail(
          Errc::kInvalidArgument,
          fmt::format(
              "the topic {0} still asks for this table; first run 'tributary topic alter-config {0} "
              "--set tributary.table=none', or if you have just deleted it, wait until the table has stopped",
              options.topic));
  }
  TRIBUTARY_ASSIGN(const auto names, ask_archive(session, reports::kStoredTables));
  if (std::ranges::count(names.items, options.topic) == 0) return no_such_table(options.topic);
  if (is_protected_topic(session, options.topic))
    return fail(
        Errc::kInvalidArgument,
        fmt::format("the topic {} is protected; set tributary.protected=false for it first", options.topic));
  // Damaged metadata must not keep a table from being dropped.
  const auto stored = ask_archive(session, reports::kStoredTable, {options.topic});
  DroppedTable dropped{options.topic, stored ? stored->facts.rows : std::nullopt};
  if (options.dry_run) {
    session.report.expect_loss();
    session.report.warn(
        fmt::format("all files of the table {} would be deleted, including rows whose records the archive no "
                    "longer has, and former tables of that name",
                    options.topic));
    return dropped;
  }
  // Each broker is told, because one of them deletes the files.
  TRIBUTARY_ASSIGN(const auto answers, ask_every_archive(session, reports::kDropTable.key({options.topic})));
  if (std::ranges::none_of(answers, [](const ArchiveAnswer& one) { return one.fault.empty(); }))
    return fail(Errc::kUnsupported,
                fmt::format("cannot drop the table {}: {}", options.topic, answers.front().fault));
  session.report.begin_footnotes();
  session.report.footnote(
      "the brokers now delete its files; until then, 'tributary table list' shows it as dropping");
  return dropped;
}

}  // namespace tributary::ops
