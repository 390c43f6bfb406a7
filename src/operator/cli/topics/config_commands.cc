#include "common/confirm.h"
#include "topics/config_tables.h"
#include "tributary/ops/config_verbs.h"

namespace tributary::cli {
namespace {

void add_target(CLI::App& command, ConfigTarget& target) {
  CLI::App& group = *command.add_option_group("resource", "Topics, groups and brokers");
  add_list(group, "--topic", target.topics, "TOPIC", "A topic");
  add_list(group, "--group", target.groups, "GROUP", "A consumer, share or streams group");
  group.add_option("--broker", target.brokers, "A single broker")->type_name("ID")->allow_extra_args(false);
  group.add_flag("--broker-defaults,--cluster", target.defaults, "Cluster-wide dynamic defaults of brokers");
  const char* hidden = "";
  group.add_option("--entity-type", target.entity_type, "As in kafka-configs.sh")
      ->type_name("topics|groups|brokers")
      ->group(hidden);
  group.add_option("--entity-name", target.entity_name, "As in kafka-configs.sh")
      ->type_name("NAME")
      ->group(hidden);
  group.require_option();
}

}  // namespace

void add_config_commands(CLI::App& program, Session& session) {
  CLI::App& config =
      *program.add_subcommand("config", "Show and change settings of topics, groups and brokers");
  config.require_subcommand(1);

  CLI::App& list = *config.add_subcommand("list", "List settings that differ from their defaults")
                        ->alias("ls")
                        ->alias("describe");
  auto& listing = bind(list, session, config_list, print_config_list);
  add_target(list, listing.target);
  list.add_flag("-a,--all", listing.all, "Include settings that have their default value");

  CLI::App& get = *config.add_subcommand("get", "Show the value of settings and where it comes from");
  auto& getting = bind(get, session, config_get, print_config_values);
  add_target(get, getting.target);
  get.add_option("keys", getting.keys, "Names of settings")->type_name("KEY")->required();

  CLI::App& set = *config.add_subcommand("set", "Change settings")->alias("alter");
  auto& setting = bind_confirmed(set, session, config_set, print_config_changes);
  add_target(set, setting.target);
  set.add_option("settings,--add-config", setting.items, "Settings to change")
      ->type_name("KEY=VALUE")
      ->required();
  set.add_flag("-d,--dry,--dry-run", setting.dry_run, "Only show old and new values, and what would be lost");

  CLI::App& unset = *config.add_subcommand("unset", "Remove settings, so that their defaults apply");
  auto& unsetting = bind_confirmed(unset, session, config_unset, print_config_changes);
  add_target(unset, unsetting.target);
  unset.add_option("keys,--delete-config", unsetting.items, "Names of settings")
      ->type_name("KEY")
      ->required();
  unset.add_flag("-d,--dry,--dry-run", unsetting.dry_run,
                 "Only show old and new values, and what would be lost");
}

}  // namespace tributary::cli
