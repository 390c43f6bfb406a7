#include "tributary/ops/feature_verbs.h"

#include <fmt/format.h>

#include <algorithm>

#include "tributary/base/parse_number.h"
#include "tributary/wire/messages/list_groups.h"
#include "tributary/wire/messages/update_features.h"

namespace tributary::ops {
namespace {

using FeatureLevels = std::map<std::string, int16_t>;

struct KnownFeature {
  std::string_view name;
  std::string_view purpose;
  int16_t default_upgrade = 0;
  std::string_view after_downgrade = {};
};
constexpr KnownFeature kKnownFeatures[] = {
    {"eligible.leader.replicas.version", "eligible leader replicas (safe leaders outside the ISR)"},
    {"group.version", "group.protocol=consumer", 1, "clients with group.protocol=consumer fail at level 0"},
    {"kraft.version", "dynamic controller quorum"},
    {"metadata.version", "metadata format"},
    {"share.version", "share groups", 1, "share consumers fail at level 0"},
    {"streams.version", "group.protocol=streams", 1, "clients with group.protocol=streams fail at level 0"},
    {"transaction.version", "a new producer epoch for each transaction", 2,
     "below level 2, transactions use the old protocol"},
};

KnownFeature known_feature(std::string_view name) {
  const auto* found = std::ranges::find(kKnownFeatures, name, &KnownFeature::name);
  return found == std::end(kKnownFeatures) ? KnownFeature{name, "-"} : *found;
}

// A broker that does not name a feature supports only level 0.
Feature feature_in(const std::vector<Feature>& features, std::string_view name) {
  const auto found = std::ranges::find(features, name, &Feature::name);
  return found == features.end() ? Feature{std::string(name)} : *found;
}

Result<FeatureLevels> wanted_levels(const std::vector<std::string>& texts,
                                    const std::vector<Feature>& present) {
  FeatureLevels levels;
  for (const std::string& text : texts) {
    const size_t sign = text.find('=');
    const int level =
        sign == std::string::npos ? -1 : parse_number<int16_t>(text.substr(sign + 1)).value_or(-1);
    if (level < 0)
      return fail(Errc::kInvalidArgument,
                  fmt::format("'{}': expected NAME=LEVEL, such as group.version=1", text));
    const std::string name = text.substr(0, sign);
    if (std::ranges::count(present, name, &Feature::name) +
            std::ranges::count(kKnownFeatures, name, &KnownFeature::name) ==
        0)
      return fail(Errc::kNotFound, fmt::format("there is no feature '{}'; see tributary feature list", name));
    levels[name] = static_cast<int16_t>(level);
  }
  for (const KnownFeature& known : kKnownFeatures) {
    if (texts.empty() && feature_in(present, known.name).finalized < known.default_upgrade)
      levels.emplace(known.name, known.default_upgrade);
  }
  return levels;
}

struct FeatureOutcome {
  wire::ErrorCode error;
  std::string message;
};

Result<FeatureOutcome> update_features(Cluster& cluster, const FeatureLevels& levels, bool downgrade,
                                       bool dry_run) {
  constexpr int8_t kUpgrade = 1, kSafeDowngrade = 2;
  wire::UpdateFeaturesRequest request;
  request.timeout_ms = cluster.timeout_ms();
  request.validate_only = dry_run;
  for (const auto& [name, level] : levels) {
    auto& update = request.feature_updates.emplace_back();
    update.feature = name;
    update.max_version_level = level;
    update.allow_downgrade = downgrade;
    update.upgrade_type = downgrade ? kSafeDowngrade : kUpgrade;
  }
  const auto code_of = [](const auto& response) { return response.error_code; };
  TRIBUTARY_ASSIGN(const auto answer, cluster.ask_controller<wire::UpdateFeaturesResponse>(request, code_of));
  FeatureOutcome outcome{answer->error_code, std::string(answer->error_message.value_or(""))};
  for (const auto& result : answer->results) {
    if (outcome.error == wire::ErrorCode::kNone)
      outcome = {result.error_code, std::string(result.error_message.value_or(""))};
  }
  return outcome;
}

// The controller names only the first node that is too old, but it also knows those that do not run.
void name_old_brokers(Session& session, const Metadata& metadata, const FeatureLevels& levels) {
  for (const BrokerInfo& broker : metadata.brokers) {
    const auto features = session.cluster().features(broker.id);
    std::string lacking;
    for (const auto& [name, level] : levels) {
      if (features && feature_in(*features, name).supported_max < level)
        lacking += fmt::format(" {}={}", name, level);
    }
    if (!lacking.empty())
      session.report.note(
          fmt::format("broker {} at {} is too old for{}", broker.id, broker.address.to_string(), lacking));
  }
  session.report.close_with(
      "nothing has changed. All brokers and voters must support a level, including those that are down");
}

Status check_no_group_fails(Cluster& cluster, const Metadata& metadata, const FeatureLevels& levels) {
  wire::ListGroupsRequest request{.states_filter = {"NotReady", "Assigning", "Reconciling", "Stable"}};
  for (const auto& [name, level] : levels) {
    if (level == 0 && name == "group.version") request.types_filter.emplace_back("consumer");
    if (level == 0 && name == "share.version") request.types_filter.emplace_back("share");
    if (level == 0 && name == "streams.version") request.types_filter.emplace_back("streams");
  }
  if (request.types_filter.empty()) return {};
  for (const BrokerInfo& broker : metadata.brokers) {
    TRIBUTARY_ASSIGN(const auto answer, cluster.ask<wire::ListGroupsResponse>(broker.id, request));
    if (answer->error_code != wire::ErrorCode::kNone)
      return fail(Errc::kBusy, fmt::format("broker {} cannot list its groups: {}; try again, or add --force",
                                           broker.id, wire::error_name(answer->error_code)));
    if (answer->groups.empty()) continue;
    const auto& group = answer->groups.front();
    return fail(
        Errc::kBusy,
        fmt::format("the members of group '{}' would fail; {}, or add --force", group.group_id,
                    group.group_type == "share" ? "stop them" : "move them to group.protocol=classic"));
  }
  return {};
}

Status wait_for_levels(Cluster& cluster, int32_t broker, const FeatureLevels& levels) {
  const Deadline end = cluster.deadline();
  do {
    TRIBUTARY_ASSIGN(const auto features, cluster.until(end).features(broker));  // on a new connection
    const auto has = [&](const auto& one) { return feature_in(features, one.first).finalized == one.second; };
    if (std::ranges::all_of(levels, has)) return {};
  } while (Cluster::pause(end));
  return fail(Errc::kBusy, "it still reports the old levels");
}

void tell_consequences(Report& report, const FeatureLevels& levels, const std::vector<Feature>& before) {
  std::string way_back;
  for (const auto& [name, level] : levels) {
    const int16_t old = feature_in(before, name).finalized;
    const KnownFeature known = known_feature(name);
    if (level < known.default_upgrade && level < old) report.footnote(std::string(known.after_downgrade));
    if (level > old && known.default_upgrade > 0) way_back += fmt::format(" {}={}", name, old);
    if (level > old && name == "metadata.version")
      report.footnote(
          "most levels of metadata.version change the metadata format, so expect this upgrade to be "
          "permanent");
  }
  if (way_back.empty()) return;
  report.footnote(
      "a version that does not support these levels cannot join the cluster. To lower them again: tributary "
      "feature downgrade" +
      way_back);
  report.footnote(
      "once clients have used a new feature, older versions cannot serve those clients, even after a "
      "downgrade");
}

}  // namespace

Json to_json(const ListedFeature& listed) {
  const Feature& one = listed.feature;
  return {{"name", one.name},
          {"level", one.finalized},
          {"supported_min", one.supported_min},
          {"supported_max", one.supported_max}};
}

Json to_json(const ChangedLevel& changed) {
  return {{"name", changed.name}, {"previous_level", changed.previous}, {"level", changed.level}};
}

Json to_json(const FeatureChange& change) { return to_json(change.levels); }

Json to_json(const FeatureSetting& setting) {
  Json json = {{"name", setting.name}, {"level", setting.level}};
  put_error(json, setting.error, setting.message);
  return json;
}

Result<std::vector<ListedFeature>> feature_list(Session& session, const FeatureListOptions&) {
  TRIBUTARY_ASSIGN(const auto features, session.cluster().features());
  std::vector<ListedFeature> listed;
  for (const Feature& one : features) {
    if (one.name.starts_with("tributary.")) continue;  // these never get a level
    listed.push_back({one, std::string(known_feature(one.name).purpose)});
  }
  TRIBUTARY_ASSIGN(const FeatureLevels missing, wanted_levels({}, features));
  if (!missing.empty())
    session.report.footnote(
        "to enable the new group and transaction protocols, run: tributary feature upgrade");
  return listed;
}

Result<FeatureChange> feature_change(Session& session, const FeatureChangeOptions& options) {
  Cluster& cluster = session.cluster();
  TRIBUTARY_ASSIGN(const auto before, cluster.features());
  TRIBUTARY_ASSIGN(const FeatureLevels levels, wanted_levels(options.levels, before));
  FeatureChange change;
  if (levels.empty()) {
    session.report.footnote("the new group and transaction protocols are already enabled");
    return change;
  }
  TRIBUTARY_ASSIGN(const Metadata metadata, cluster.metadata(std::vector<std::string>{}));
  if (options.downgrade && !options.force) TRIBUTARY_TRY(check_no_group_fails(cluster, metadata, levels));
  const auto asked = update_features(cluster, levels, options.downgrade, options.dry_run);
  if (!options.dry_run && (!asked || asked->error == wire::ErrorCode::kRequestTimedOut))
    session.report.note("the change may still take effect; check with tributary feature list");
  if (!asked) return tl::unexpected(asked.error());
  const FeatureOutcome& outcome = *asked;
  if (outcome.error != wire::ErrorCode::kNone) {
    session.report.failure("features", outcome.error, outcome.message);
    const auto rises = [&](const auto& one) { return one.second > feature_in(before, one.first).finalized; };
    if (outcome.error == wire::ErrorCode::kInvalidUpdateVersion && !options.downgrade &&
        std::ranges::any_of(levels, rises))
      name_old_brokers(session, metadata, levels);
    return change;
  }
  for (const auto& [name, level] : levels)
    change.levels.push_back({name, feature_in(before, name).finalized, level});
  tell_consequences(session.report, levels, before);
  if (options.dry_run) {
    session.report.footnote("dry run: nothing has changed");
    return change;
  }
  for (const BrokerInfo& broker : metadata.brokers) change.brokers.push_back(broker.id);
  return change;
}

void await_feature_change(Session& session, const FeatureChange& change) {
  FeatureLevels levels;
  for (const ChangedLevel& changed : change.levels) levels[changed.name] = changed.level;
  for (const int32_t broker : change.brokers) {
    if (const Status known = wait_for_levels(session.cluster(), broker, levels); !known)
      session.report.failure(
          fmt::format("the levels are changed, but broker {} has not confirmed them", broker),
          known.error().message);
  }
}

Result<std::vector<FeatureSetting>> cluster_set_feature(Session& session,
                                                        const ClusterFeatureOptions& options) {
  const FeatureLevels levels{{options.name, options.level}};
  TRIBUTARY_ASSIGN(const auto outcome, update_features(session.cluster(), levels, options.downgrade, false));
  if (outcome.error != wire::ErrorCode::kNone) {
    session.report.failure(options.name, outcome.error, outcome.message);
  } else {
    session.report.footnote(fmt::format("{} is now {}", options.name, options.level));
  }
  return std::vector<FeatureSetting>{{options.name, options.level, outcome.error, outcome.message}};
}

}  // namespace tributary::ops
