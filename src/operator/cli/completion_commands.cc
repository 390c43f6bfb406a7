#include "common/commands.h"
#include "completion.h"
#include "man_page.h"

namespace tributary::cli {
namespace {

struct CompletionOptions {
  std::string shell;
};

Status print_script(Session& session, const CompletionOptions& options) {
  session.out.print(completion_script(options.shell));
  return {};
}

}  // namespace

void add_completion_commands(CLI::App& program, Session& session) {
  CLI::App& command = *program.add_subcommand("completion", "Print a completion script for your shell");
  needs_no_cluster(command, session);
  auto& options = bind(command, session, print_script);
  command.add_option("shell", options.shell, "The shell")
      ->type_name("bash|zsh|fish")
      ->required()
      ->check(CLI::IsMember({"bash", "zsh", "fish"}).description(""));
  command.footer(
      "bash: source <(tributary completion bash)\n"
      "zsh:  source <(tributary completion zsh)\n"
      "fish: tributary completion fish | source");

  CLI::App& page = *program.add_subcommand("man", "Print the manual page in roff: tributary man | man -l -");
  needs_no_cluster(page, session);
  page.callback([&program, &session] {
    session.verb = [&program](Session& running) {
      running.out.print(man_page(program));
      return Status();
    };
  });
}

}  // namespace tributary::cli
