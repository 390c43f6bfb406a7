#include "commands.h"
#include "tributary/ops/user_verbs.h"

namespace tributary::cli {
namespace {

void add_new_password_options(CLI::App& command, UserPasswordOptions& options,
                              const std::string& mechanisms) {
  command.add_option("name", options.name, "Name of the user")->type_name("NAME")->required();
  CLI::Option* file = command
                          .add_option("--new-password-file", options.password_file,
                                      "File with the password in its first line; - is standard input")
                          ->type_name("FILE");
  command.add_flag("--generate", options.generate, "Make a random password, and print it")->excludes(file);
  add_list(command, "--mechanism", options.mechanisms, "SCRAM-SHA-256|SCRAM-SHA-512", mechanisms)
      ->transform(CLI::IsMember({"SCRAM-SHA-256", "SCRAM-SHA-512"}, CLI::ignore_case).description(""));
  command.add_option("--iterations", options.iterations, "Rounds of hashing, 4096 to 16384; default: 4096")
      ->type_name("N")
      ->check(CLI::Range(kFewestIterations, kMostIterations).description(""));
  command.footer(fmt::format("Without these options, the password comes from ${} or is asked for.",
                             kNewPasswordVariable));
}

}  // namespace

void add_user_commands(CLI::App& program, Session& session) {
  CLI::App& user = *program.add_subcommand("user", "Manage the users that log in with SCRAM");
  user.require_subcommand(1);

  CLI::App& create = *user.add_subcommand("create", "Create a user");
  add_new_password_options(create, bind(create, session, user_create), "Only this mechanism; default: both");

  CLI::App& passwd = *user.add_subcommand("passwd", "Change the password of a user");
  add_new_password_options(passwd, bind(passwd, session, user_passwd),
                           "Add this mechanism to those that the user has");

  bind(*user.add_subcommand("list", "List the users"), session, user_list);

  CLI::App& remove = *user.add_subcommand("delete", "Delete users; their open connections continue");
  remove.add_option("name", bind(remove, session, user_delete).names, "Names of the users")
      ->type_name("NAME")
      ->required();
}

}  // namespace tributary::cli
