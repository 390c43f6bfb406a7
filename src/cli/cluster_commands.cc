#include "cluster_verbs.h"
#include "commands.h"

namespace tributary::cli {

void add_cluster_commands(CLI::App& program, Session& session) {
  CLI::App& cluster = *program.add_subcommand("cluster", "Show the state of the cluster");
  cluster.require_subcommand(1);
  bind(*cluster.add_subcommand("info", "Show brokers, controller, features and number of topics")
            ->alias("metadata"),
       session, cluster_info);
  CLI::App& health = *cluster.add_subcommand(
      "health",
      "Check that clients can read and write, replicas are in sync, voters work and disks have room");
  health
      .add_option("-w,--wait", bind(health, session, cluster_health).wait,
                  "Wait up to this long for the cluster to become healthy, such as 30s or 5m")
      ->type_name("DURATION");
}

}  // namespace tributary::cli
