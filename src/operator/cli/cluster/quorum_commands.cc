#include "cluster/cluster_tables.h"
#include "common/commands.h"
#include "tributary/ops/quorum_verbs.h"

namespace tributary::cli {

void add_quorum_commands(CLI::App& program, Session& session) {
  CLI::App& quorum = *program.add_subcommand("quorum", "Show and change the controller quorum");
  quorum.require_subcommand(1);
  bind(*quorum.add_subcommand("describe",
                              "Show the controllers and their replication progress on the metadata log"),
       session, quorum_describe, print_quorum);

  CLI::App& add = *quorum.add_subcommand("add", "Add a running controller to the voters");
  auto& added = bind(add, session, quorum_add, print_nothing<VoterChange, QuorumAddOptions>);
  add.add_option("node", added.node, "Node ID")->type_name("ID")->check(at_least(0))->required();
  add.add_option("address", added.address, "Address of its controller listener")
      ->type_name("HOST:PORT")
      ->required();
  add.add_flag("-d,--dry,--dry-run", added.dry_run, "Only check whether it can become a voter");

  CLI::App& remove = *quorum.add_subcommand("remove", "Remove a controller from the voters");
  auto& removed = bind(remove, session, quorum_remove, print_nothing<VoterChange, QuorumRemoveOptions>);
  remove.add_option("node", removed.node, "Node ID")->type_name("ID")->check(at_least(0))->required();
  remove
      .add_option("--directory-id", removed.directory_id,
                  "Directory ID of the voter; required if two voters have this node ID")
      ->type_name("UUID");
  remove.add_flag("-d,--dry,--dry-run", removed.dry_run, "Only check whether it can be removed");
}

}  // namespace tributary::cli
