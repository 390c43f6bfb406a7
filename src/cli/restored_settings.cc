#include "restored_settings.h"

#include <fmt/format.h>

#include <algorithm>

#include "archives.h"

namespace tributary::cli {
namespace {

const ConfigResource kAllBrokers{ConfigResource::Type::kBroker, ""};

std::string text_in(const Json& item, const char* field) {
  const Json value = item.value(field, Json());
  return value.is_string() ? value.get<std::string>() : "";
}

// Each has a request of its own, so that one that is refused does not hold up the others.
Status restore_setting(Session& session, const ConfigChange& change, const ConfigEntries& present,
                       Commitment commitment) {
  if (const auto own = std::ranges::find(present, change.name, &ConfigEntry::name); own != present.end()) {
    if (own->value != change.value)
      session.out.note(fmt::format("{} stays {} here; the archived cluster had {}", change.name,
                                   shown_value(*own), change.value));
    return {};
  }
  std::vector<ConfigOutcome> outcomes;
  TRIBUTARY_TRY(change_configs(session.cluster(), {kAllBrokers}, {change}, commitment, outcomes));
  for (const ConfigOutcome& outcome : outcomes) {
    if (outcome.error != wire::ErrorCode::kNone) {
      session.out.failure(change.name, outcome.error, outcome.message);
    } else {
      session.out.note(fmt::format("all brokers {} {}={}",
                                   commitment == Commitment::kDryRun ? "would get" : "get", change.name,
                                   change.value));
    }
  }
  return {};
}

}  // namespace

Status restore_settings(Session& session, const std::string& cluster, Commitment commitment) {
  TRIBUTARY_ASSIGN(const Json items, read_archived_settings(session, cluster));
  if (items.empty()) return {};
  TRIBUTARY_ASSIGN(const auto present, describe_configs(session, {kAllBrokers}, {}));
  size_t others = 0;
  for (const Json& item : items) {
    if (item["type"] != "config") {
      ++others;
      continue;
    }
    const ConfigChange change{ConfigOperation::kSet, text_in(item, "name"), text_in(item, "value")};
    TRIBUTARY_TRY(restore_setting(session, change, present.front(), commitment));
  }
  if (others > 0)
    session.out.note(fmt::format(
        "{} users, quotas and access rules are not restored, because these brokers do not enforce "
        "them; save them with 'tributary archive settings --cluster {} --output json > FILE'",
        others, cluster));
  return {};
}

}  // namespace tributary::cli
