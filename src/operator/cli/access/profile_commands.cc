#include "access/profile_verbs.h"
#include "common/commands.h"

namespace tributary::cli {

void add_profile_commands(CLI::App& program, Session& session) {
  CLI::App& profile = *program.add_subcommand(
      "profile", "Manage profiles, which store the address and credentials of a cluster");
  profile.require_subcommand(1);
  needs_no_cluster(profile, session);
  const auto add_name = [](CLI::App& command, std::string& name) {
    return command.add_option("name", name, "Name of the profile")->type_name("PROFILE");
  };

  CLI::App& set = *profile.add_subcommand("set", "Create or change a profile");
  auto& wanted = bind(set, session, profile_set);
  add_name(set, wanted.name)->required();
  set.add_flag("--save-password", wanted.save_password, "Store the password itself in the profile");
  set.footer(
      "The profile stores --brokers and the TLS and authentication options. If you give\n"
      "--command-config or --profile, it starts as a copy of that file or profile.\n"
      "  tributary profile set prod -X kafka1:9093 --tls-ca ca.crt --user alice --save-password");

  bind(*profile.add_subcommand("list", "List the profiles"), session, profile_list);

  CLI::App& use =
      *profile.add_subcommand("use", "Set the default profile; without a name, clear the default");
  add_name(use, bind(use, session, profile_use).name);

  CLI::App& remove = *profile.add_subcommand("delete", "Delete a profile");
  add_name(remove, bind(remove, session, profile_delete).name)->required();
}

}  // namespace tributary::cli
