#include "archive/restored_settings.h"

#include <fmt/format.h>

#include "archive/restored_users.h"
#include "topics/declared_topics.h"
#include "tributary/control/describe_settings.h"
#include "tributary/ops/archives.h"
#include "tributary/ops/configs.h"
#include "tributary/ops/links.h"

namespace tributary::ops {
namespace {

// Returns what a broker has in its files or was given at run time, under this name or a synonym.
Result<std::optional<ConfigEntry>> own_value(Session& session, const ConfigResource& broker,
                                             const std::string& name) {
  TRIBUTARY_ASSIGN(const auto described, describe_configs(session, {broker}, {name}));
  const ConfigEntries& entries = described.front();
  return entries.empty() || entries.front().is_default() ? std::nullopt : std::optional(entries.front());
}

// Each has a request of its own, so that one that is refused does not hold up the others.
Status set_for_all(Session& session, const ConfigChange& change, Commitment commitment) {
  std::vector<ConfigOutcome> outcomes;
  TRIBUTARY_TRY(change_configs(session.cluster(), {{ConfigResource::Type::kBroker, ""}}, {change}, commitment,
                               outcomes));
  for (const ConfigOutcome& outcome : outcomes) {
    if (outcome.error != wire::ErrorCode::kNone) {
      session.report.failure(change.name, outcome.error, outcome.message);
    } else {
      session.report.note(fmt::format("all brokers {} {}={}",
                                      commitment == Commitment::kDryRun ? "would get" : "get", change.name,
                                      change.value));
    }
  }
  return {};
}

// Topics that are here already may rely on the defaults: a shorter retention would delete their records.
Status restore_configs(Session& session, const std::vector<ConfigChange>& changes,
                       const RestoreOptions& options, bool is_held) {
  constexpr int8_t kFromFiles = 4;  // STATIC_BROKER_CONFIG
  const Commitment commitment = options.dry_run ? Commitment::kDryRun : Commitment::kReally;
  TRIBUTARY_ASSIGN(Metadata metadata, session.cluster().metadata(std::nullopt));
  std::erase_if(metadata.topics, [](const TopicInfo& topic) { return topic.name.starts_with("__"); });
  TRIBUTARY_ASSIGN(const bool is_new, is_held ? true : are_unused_declared(session, metadata));
  TRIBUTARY_ASSIGN(const auto brokers, every_broker(session));
  if (brokers.empty()) return fail(Errc::kBusy, "the cluster lists no broker");
  for (const ConfigChange& change : changes) {
    TRIBUTARY_ASSIGN(const auto own, own_value(session, brokers.front(), change.name));
    const bool is_overridden = options.is_recovery && own && own->source == kFromFiles;
    if (own && own->value == change.value && !is_overridden) continue;
    if ((!own || is_overridden) && is_new) {
      TRIBUTARY_TRY(set_for_all(session, change, commitment));
    } else {
      session.report.note(
          fmt::format("{}={} is not restored, because this cluster has {}; to set it, use 'tributary config "
                      "set --broker-defaults'",
                      change.name, change.value, own ? "its own value" : "existing topics"));
    }
  }
  return {};
}

// An erasure has to find the restored copies of a topic. It also searches the archive of a former cluster.
Status restore_copy_notes(Session& session, const std::string& cluster, const Json& items,
                          bool has_all_topics) {
  constexpr size_t kMostAtOnce = 200;
  std::vector<ConfigChange> changes;
  TRIBUTARY_ASSIGN(const Metadata here, session.cluster().metadata(std::vector<std::string>{}));
  const std::string ending = here.cluster_id == cluster ? "" : '+' + cluster;
  if (!ending.empty())
    changes.push_back(
        {ConfigOperation::kSet,
         fmt::format("{}{}{}", control::kFormerClusterPrefix, cluster, has_all_topics ? "" : "/"), cluster});
  for (const Json& item : items) {
    const std::string name(text_in(item, "name")), value(text_in(item, "value"));
    if (item["type"] != "state" || !name.starts_with(control::kCopiedPrefix)) continue;
    if (!name.starts_with(control::kFormerClusterPrefix) && !name.starts_with(control::kUsedArchivePrefix)) {
      changes.push_back({ConfigOperation::kSet, name + ending, value});
    } else if (has_all_topics) {
      changes.push_back({ConfigOperation::kSet, name, value});
    }
  }
  for (const auto some : changes | std::views::chunk(kMostAtOnce))
    TRIBUTARY_TRY(change_records(session, "the notes on copies", {some.begin(), some.end()}));
  return {};
}

}  // namespace

Status restore_notes_for_some(Session& session, const std::string& cluster) {
  TRIBUTARY_ASSIGN(const Metadata here, session.cluster().metadata(std::vector<std::string>{}));
  if (here.cluster_id == cluster) return {};
  const auto items = read_archived_settings(session, cluster);
  if (!items && items.error().code == Errc::kCancelled) return tl::unexpected<Error>(items.error());
  if (!items)
    session.report.warn("an erasure will not know which of that cluster's topics are copies of others: " +
                        items.error().message);
  return restore_copy_notes(session, cluster, items.value_or(Json::array()), false);
}

Status restore_settings(Session& session, const RestoreOptions& options, const std::string& cluster,
                        bool is_held) {
  const auto items = read_archived_settings(session, cluster);
  if (!items && items.error().code == Errc::kCancelled) return tl::unexpected<Error>(items.error());
  if (!items) {
    TRIBUTARY_ASSIGN(const bool enforces, enforces_rules(session));
    if (enforces)
      return fail(Errc::kBusy, fmt::format("no topic is restored, because the ACLs cannot be read: {}; to "
                                           "restore without ACLs, specify the topics by name",
                                           items.error().message));
    session.report.failure("the broker settings are not restored, so check the topics' retention",
                           items.error().message);
    return {};
  }
  std::vector<ConfigChange> changes;
  for (const Json& item : *items) {
    if (item["type"] == "config")
      changes.push_back(
          {ConfigOperation::kSet, std::string(text_in(item, "name")), std::string(text_in(item, "value"))});
  }
  if (!changes.empty()) TRIBUTARY_TRY(restore_configs(session, changes, options, is_held));
  if (!options.dry_run) TRIBUTARY_TRY(restore_copy_notes(session, cluster, *items, true));
  return restore_users(session, options, cluster, *items);
}

}  // namespace tributary::ops
