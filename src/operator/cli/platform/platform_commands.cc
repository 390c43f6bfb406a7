#include "common/commands.h"
#include "platform/platform_erase.h"
#include "platform/platform_failover.h"
#include "platform/platform_recover.h"
#include "platform/platform_verbs.h"

namespace tributary::cli {
namespace {

// Returns --secrets.
CLI::Option* add_platform_options(CLI::App& command, PlatformOptions& options, const std::string& secrets) {
  command.add_option("file", options.file, "The platform file, such as config/platform.yaml")
      ->type_name("FILE")
      ->required();
  return command.add_option("--secrets", options.secrets, secrets)->type_name("DIR");
}

void add_platform_render(CLI::App& platform, Session& session) {
  CLI::App& command = *platform.add_subcommand(
      "render", "Generate the configuration files for brokers, Marathon, Helm, Salt and Prometheus");
  auto& options = bind(command, session, platform_render);
  add_platform_options(command, options, "Write nothing unless this directory contains all required secrets");
  command.add_option("--dir", options.directory, "Output directory")->type_name("DIR")->required();
  command.add_flag("--check", options.check,
                   "Write nothing; fail if the files in the directory are not up to date");
  command.add_flag("--force", options.force, "Replace files that were edited by hand");
}

void add_platform_recover(CLI::App& platform, Session& session) {
  CLI::App& command = *platform.add_subcommand(
      "recover", "Restore a lost cluster from the archive, and then recover its links");
  auto& options = bind(command, session, platform_recover);
  add_platform_options(command, options, "Authenticate as admin with the secrets in this directory");
  command
      .add_option("name", options.name,
                  "The cluster to recover, which must be running with empty data directories")
      ->type_name("NAME")
      ->required();
  command.add_option("--cluster", options.cluster, "Cluster ID of the lost cluster; default: the current ID")
      ->type_name("ID");
  command.add_flag("-d,--dry,--dry-run", options.dry_run,
                   "Only show what would be restored, and what is lost");
}

void add_region_options(CLI::App& command, PlatformMoveOptions& options) {
  add_platform_options(command, options, "Authenticate as admin with the secrets in this directory");
  command.add_option("region", options.region, "The cluster whose topics are mirrored")
      ->type_name("REGION")
      ->required();
  command
      .add_option("--central", options.central, "The cluster with the mirrors; required if several have some")
      ->type_name("NAME");
  command.add_flag("-d,--dry,--dry-run", options.dry_run, "Only show what would happen; change nothing");
}

void add_platform_failover(CLI::App& platform, Session& session) {
  CLI::App& over = *platform.add_subcommand(
      "failover", "Let the central cluster take over the mirrored topics of a region");
  auto& failover = bind(over, session, platform_failover);
  add_region_options(over, failover);
  over.add_flag("--handover", failover.handover,
                "The region is running: end its writes, and copy all its records first");
  CLI::App& back = *platform.add_subcommand(
      "failback", "Return the topics to their region, and save the records that only it had");
  auto& failback = bind(back, session, platform_failback);
  add_region_options(back, failback);
  back.add_flag("--force", failback.force,
                "Abort the region's open transactions instead of waiting for them");
}

void add_platform_leftovers(CLI::App& platform, Session& session) {
  CLI::App& command = *platform.add_subcommand(
      "leftovers", "Print the records that a recovered cluster has lost but other clusters still have");
  auto& options = bind(command, session, platform_leftovers);
  add_platform_options(command, options, "Authenticate as admin with the secrets in this directory");
  command.add_option("name", options.name, "The cluster that was recovered")->type_name("NAME")->required();
}

void add_platform_secrets(CLI::App& platform, Session& session) {
  CLI::App& command = *platform.add_subcommand("secrets", "Generate missing passwords and certificates");
  auto& options = bind(command, session, platform_secrets);
  add_platform_options(command, options, "Directory for the secrets")->required();
  command.add_flag("--renew", options.renew, "Also renew all certificates for one year");
}

void add_platform_apply(CLI::App& platform, Session& session) {
  CLI::App& command = *platform.add_subcommand(
      "apply", "Apply the platform file's topics, users, ACLs, quotas and links to all clusters");
  auto& options = bind(command, session, platform_apply);
  add_platform_options(command, options,
                       "Directory with the secrets, used to authenticate as admin and to create users");
  command.add_flag("-d,--dry,--dry-run", options.dry_run, "Only show the differences; change nothing");
}

void add_platform_status(CLI::App& platform, Session& session) {
  CLI::App& command = *platform.add_subcommand(
      "status", "Show the state of all clusters and links; fail if any of them has a problem");
  auto& options = bind(command, session, platform_status);
  add_platform_options(
      command, options,
      "Authenticate as admin with the secrets in this directory, instead of --user or a profile");
  command
      .add_option("--wait", options.wait, "Wait up to this long for all clusters and links to become healthy")
      ->type_name("DURATION");
  command.add_flag("--strict", options.strict, "Also fail on any difference from the platform file");
}

void add_platform_verify(CLI::App& platform, Session& session) {
  CLI::App& command = *platform.add_subcommand(
      "verify", "Check that each record appears exactly once in its target topic and in the hourly files");
  auto& options = bind(command, session, platform_verify);
  add_platform_options(command, options, "Authenticate as admin with the secrets in this directory");
  command.add_option("--from", options.from, "Check only records from this time on")->type_name("TIME");
  command
      .add_option("--to", options.to, "End each partition at its first record or marker from this time on")
      ->type_name("TIME");
  command.add_flag("--deep", options.deep, "Also read and compare all records and rows");
}

void add_platform_erase(CLI::App& platform, Session& session) {
  CLI::App& erase =
      *platform.add_subcommand("erase", "Erase chosen records from all their copies in all clusters");
  auto& options = bind(erase, session, platform_erase);
  erase
      .add_option("topics", options.topics,
                  "The platform file, unless it is ./platform.yaml, and then the topics")
      ->type_name("FILE")
      ->required();
  erase.add_option("--secrets", options.secrets, "Authenticate as admin with the secrets in this directory")
      ->type_name("DIR");
  add_erase_options(erase, session, options);
  CLI::App& status = *platform.add_subcommand(
      "erasure", "Show each place of an erasure in all clusters; fail unless all are done");
  auto& shown = bind(status, session, platform_erasure);
  add_platform_options(status, shown, "Authenticate as admin with the secrets in this directory");
  status.add_option("id", shown.id, "The erasure")->type_name("ID")->required();
  status.add_option("--wait", shown.wait, "Wait up to this long while it is pending")->type_name("DURATION");
}

}  // namespace

void add_platform_commands(CLI::App& program, Session& session) {
  CLI::App& platform =
      *program.add_subcommand("platform", "Deploy and monitor several clusters from one platform file");
  platform.require_subcommand(1);
  needs_no_cluster(platform, session);
  add_platform_render(platform, session);
  add_platform_secrets(platform, session);
  add_platform_apply(platform, session);
  add_platform_failover(platform, session);
  add_platform_recover(platform, session);
  add_platform_leftovers(platform, session);
  add_platform_status(platform, session);
  add_platform_verify(platform, session);
  add_platform_erase(platform, session);
}

}  // namespace tributary::cli
