#include "access/quota_tables.h"
#include "common/commands.h"
#include "tributary/ops/quota_verbs.h"

namespace tributary::cli {
namespace {

void add_quota_change(CLI::App& command, QuotaChangeOptions& options) {
  QuotaTarget& target = options.target;
  CLI::App& group = *command.add_option_group("entity", "Entity that the quota applies to");
  auto* user =
      group.add_option("--for-user", target.user, "User name, without the prefix User:")->type_name("NAME");
  auto* client = group.add_option("--for-client-id", target.client_id, "Client ID")->type_name("ID");
  auto* ip = group.add_option("--for-ip", target.ip, "IP address of a client")->type_name("ADDRESS");
  group.add_flag("--each-user", target.default_user, "Default for each user that has no quota")
      ->excludes(user);
  group
      .add_flag("--each-client-id", target.default_client_id, "Default for each client ID that has no quota")
      ->excludes(client);
  group.add_flag("--each-ip", target.default_ip, "Default for each IP address that has no quota")
      ->excludes(ip);
  group.require_option();
  command.add_flag("-d,--dry,--dry-run", options.dry_run, "Only show old and new values");
}

}  // namespace

void add_quota_commands(CLI::App& program, Session& session) {
  CLI::App& quota = *program.add_subcommand("quota", "Show and change the quotas of clients");
  quota.require_subcommand(1);

  bind(*quota.add_subcommand("list", "List all quotas")->alias("ls"), session, quota_list, print_quota_list);

  CLI::App& show = *quota.add_subcommand("show", "Show which quotas apply to a client");
  auto& showing = bind(show, session, quota_show, print_client_quotas);
  show.add_option("--for-user", showing.user, "User of the client; default: ANONYMOUS")->type_name("NAME");
  show.add_option("--for-client-id", showing.client_id, "Client ID")->type_name("ID");

  CLI::App& set = *quota.add_subcommand("set", "Set quotas; each broker enforces them separately");
  auto& setting = bind(set, session, quota_set, print_quota_changes);
  add_quota_change(set, setting);
  set.add_option("quotas", setting.items,
                 "producer_byte_rate or consumer_byte_rate, such as 10MB; request_percentage; "
                 "controller_mutation_rate; connection_creation_rate")
      ->type_name("KEY=VALUE")
      ->required();

  CLI::App& unset = *quota.add_subcommand("unset", "Remove quotas");
  auto& unsetting = bind(unset, session, quota_unset, print_quota_changes);
  add_quota_change(unset, unsetting);
  unset.add_option("keys", unsetting.items, "Names of quotas")->type_name("KEY")->required();
}

}  // namespace tributary::cli
