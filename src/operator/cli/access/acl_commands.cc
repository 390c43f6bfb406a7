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
           "Operation; repeat the option, or separate several operations with commas")
      ->delimiter(',');
  command.add_flag("--producer", options.producer,
                   "Producer permissions: write, describe and create on the topics; write and describe on "
                   "the transactional IDs");
  command.add_flag("--consumer", options.consumer,
                   "Consumer permissions: read and describe on the topics; read on the groups");
  add_list(command, "-t,--topic", options.topics, "TOPIC", "Topic; '*' matches all topics");
  add_list(command, "-g,--group", options.groups, "GROUP", "Group; '*' matches all groups");
  add_list(command, "--transactional-id", options.transactional_ids, "ID",
           "Transactional ID; '*' matches all IDs");
  command.add_flag("--cluster", options.cluster, "The cluster resource");
  add_list(command, "--delegation-token", options.tokens, "ID", "Delegation token");
  add_list(command, "--tokens-of", options.token_owners, "PRINCIPAL",
           "The delegation tokens of a user, such as User:anna");
  command.add_flag("--prefix", options.prefix, "Treat the resource names as prefixes");
  add_list(command, "--host", options.hosts, "ADDRESS", "IP address or network of the client");
}

CLI::Option* add_principals(CLI::App& command, AclOptions& options) {
  return command
      .add_option(
          "principal", options.principals,
          "Principal, such as User:anna or just anna; the name may contain colons; '*' matches all users")
      ->type_name("PRINCIPAL");
}

void add_selection(CLI::App& command, AclOptions& options) {
  add_principals(command, options);
  add_rule_parts(command, options);
  command.add_flag("--allow", options.allow, "Only ACLs that allow");
  command.add_flag("--deny", options.deny, "Only ACLs that deny");
}

}  // namespace

void add_acl_commands(CLI::App& program, Session& session) {
  CLI::App& acl = *program.add_subcommand("acl", "Manage access control lists (ACLs)");
  acl.require_subcommand(1);

  CLI::App& list =
      *acl.add_subcommand("list", "List ACLs; for a resource, list all ACLs that apply to it")->alias("ls");
  add_selection(list, bind(list, session, acl_list, print_rules));

  CLI::App& add = *acl.add_subcommand("add", "Add ACLs that allow or deny operations")->alias("create");
  AclOptions& added = bind(add, session, acl_add, print_rules);
  add_principals(add, added)->required();
  add_rule_parts(add, added);
  add.add_flag("--deny", added.deny, "Deny the operations; a deny ACL overrides all allow ACLs");
  add.add_flag("--as-used", added.as_used,
               "Also allow each principal the operations that it has been performing on these resources "
               "without an ACL, while allow.everyone.if.no.acl.found was set");
  add.add_flag("-d,--dry,--dry-run", added.dry_run,
               "Only show what would be added, and who would be locked out");
  add.add_flag("--force", added.force,
               "Continue even if the nodes' own principal loses permissions, or a name contains a comma");

  CLI::App& remove = *acl.add_subcommand("remove", "Remove the ACLs that match all given filters")
                          ->alias("rm")
                          ->alias("delete");
  AclOptions& removed = bind(remove, session, acl_remove, print_rules);
  add_selection(remove, removed);
  remove.add_flag("--all", removed.all, "Remove the ACLs of all principals and resources");
  remove.add_flag("-d,--dry,--dry-run", removed.dry_run,
                  "Only show what would be removed, and who would be locked out");
  remove.add_flag("--force", removed.force, "Continue even if the nodes' own principal loses permissions");

  CLI::App& check = *acl.add_subcommand(
      "check", "Check whether a principal may perform an operation, and show the deciding ACL");
  AclOptions& checked = bind(check, session, acl_check, print_acl_verdicts);
  add_principals(check, checked)->required()->expected(1);
  add_rule_parts(check, checked);

  CLI::App& show =
      *acl.add_subcommand("show", "Show the permissions of a principal, and the ACLs behind them");
  add_principals(show, bind(show, session, acl_show, print_acl_verdicts))->required()->expected(1);
}

}  // namespace tributary::cli
