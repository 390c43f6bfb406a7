#include "access/quota_tables.h"
#include "common/commands.h"
#include "tributary/ops/quota_verbs.h"

namespace tributary::cli {
namespace {

void add_quota_change(CLI::App& command, QuotaChangeOptions& options) {
  QuotaTarget& target = options.target;
  CLI::App& group = *command.add_option_group("entity", "Whom the quota is for");
  auto* user = group.add_option("--for-user", target.user, "A user, without User:")->type_name("NAME");
  auto* client = group.add_option("--for-client-id", target.client_id, "A client id")->type_name("ID");
  auto* ip = group.add_option("--for-ip", target.ip, "A client's address")->type_name("ADDRESS");
  group.add_flag("--each-user", target.default_user, "Each user without a quota of its own")->excludes(user);
  group.add_flag("--each-client-id", target.default_client_id, "Each client id without a quota of its own")
      ->excludes(client);
  group.add_flag("--each-ip", target.default_ip, "Each address without a quota of its own")->excludes(ip);
  group.require_option();
  command.add_flag("-d,--dry,--dry-run", options.dry_run, "Only show old and new values");
}

}  // namespace

void add_quota_commands(CLI::App& program, Session& session) {
  CLI::App& quota = *program.add_subcommand("quota", "Show and change the quotas of clients");
  quota.require_subcommand(1);

  bind(*quota.add_subcommand("list", "List all quotas")->alias("ls"), session, quota_list, print_quota_list);

  CLI::App& show = *quota.add_subcommand("show", "Show which quotas count for a client");
  auto& showing = bind(show, session, quota_show, print_client_quotas);
  show.add_option("--for-user", showing.user, "Its user; default: ANONYMOUS")->type_name("NAME");
  show.add_option("--for-client-id", showing.client_id, "Its client id")->type_name("ID");

  CLI::App& set = *quota.add_subcommand("set", "Set quotas; each broker applies them by itself");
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
