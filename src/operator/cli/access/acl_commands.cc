#include "access/acl_tables.h"
#include "common/commands.h"
#include "tributary/ops/acl_verbs.h"

namespace tributary::cli {
namespace {

void add_rule_parts(CLI::App& command, AclOptions& options) {
  add_list(command, "-o,--operation", options.operations,
           "read|write|create|delete|alter|describe|describe-configs|alter-configs|cluster-action|idempotent-"
           "write|"
           "create-tokens|describe-tokens|all",
           "Operation; repeat it, or separate several by commas")
      ->delimiter(',');
  command.add_flag("--producer", options.producer,
                   "Write, describe and create the topics; write and describe the transactional ids");
  command.add_flag("--consumer", options.consumer, "Read and describe the topics; read the groups");
  add_list(command, "-t,--topic", options.topics, "TOPIC", "Topic; '*' stands for all");
  add_list(command, "-g,--group", options.groups, "GROUP", "Group; '*' stands for all");
  add_list(command, "--transactional-id", options.transactional_ids, "ID",
           "Transactional id; '*' stands for all");
  command.add_flag("--cluster", options.cluster, "The cluster itself");
  add_list(command, "--delegation-token", options.tokens, "ID", "Delegation token");
  add_list(command, "--tokens-of", options.token_owners, "PRINCIPAL",
           "The delegation tokens of a user, such as User:anna");
  command.add_flag("--prefix", options.prefix, "All resources whose names begin like this");
  add_list(command, "--host", options.hosts, "ADDRESS", "IP address or network of the client");
}

CLI::Option* add_principals(CLI::App& command, AclOptions& options) {
  return command
      .add_option("principal", options.principals,
                  "User:anna, or just anna, also with colons in the name; '*' stands for all users")
      ->type_name("PRINCIPAL");
}

void add_selection(CLI::App& command, AclOptions& options) {
  add_principals(command, options);
  add_rule_parts(command, options);
  command.add_flag("--allow", options.allow, "Only rules that allow");
  command.add_flag("--deny", options.deny, "Only rules that deny");
}

}  // namespace

void add_acl_commands(CLI::App& program, Session& session) {
  CLI::App& acl = *program.add_subcommand("acl", "Manage access rules");
  acl.require_subcommand(1);

  CLI::App& list = *acl.add_subcommand("list", "List rules; for a resource, all that cover it")->alias("ls");
  add_selection(list, bind(list, session, acl_list, print_rules));

  CLI::App& add = *acl.add_subcommand("add", "Allow or deny operations")->alias("create");
  AclOptions& added = bind(add, session, acl_add, print_rules);
  add_principals(add, added)->required();
  add_rule_parts(add, added);
  add.add_flag("--deny", added.deny, "Deny instead of allowing; a denial wins over all other rules");
  add.add_flag("--as-used", added.as_used,
               "Also allow what these users do with the resources only by allow.everyone.if.no.acl.found");
  add.add_flag("-d,--dry,--dry-run", added.dry_run,
               "Only show what would be added, and who would be locked out");
  add.add_flag("--force", added.force,
               "Go on even if the nodes' own user loses rights, or a name has a comma");

  CLI::App& remove = *acl.add_subcommand("remove", "Remove the rules that have all the named parts")
                          ->alias("rm")
                          ->alias("delete");
  AclOptions& removed = bind(remove, session, acl_remove, print_rules);
  add_selection(remove, removed);
  remove.add_flag("--all", removed.all, "Rules of all principals and resources");
  remove.add_flag("-d,--dry,--dry-run", removed.dry_run,
                  "Only show what would be removed, and who would be locked out");
  remove.add_flag("--force", removed.force, "Go on even if the nodes' own user loses rights");

  CLI::App& check = *acl.add_subcommand("check", "Tell whether a user may do something, and by which rule");
  AclOptions& checked = bind(check, session, acl_check, print_acl_verdicts);
  add_principals(check, checked)->required()->expected(1);
  add_rule_parts(check, checked);

  CLI::App& show = *acl.add_subcommand("show", "Show what a user may do, and by which rules");
  add_principals(show, bind(show, session, acl_show, print_acl_verdicts))->required()->expected(1);
}

}  // namespace tributary::cli
