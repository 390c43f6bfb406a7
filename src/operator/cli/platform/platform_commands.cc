#include "common/commands.h"
#include "platform/platform_recover.h"
#include "platform/platform_verbs.h"

namespace tributary::cli {
namespace {

// Returns --secrets.
CLI::Option* add_platform_options(CLI::App& command, PlatformOptions& options, const std::string& secrets) {
  command.add_option("file", options.file, "The description, such as config/platform.yaml")
      ->type_name("FILE")
      ->required();
  return command.add_option("--secrets", options.secrets, secrets)->type_name("DIR");
}

void add_platform_render(CLI::App& platform, Session& session) {
  CLI::App& command =
      *platform.add_subcommand("render", "Write the files for brokers, Marathon, Helm, Salt and Prometheus");
  auto& options = bind(command, session, platform_render);
  add_platform_options(command, options, "Write nothing unless this folder has all secrets");
  command.add_option("--dir", options.directory, "Folder for the files")->type_name("DIR")->required();
  command.add_flag("--check", options.check, "Write nothing, and fail if the folder differs");
  command.add_flag("--force", options.force, "Replace files that were edited by hand");
}

void add_platform_recover(CLI::App& platform, Session& session) {
  CLI::App& command =
      *platform.add_subcommand("recover", "Bring a lost cluster back from the archive, and then its links");
  auto& options = bind(command, session, platform_recover);
  add_platform_options(command, options, "Log in as admin with the secrets in this folder");
  command.add_option("name", options.name, "The cluster, which has started empty")
      ->type_name("NAME")
      ->required();
  command.add_option("--cluster", options.cluster, "Id that the lost cluster had; default: the same")
      ->type_name("ID");
  command.add_flag("-d,--dry,--dry-run", options.dry_run,
                   "Only show what would be restored, and what is lost");
}

void add_platform_leftovers(CLI::App& platform, Session& session) {
  CLI::App& command = *platform.add_subcommand(
      "leftovers", "Print the records that a recovered cluster has lost, but other clusters have");
  auto& options = bind(command, session, platform_leftovers);
  add_platform_options(command, options, "Log in as admin with the secrets in this folder");
  command.add_option("name", options.name, "The cluster that was recovered")->type_name("NAME")->required();
}

void add_platform_secrets(CLI::App& platform, Session& session) {
  CLI::App& command =
      *platform.add_subcommand("secrets", "Create the passwords and certificates that are missing");
  auto& options = bind(command, session, platform_secrets);
  add_platform_options(command, options, "Folder for the secrets")->required();
  command.add_flag("--renew", options.renew, "Also issue all certificates again, for a year");
}

void add_platform_apply(CLI::App& platform, Session& session) {
  CLI::App& command =
      *platform.add_subcommand("apply", "Change the topics, users, rules, quotas and links of all clusters");
  auto& options = bind(command, session, platform_apply);
  add_platform_options(command, options,
                       "Log in as admin, and create users, with the secrets in this folder");
  command.add_flag("-d,--dry,--dry-run", options.dry_run, "Only show the differences; change nothing");
}

void add_platform_status(CLI::App& platform, Session& session) {
  CLI::App& command =
      *platform.add_subcommand("status", "Show all clusters and links; fail unless all is well");
  auto& options = bind(command, session, platform_status);
  add_platform_options(command, options,
                       "Log in as admin with the secrets in this folder, in place of --user or a profile");
  command.add_option("--wait", options.wait, "Wait this long until all is well")->type_name("DURATION");
  command.add_flag("--strict", options.strict, "Also fail for each difference from the description");
}

void add_platform_verify(CLI::App& platform, Session& session) {
  CLI::App& command = *platform.add_subcommand(
      "verify", "Check that each record is once in its target and in the hourly files");
  auto& options = bind(command, session, platform_verify);
  add_platform_options(command, options, "Log in as admin with the secrets in this folder");
  command.add_option("--from", options.from, "Begin with the records of this time")->type_name("TIME");
  command.add_option("--to", options.to, "End before the records of this time")->type_name("TIME");
  command.add_flag("--deep", options.deep, "Also read and compare all records and rows");
}

}  // namespace

void add_platform_commands(CLI::App& program, Session& session) {
  CLI::App& platform =
      *program.add_subcommand("platform", "Deploy and watch several clusters by one description");
  platform.require_subcommand(1);
  needs_no_cluster(platform, session);
  add_platform_render(platform, session);
  add_platform_secrets(platform, session);
  add_platform_apply(platform, session);
  add_platform_recover(platform, session);
  add_platform_leftovers(platform, session);
  add_platform_status(platform, session);
  add_platform_verify(platform, session);
}

}  // namespace tributary::cli
