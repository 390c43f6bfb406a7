#include "topics/erase_records.h"

#include "common/confirm.h"
#include "common/table_cells.h"
#include "tributary/base/time_text.h"

namespace tributary::cli {
namespace {

// Only a platform's rows name their cluster.
Table table_of_places(const std::vector<ErasureRow>& rows, std::vector<std::string> heads,
                      std::vector<std::string> (*cells_of)(const reports::ErasurePlace&)) {
  const bool has_clusters = !rows.empty() && !rows.front().cluster.empty();
  heads.insert(heads.begin(), {"TOPIC", "PLACE"});
  if (has_clusters) heads.insert(heads.begin(), "CLUSTER");
  Table table(heads);
  for (const ErasureRow& row : rows) {
    std::vector<std::string> cells{cell_of(row.topic), row.place.name};
    if (has_clusters) cells.insert(cells.begin(), row.cluster);
    cells.append_range(cells_of(row.place));
    table.add(std::move(cells));
  }
  return table;
}

void print_erasure_plan(Output& out, const ErasurePlan& plan, const EraseOptions&) {
  out.print(table_of_places(plan.rows, {"SEARCHED", "FOUND"},
                            [](const reports::ErasurePlace& place) -> std::vector<std::string> {
                              if (place.state != reports::ErasurePlace::kDone && place.searched == 0)
                                return {"-", "-"};
                              return {std::to_string(place.searched), std::to_string(place.found)};
                            }));
}

Status confirm_erasure(Session& session, const ErasurePlan& plan, const EraseOptions& options) {
  for (const ErasureRow& row : plan.rows) {
    if (row.place.state != reports::ErasurePlace::kDone)
      session.report.warn(
          printable(fmt::format("{}{}{}, {}: {}", row.cluster, row.cluster.empty() ? "" : ", ",
                                cell_of(row.topic), row.place.name, row.place.why)));
  }
  const bool asks = !session.no_confirm && is_at_terminal();
  for (const std::string& surprise : plan.surprises) {
    if (options.force) continue;
    if (!asks) return fail(Errc::kBusy, surprise + ". Nothing was erased; add --force if that is expected");
    session.report.warn(surprise);
  }
  if (session.no_confirm) return {};
  if (!asks) return fail(Errc::kInvalidArgument, "this erases records for good; add --no-confirm to proceed");
  if (!plan.surprises.empty() && !options.force) TRIBUTARY_TRY(ask_to_confirm("Is that expected?"));
  return ask_to_confirm("Erase the matching records from all these places? This cannot be undone.");
}

}  // namespace

void add_erase_options(CLI::App& command, Session& session, EraseOptions& options) {
  command
      .add_option("--filter", options.filter,
                  R"(Erase the records that match, such as json("/customer") == "4711")")
      ->type_name("FILTER");
  add_list(command, "-k,--key", options.keys, "KEY", "Erase the records with this key");
  command
      .add_option("--field", options.field,
                  "Erase the records that have one of the values in this field, such as /customer")
      ->type_name("POINTER");
  add_list(command, "--value", options.values, "VALUE", "A value of the field");
  command
      .add_option("--values-file", options.values_file,
                  "File with one key, or one value of the field, in each line")
      ->type_name("FILE");
  command.add_flag("-d,--dry,--dry-run", options.dry_run, "Only search all copies, and show what matches");
  command.add_flag("--force", options.force, "Go on although no record matches, or more than 1% of a topic");
  add_no_confirm(command, session);
  command.add_option("--wait", options.wait, "Wait up to this long for the proof; default: 10m")
      ->type_name("DURATION");
}

void print_erasure_proof(Output& out, const ErasureProof& proof, const ErasureOptions&) {
  const auto time = [](TimestampMs ms) { return ms > 0 ? to_rfc3339(ms) : "-"; };
  out.print(to_lines({{"ERASURE", proof.id},
                      {"STATE", proof.state},
                      {"PRINCIPAL", cell_of(printable(proof.principal))},
                      {"BEGUN", time(proof.begun_ms)},
                      {"ENDED", time(proof.ended_ms)}}));
  out.print("\n" + table_of_places(proof.rows, {"STATE", "ERASED"}, [](const reports::ErasurePlace& place) {
                     return std::vector{place.state, std::to_string(place.erased)};
                   }).to_string());
}

Status erase_records(Session& session, std::vector<ErasureSite>& sites, const EraseOptions& options) {
  TRIBUTARY_ASSIGN(const auto wait, parse_duration(options.wait));
  TRIBUTARY_ASSIGN(const ErasureFilter filter, filter_of(options));
  auto planned = plan_erasure(session, sites, options.topics, filter.text);
  if (!planned) return fail(planned.error().code, planned.error().message + ". No erasure has begun");
  ErasurePlan& plan = *planned;
  if (!filter.doubt.empty()) plan.surprises.insert(plan.surprises.begin(), filter.doubt);
  if (options.dry_run) {
    if (!filter.doubt.empty()) session.report.warn(filter.doubt);
    show_result(session, plan, options, print_erasure_plan);
    report_unsearched(session, plan);
    return {};
  }
  if (!session.out.json()) print_erasure_plan(session.out, plan, options);
  session.out.flush();
  TRIBUTARY_TRY(confirm_erasure(session, plan, options));
  const std::string id = new_erasure_id();
  if (const Status begun = begin_erasure(sites, plan, id, options.force); !begun)
    return fail(begun.error().code,
                fmt::format("{}; 'tributary erasure status {}' shows whether it has begun",
                            begun.error().message, id));
  session.report.note(fmt::format("erasure {} has begun; the brokers continue if you stop this command", id));
  const bool is_whole =
      std::ranges::none_of(sites, [](const ErasureSite& site) { return site.fault.has_value(); });
  TRIBUTARY_ASSIGN(const ErasureProof proof,
                   prove_erasure(session, sites, id, is_whole ? wait : wait.zero()));
  if (!is_whole)
    session.report.warn_last(fmt::format(
        "a cluster has not got the erasure. When all answer again, 'tributary platform erasure FILE {}' "
        "shows whether a link has passed it on, or whether you have to repeat this command",
        id));
  if (!session.out.json()) session.out.print("\n");
  show_result(session, proof, ErasureOptions(), print_erasure_proof);
  return {};
}

}  // namespace tributary::cli
