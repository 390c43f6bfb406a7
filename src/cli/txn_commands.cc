#include "commands.h"
#include "tributary/ops/txn_verbs.h"

namespace tributary::cli {
namespace {

void add_txn_abort(CLI::App& txn, Session& session) {
  CLI::App& command = *txn.add_subcommand(
      "abort", "Abort the transaction of an id and fence its producer, or abort hanging transactions");
  auto& options = bind(command, session, txn_abort);
  auto* id = command.add_option("id,--transactional-id", options.id, "The transactional id")->type_name("ID");
  command.add_flag("--fence", options.fence, "Fence its producer even if no transaction is open")->needs(id);
  auto* topic = command.add_option("-t,--topic", options.topic, "Topic with a hanging transaction")
                    ->type_name("TOPIC")
                    ->excludes(id);
  topic->needs(command.add_option("-p,--partition", options.partition, "Its partition")
                   ->type_name("N")
                   ->check(at_least(0))
                   ->needs(topic));
  command.add_option("--producer-id", options.producer_id, "Abort only that of this producer")
      ->type_name("N")
      ->check(at_least(0))
      ->needs(topic);
}

}  // namespace

void add_txn_commands(CLI::App& program, Session& session) {
  CLI::App& txn = *program.add_subcommand("txn", "Show and abort transactions");
  txn.require_subcommand(1);
  CLI::App& list = *txn.add_subcommand("list", "List open transactions, and find hanging ones")->alias("ls");
  auto& listing = bind(list, session, txn_list);
  auto* all = list.add_flag("-a,--all", listing.all, "Also list ids without an open transaction");
  add_list(list, "-t,--topic", listing.topics, "TOPIC", "List only transactions in this topic")
      ->excludes(all);
  CLI::App& describe =
      *txn.add_subcommand("describe", "Show the state and the partitions of a transactional id");
  describe
      .add_option("id,--transactional-id", bind(describe, session, txn_describe).id, "The transactional id")
      ->type_name("ID")
      ->required();
  add_txn_abort(txn, session);
}

}  // namespace tributary::cli
