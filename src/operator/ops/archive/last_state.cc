#include "archive/last_state.h"

#include <fmt/ranges.h>

#include "archive/restored_users.h"
#include "topics/declared_facts.h"
#include "tributary/control/describe_settings.h"
#include "tributary/link/definition.h"
#include "tributary/ops/links.h"

namespace tributary::ops {
namespace {

constexpr std::string_view kMarksPrefix = "tributary.declared.";

// Each resource has requests of its own, so that one that is refused holds up no other.
Status set_configs(Session& session, const LastState& state, const ConfigResource& resource,
                   std::span<const ConfigChange> changes) {
  constexpr size_t kMostAtOnce = 200;
  for (; !changes.empty(); changes = changes.subspan(std::min(changes.size(), kMostAtOnce))) {
    const auto some = changes.first(std::min(changes.size(), kMostAtOnce));
    std::vector<ConfigOutcome> outcomes;
    TRIBUTARY_TRY(change_configs(session.cluster(), {resource}, {some.begin(), some.end()},
                                 state.options.dry_run ? Commitment::kDryRun : Commitment::kReally,
                                 outcomes));
    for (const ConfigOutcome& outcome : outcomes) {
      if (outcome.error != wire::ErrorCode::kNone)
        session.report.failure("the settings of " + resource.to_string(), outcome.error, outcome.message);
    }
  }
  return {};
}

Status restore_configs_of(Session& session, const LastState& state, ConfigResource::Type type,
                          std::string_view item_type, const char* owner) {
  std::map<std::string, std::vector<ConfigChange>> all;
  for (const Json& item : items_of_type(state.items, item_type))
    all[std::string(text_in(item, owner))].push_back(
        {ConfigOperation::kSet, std::string(text_in(item, "name")), std::string(text_in(item, "value"))});
  for (const auto& [name, changes] : all) TRIBUTARY_TRY(set_configs(session, state, {type, name}, changes));
  return {};
}

// Brokers take over the marks of others, and then delete them. Declared topics that the archive lacks may
// still have to be created.
std::vector<ConfigChange> marks_to_restore(const LastState& state) {
  declared::Marks marks = archived_marks(state.items);
  for (const std::string& topic : state.options.declared_topics)
    if (std::ranges::count(state.deleted_topics, topic) == 0) marks.erase(declared::mark_of_topic(topic));
  std::vector<ConfigChange> changes;
  for (auto& [key, value] : declared::store_marks(marks, kNoNode, {}, {}))
    changes.push_back({ConfigOperation::kSet, key, value.value_or("")});
  return changes;
}

// A replay names the ids of the lost topics. A link that an operator has defined here stays as it is.
Status restore_links(Session& session, const LastState& state) {
  TRIBUTARY_ASSIGN(const control::ConfigMap here, read_broker_defaults(session));
  std::vector<ConfigChange> changes = marks_to_restore(state);
  std::vector<std::string> replays;
  for (const Json& item : items_of_type(state.items, "state")) {
    const std::string name(text_in(item, "name")), value(text_in(item, "value"));
    const std::string owner = name.substr(name.find('.', name.find('.') + 1) + 1);
    const bool is_definition = name.starts_with(link::kLinkConfigPrefix);
    const bool is_of_topic = control::kind_of_setting(name) == control::SettingKind::kOfTopic;
    if (name.starts_with(kMarksPrefix) || ((is_definition || is_of_topic) && here.contains(name))) continue;
    if (is_of_topic && std::ranges::count(state.deleted_topics, owner) == 0) continue;
    const auto link = is_definition ? link::parse_link(owner, value) : link::LinkDefinition{};
    if (link && link->cluster_id == state.cluster) {
      replays.push_back(owner);
    } else {
      changes.push_back({ConfigOperation::kSet, name, value});
    }
  }
  if (!replays.empty())
    session.report.note(
        fmt::format("these replays are not resumed; start them again if they had not finished: {}",
                    fmt::join(replays, ", ")));
  return set_configs(session, state, {ConfigResource::Type::kBroker, ""}, changes);
}

void name_lost_settings(Report& report, const LastState& state) {
  if (!state.is_whole())
    return report.note(
        "this archive was written by an earlier version, so it has no group configs and no links. The links "
        "in the platform file are restored; repeat any changes that you had made to links at run time");
  std::set<std::string> secret, of_brokers;
  for (const Json& item : items_of_type(state.items, "secret")) secret.emplace(text_in(item, "name"));
  for (const Json& item : items_of_type(state.items, "broker_config"))
    of_brokers.emplace(text_in(item, "name"));
  if (!secret.empty())
    report.note(
        fmt::format("the archive keeps no secrets, so set these again with 'tributary config set "
                    "--broker-defaults': {}",
                    fmt::join(secret, ", ")));
  if (!of_brokers.empty())
    report.note(fmt::format("individual brokers had these dynamic configs, which are not restored: {}",
                            fmt::join(of_brokers, ", ")));
}

// An upgrade of a feature cannot always be undone, so that is left to the operator.
Status name_lost_features(Session& session, const Json& format) {
  if (format.value("tokens", Json(0)) != 0)
    session.report.note("the delegation tokens are lost; their owners must create new ones");
  const Json levels = format.value("features", Json::object());
  TRIBUTARY_ASSIGN(const auto features, session.cluster().features(kAnyBroker));
  for (const Feature& feature : features) {
    if (const auto level = levels.find(feature.name); level != levels.end() && *level > feature.finalized)
      session.report.note(
          fmt::format("the lost cluster had a higher level of {0}; run 'tributary feature "
                      "upgrade {0}={1}'",
                      feature.name, json_text(*level)));
  }
  return {};
}

}  // namespace

bool LastState::is_whole() const { return !items_of_type(items, control::kFormatItem).empty(); }

Status restore_last_state(Session& session, const LastState& state) {
  TRIBUTARY_TRY(restore_links(session, state));
  TRIBUTARY_TRY(delete_revoked(session, state));
  TRIBUTARY_TRY(restore_configs_of(session, state, ConfigResource::Type::kGroup, "group_config", "group"));
  TRIBUTARY_TRY(restore_configs_of(session, state, ConfigResource::Type::kClientMetrics, "client_metrics",
                                   "subscription"));
  name_lost_settings(session.report, state);
  for (const Json& format : items_of_type(state.items, control::kFormatItem))
    TRIBUTARY_TRY(name_lost_features(session, format));
  return {};
}

}  // namespace tributary::ops
