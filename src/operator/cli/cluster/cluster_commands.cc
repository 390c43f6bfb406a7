#include "cluster/cluster_tables.h"
#include "common/commands.h"
#include "tributary/ops/cluster_verbs.h"
#include "tributary/ops/feature_verbs.h"

namespace tributary::cli {

void add_cluster_commands(CLI::App& program, Session& session) {
  CLI::App& cluster =
      *program.add_subcommand("cluster", "Show the state of the cluster, and change its features");
  cluster.require_subcommand(1);
  bind(*cluster.add_subcommand("info", "Show brokers, controller, features and number of topics")
            ->alias("metadata")
            ->alias("status"),
       session, cluster_info, print_cluster_info);
  CLI::App& health = *cluster.add_subcommand("health",
                                             "Check that clients can read and write, replicas are in sync, "
                                             "controllers work and disks have free space");
  auto& check = bind(health, session, cluster_health, print_health);
  health.add_flag("--brokers-only", check.brokers_only,
                  "Only warn about problems of links and the archive, as during a rolling restart");
  health
      .add_option("-w,--wait", check.wait,
                  "Wait up to this long for the cluster to become healthy, such as 30s or 5m")
      ->type_name("DURATION");
  CLI::App& feature =
      *cluster.add_subcommand("set-feature", "Change the level of a feature, such as metadata.version");
  auto& options = bind(feature, session, cluster_set_feature, print_nothing);
  feature.add_option("name", options.name, "Feature name, as listed by 'cluster info'")
      ->type_name("NAME")
      ->required();
  feature.add_option("level", options.level, "New level")->type_name("N")->check(at_least(0))->required();
  feature.add_flag("--downgrade", options.downgrade,
                   "Allow a lower level, provided that no metadata is lost");
}

}  // namespace tributary::cli
