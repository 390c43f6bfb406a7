#include "commands.h"
#include "tributary/ops/apply.h"

namespace tributary::cli {

void add_apply_command(CLI::App& program, Session& session) {
  CLI::App& apply = *program.add_subcommand(
      "apply", "Create and change the topics, users, rules and quotas that files declare");
  auto& options = bind(apply, session, apply_files);
  apply.add_option("files", options.files, "YAML files, such as those of the brokers, in their order")
      ->type_name("FILE")
      ->required();
  apply.add_flag("-d,--dry,--dry-run", options.dry_run, "Only show the differences; change nothing");
  apply.add_flag("--passwords", options.passwords, "Also set the passwords of users that exist");
  apply.add_flag_callback(
      "--json", [&session] { session.options.output = "json"; }, "The same as --output json");
}

}  // namespace tributary::cli
