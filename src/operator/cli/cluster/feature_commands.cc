#include "cluster/feature_tables.h"
#include "common/commands.h"
#include "tributary/ops/feature_verbs.h"

namespace tributary::cli {
namespace {

Status run_feature_change(Session& session, const FeatureChangeOptions& options) {
  TRIBUTARY_ASSIGN(const FeatureChange change, feature_change(session, options));
  if (session.report.failed()) return {};
  show_result(session, change, options, print_feature_change);
  await_feature_change(session, change);
  return {};
}

void add_feature_change(CLI::App& command, Session& session, bool downgrade) {
  auto& options = bind(command, session, run_feature_change);
  options.downgrade = downgrade;
  command.add_option("levels,--feature", options.levels, "Features and their new levels")
      ->type_name("NAME=LEVEL")
      ->required(downgrade);
  command.add_flag("-d,--dry,--dry-run", options.dry_run, "Only check the change");
  if (downgrade)
    command.add_flag("--force", options.force,
                     "Downgrade even if groups with active members use the protocol");
}

}  // namespace

void add_feature_commands(CLI::App& program, Session& session) {
  CLI::App& feature = *program.add_subcommand("feature", "Show and change the feature levels of the cluster");
  feature.require_subcommand(1);
  bind(*feature.add_subcommand("list", "List features and their levels")->alias("ls"), session, feature_list,
       print_feature_list);
  add_feature_change(
      *feature.add_subcommand(
          "upgrade", "Raise feature levels; by default, enable the new group and transaction protocols"),
      session, false);
  add_feature_change(
      *feature.add_subcommand("downgrade", "Lower feature levels, provided that no metadata is lost"),
      session, true);
}

}  // namespace tributary::cli
