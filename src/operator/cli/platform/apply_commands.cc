#include "common/commands.h"
#include "platform/apply_table.h"
#include "tributary/base/text.h"
#include "tributary/ops/apply.h"

namespace tributary::cli {
namespace {

struct ApplyCommandOptions : ApplyOptions {
  std::vector<std::string> files;
};

Result<config::Declarations> read_declarations(Report& report, const std::vector<std::string>& files) {
  auto declarations = config::load_declarations(files, config::real_surroundings());
  if (declarations) return declarations;
  for (const std::string& line : split(declarations.error().message, '\n')) report.note(printable(line));
  return fail(Errc::kInvalidArgument,
              "nothing was changed; this command expects the YAML files that brokers read with --config");
}

void print_applied(Output& out, const std::vector<AppliedDifference>& differences,
                   const ApplyCommandOptions&) {
  Table table({"TYPE", "NAME", "FIELD", "ACTUAL", "DECLARED", "STATUS"});
  for (const AppliedDifference& one : differences) table.add(applied_cells(one));
  if (!table.empty()) out.print(table);
}

Status apply_files(Session& session, const ApplyCommandOptions& options) {
  TRIBUTARY_ASSIGN(const auto declarations, read_declarations(session.report, options.files));
  if (declarations.size() == 0)
    return fail(Errc::kInvalidArgument, "these files declare no topics, users, ACLs or quotas");
  TRIBUTARY_ASSIGN(const auto differences, apply_declarations(session, declarations, options));
  show_result(session, differences, options, print_applied);
  return {};
}

}  // namespace

void add_apply_command(CLI::App& program, Session& session) {
  CLI::App& apply = *program.add_subcommand(
      "apply", "Create and update the topics, users, ACLs and quotas declared in configuration files");
  auto& options = bind(apply, session, apply_files);
  apply
      .add_option("files", options.files,
                  "YAML configuration files, in the order in which the brokers read them")
      ->type_name("FILE")
      ->required();
  apply.add_flag("-d,--dry,--dry-run", options.dry_run, "Only show the differences; change nothing");
  apply.add_flag("--passwords", options.passwords, "Also set the passwords of existing users");
  apply.add_flag(
      "--force", options.force,
      "Continue even if this changes the password of the nodes' own user, or removes its permissions");
  apply.add_flag_callback("--json", [&session] { session.options.output = "json"; }, "Same as --output json");
}

}  // namespace tributary::cli
