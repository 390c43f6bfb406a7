#include "routes.h"
#include "tributary/base/text.h"
#include "tributary/config/setting.h"
#include "tributary/control/group_settings.h"
#include "tributary/ops/config_verbs.h"
#include "tributary/ops/erasures.h"
#include "tributary/ops/topic_clients.h"
#include "tributary/ops/topic_verbs.h"

namespace tributary::web {
namespace {

Reply get_topics(Call& call) {
  ops::TopicPageOptions options;
  call.page(options, {"name", "partitions", "size"}).take("internal", options.internal);
  return call.take("activity", options.activity, kNotInCommand).run(ops::topic_page, options);
}

Reply post_topic(Call& call) {
  ops::TopicCreateOptions options;
  call.need("name", options.topics.names.emplace_back(), kArgument).take("partitions", options.partitions);
  call.take("replicas", options.replicas).assignments("configs", options.configs, "--config");
  return call.dry_run(options.dry_run).run(ops::topic_create, options);
}

Reply get_topic(Call& call) {
  ops::TopicDescribeOptions options;
  return only_item(call, call.named(options.topics.names).run(ops::topic_describe, options));
}

// So that a topic which does not exist gives 404.
Status check_topic(Call& call) {
  TRIBUTARY_TRY(call.finish());
  TRIBUTARY_TRY(ops::find_topic(call.session, call.name()));
  return {};
}

Reply delete_topic(Call& call) {
  ops::TopicDeleteOptions options;
  call.named(options.topics.names).take("topic_id", options.topic_id);
  TRIBUTARY_TRY(check_topic(call.dry_run(options.dry_run)));
  return call.run(ops::topic_delete, options);
}

Reply get_partitions(Call& call) {
  ops::PartitionPageOptions options;
  call.named(options.topic).page(options, {"partition"}).take("unhealthy", options.unhealthy, kNotInCommand);
  return call.run(ops::partition_page, options);
}

Reply get_clients(Call& call) {
  ops::TopicClientsOptions options;
  return call.named(options.topic).run(ops::topic_clients, options);
}

Reply post_partitions(Call& call) {
  ops::TopicAddPartitionsOptions options;
  call.named(options.topics.names).need("total", options.total, "--partitions").dry_run(options.dry_run);
  TRIBUTARY_TRY(check_topic(call.within("total", options.total, 1, INT32_MAX)));
  return call.run(ops::topic_add_partitions, options);
}

Reply post_trim(Call& call) {
  ops::TopicTrimOptions options;
  bool dry_run = false;
  call.named(options.topics.names).need("offset", options.offset).take("partitions", options.partitions);
  call.command.add_flag("--no-confirm");
  TRIBUTARY_TRY(check_topic(call.dry_run(dry_run)));
  TRIBUTARY_ASSIGN(const auto trims, ops::plan_trims(call.session, options));
  if (!dry_run) return ops::to_json(ops::trim_partitions(call.session, trims));
  ops::note_trimmed_records(call.session, trims);
  Json planned = Json::array();
  for (const ops::PlannedTrim& trim : trims) planned.push_back(to_json(preview_of(trim)));
  return planned;
}

template <typename Known>
void add_help(Json& setting, const Known* known) {
  if (known == nullptr) return;
  setting["description"] = known->doc;
  setting["unit"] = known->unit == config::Unit::kNone ? Json(nullptr) : Json(config::unit_name(known->unit));
  const std::string_view allowed =
      known->type == config::ValueType::kBoolean ? "true|false" : trim(known->allowed, "+~");
  setting["choices"] =
      allowed.find('|') == std::string_view::npos ? Json::array() : Json(split(allowed, '|'));
  setting["is_list"] = known->type == config::ValueType::kList;
}

const config::Setting* find_setting_of_group(const std::string& name) {
  const auto own = std::ranges::find(control::group_only_settings(), name, &config::Setting::name);
  return own != control::group_only_settings().end() ? &*own : config::find_setting("group." + name);
}

Reply settings_of(Call& call, const ops::ConfigTarget& target) {
  call.command.add_flag("--all");
  const ops::ConfigListOptions options{target, {}, true};
  TRIBUTARY_ASSIGN(Json resource, only_item(call, call.run(ops::config_list, options)));
  for (Json& setting : resource["configs"]) {
    const std::string name = setting["name"];
    if (!target.topics.empty()) {
      add_help(setting, config::find_topic_setting(name));
    } else {
      add_help(setting, target.groups.empty() ? config::find_setting(name) : find_setting_of_group(name));
    }
  }
  return std::move(resource["configs"]);
}

Reply get_topic_settings(Call& call) {
  ops::ConfigTarget target;
  TRIBUTARY_TRY(check_topic(call.named(target.topics, "--topic")));
  return settings_of(call, target);
}

Reply patch_topic_settings(Call& call) {
  ops::TopicAlterOptions options;
  call.named(options.topics.names).assignments("set", options.set).take("unset", options.remove, "--delete");
  if (options.set.empty() && options.remove.empty()) call.blame("give set or unset");
  TRIBUTARY_TRY(check_topic(call.dry_run(options.dry_run)));
  return call.run(ops::topic_alter_config, options);
}

ops::ConfigTarget broker_target(Call& call) {
  ops::ConfigTarget target;
  target.defaults = call.name() == "defaults";
  if (target.defaults) call.command.add_flag("--broker-defaults");
  if (!target.defaults) call.node_id(target.brokers.emplace_back(), "--broker");
  return target;
}

Reply get_broker_settings(Call& call) { return settings_of(call, broker_target(call)); }

// A setting that this version does not know may be the password of a plug-in.
bool may_be_secret(std::string_view key) {
  const std::string_view base = config::listener_override_base(key);
  const config::Setting* setting = config::find_setting(base.empty() ? key : base);
  return setting == nullptr || setting->secret();
}

// People show, paste and log the command, so it has no secret.
void describe_assignments(Call& call, std::vector<std::string> items) {
  if (items.size() == 2 && items[0].find('=') == std::string::npos) items = {items[0] + "=" + items[1]};
  for (const std::string& item : items) {
    const std::string key = item.substr(0, item.find('='));
    if (key == item || !may_be_secret(key)) {
      call.command.add_argument(item);
    } else {
      call.command.add_secret(key);
    }
  }
}

Reply change_settings(Call& call, const ops::ConfigTarget& target, const std::vector<std::string>& set,
                      const std::vector<std::string>& unset) {
  if (set.empty() == unset.empty()) call.blame("give either set or unset");
  ops::ConfigChangeOptions options{target, set.empty() ? unset : set};
  if (set.empty()) call.command.set_verb("config unset");
  return call.dry_run(options.dry_run).run(set.empty() ? ops::config_unset : ops::config_set, options);
}

Reply patch_broker_settings(Call& call) {
  std::vector<std::string> set, unset;
  call.assignments("set", set, kNotInCommand).take("unset", unset, kArgument);
  describe_assignments(call, set);
  return change_settings(call, broker_target(call), set, unset);
}

ops::ConfigTarget group_target(Call& call) {
  ops::ConfigTarget target;
  call.named(target.groups, "--group");
  return target;
}

Reply get_group_settings(Call& call) { return settings_of(call, group_target(call)); }

Reply patch_group_settings(Call& call) {
  std::vector<std::string> set, unset;
  call.assignments("set", set, kArgument).take("unset", unset, kArgument);
  return change_settings(call, group_target(call), set, unset);
}

constexpr Route kTopicRoutes[] = {
    {"GET", "/v1/topics", "topic list", get_topics},
    {"POST", "/v1/topics", "topic create", post_topic},
    {"GET", "/v1/topics/*", "topic describe", get_topic},
    {"DELETE", "/v1/topics/*", "topic delete", delete_topic},
    {"GET", "/v1/topics/*/partitions", "topic describe", get_partitions},
    {"POST", "/v1/topics/*/partitions", "topic add-partitions", post_partitions},
    {"POST", "/v1/topics/*/trim", "topic trim-prefix", post_trim},
    {"GET", "/v1/erasures", "erasure list", without_options<ops::erasure_list>},
    {"GET", "/v1/topics/*/clients", "topic clients", get_clients},
    {"GET", "/v1/topics/*/settings", "config list", get_topic_settings},
    {"PATCH", "/v1/topics/*/settings", "topic alter-config", patch_topic_settings},
    {"GET", "/v1/brokers/*/settings", "config list", get_broker_settings},
    {"PATCH", "/v1/brokers/*/settings", "config set", patch_broker_settings},
    {"GET", "/v1/groups/*/settings", "config list", get_group_settings},
    {"PATCH", "/v1/groups/*/settings", "config set", patch_group_settings},
};

}  // namespace

Routes topic_routes() { return kTopicRoutes; }

}  // namespace tributary::web
