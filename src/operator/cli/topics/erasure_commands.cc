#include <set>

#include "common/table_cells.h"
#include "topics/erase_records.h"
#include "tributary/base/time_text.h"

namespace tributary::cli {
namespace {

void print_erasure_list(Output& out, const std::vector<ErasureProof>& proofs, const ErasureListOptions&) {
  Table table({"ERASURE", "STATE", "BEGUN", "PRINCIPAL", "TOPICS"});
  for (const ErasureProof& proof : proofs) {
    std::set<std::string> topics;
    for (const ErasureRow& row : proof.rows) topics.insert(row.topic);
    table.add({proof.id, proof.state, to_rfc3339(proof.begun_ms), cell_of(printable(proof.principal)),
               fmt::format("{}", fmt::join(topics, ","))});
  }
  print_rows(out, table);
}

ErasureOptions& take_erasure_id(CLI::App& command, ErasureOptions& options) {
  command.add_option("id", options.id, "The erasure, as 'erasure list' shows it")
      ->type_name("ID")
      ->required();
  return options;
}

Status topic_erase(Session& session, const EraseOptions& options) {
  std::vector<ErasureSite> sites;
  sites.push_back({"", Cluster(session.cluster().options())});
  return erase_records(session, sites, options);
}

}  // namespace

void add_topic_erase(CLI::App& topic, Session& session) {
  CLI::App& command =
      *topic.add_subcommand("erase", "Erase chosen records from all their copies in this cluster");
  auto& options = bind(command, session, topic_erase);
  command.add_option("topics", options.topics, "Topics with the records, also deleted ones")
      ->type_name("TOPIC")
      ->required();
  add_erase_options(command, session, options);
}

void add_erasure_commands(CLI::App& program, Session& session) {
  CLI::App& erasure = *program.add_subcommand("erasure", "Show the progress and the proof of erasures");
  erasure.require_subcommand(1);
  bind(*erasure.add_subcommand("list", "List the erasures of this cluster")->alias("ls"), session,
       erasure_list, print_erasure_list);
  CLI::App& status =
      *erasure.add_subcommand("status", "Show each place of an erasure; fail unless all are done");
  auto& shown = take_erasure_id(status, bind(status, session, erasure_status, print_erasure_proof));
  status.add_option("--wait", shown.wait, "Wait up to this long while it is pending")->type_name("DURATION");
  CLI::App& cancel = *erasure.add_subcommand("cancel", "Stop a pending erasure, and delete its filter");
  take_erasure_id(cancel, bind(cancel, session, erasure_cancel, print_erasure_proof));
}

}  // namespace tributary::cli
