// Decides which of the settings that delete records a mirror takes from its source.
#include <fmt/format.h>

#include <algorithm>

#include "planner.h"
#include "topic_settings.h"
#include "tributary/base/parse_number.h"

namespace tributary::link {
namespace {

constexpr std::string_view kRetentionMs = "retention.ms", kRetentionBytes = "retention.bytes";
constexpr std::string_view kCleanupPolicy = "cleanup.policy";

// A negative value is no limit, and so becomes larger than all others.
uint64_t limit_in(const std::string& value) {
  return static_cast<uint64_t>(parse_number<int64_t>(value).value_or(-1));
}

std::string value_in(const MirrorSettings& settings, std::string_view name) {
  const auto found = settings.values.find(std::string(name));
  return found == settings.values.end() ? "" : found->second;
}

// An empty value stands for the default.
void put_value(MirrorSettings& settings, std::string_view name, const std::string& value) {
  settings.values.erase(std::string(name));
  if (!value.empty()) settings.values.emplace(name, value);
}

}  // namespace

// The link remembers what it has set. So any other value is an operator's.
bool Planner::is_set_by_operator(const PlannedTopic& planned, std::string_view name) {
  const Account* account = account_of(planned);
  const auto present = own_setting(planned.into, name);
  if (account == nullptr || !present) return false;
  const auto given = account->retention.find(std::string(name));
  return given != account->retention.end() && given->second != *present;
}

bool Planner::has_operators_retention(const PlannedTopic& planned) {
  return is_set_by_operator(planned, kRetentionMs) || is_set_by_operator(planned, kRetentionBytes);
}

// A value is remembered only when the topic has it, so a change that fails is not taken for an operator's.
void Planner::remember_retention(const PlannedTopic& planned, const MirrorSettings& settings) {
  Account* account = account_of(planned);
  if (account == nullptr || !here_.image.find_topic(planned.into)) return;
  for (const std::string_view name : {kRetentionMs, kRetentionBytes}) {
    const std::string wanted = value_in(settings, name);
    if (!account->retention.contains(std::string(name)) ||
        own_setting(planned.into, name).value_or("") == wanted)
      account->retention[std::string(name)] = wanted;
  }
}

void Planner::keep_limit(const PlannedTopic& planned, std::string_view name, MirrorSettings& settings) {
  const std::string wanted = value_in(settings, name), present = own_setting(planned.into, name).value_or("");
  const std::string offered = wanted.empty() ? default_setting(name) : wanted;
  const std::string in_force = setting_in_force(planned.into, name);
  const bool is_from_flow = name == kRetentionMs && link_.flows[planned.flow].retention_ms;
  if (is_set_by_operator(planned, name)) {
    put_value(settings, name, present);
    settings.add_remark(fmt::format("{} stays {}, because an operator has set it here; the link would set {}",
                                    name, present, offered));
  } else if (settings.has_own_retention && !is_from_flow && limit_in(offered) < limit_in(in_force)) {
    put_value(settings, name, present);
    settings.add_remark(fmt::format(
        "{} stays {}, because a mirror with its own retention does not adopt the lower limit of {}", name,
        in_force, offered));
  } else if (settings.has_own_retention && name == kRetentionBytes && !wanted.empty() &&
             limit_in(wanted) < limit_in(default_setting(name))) {
    settings.add_remark(fmt::format(
        "retention.bytes of {} was taken from the source, and can delete records before retention.ms does",
        wanted));
  }
}

// Compaction would delete old values that only the mirror has. Without it, retention deletes keys that the
// source keeps. Only an operator can choose.
void Planner::keep_history(const PlannedTopic& planned, const MirrorTopic& record, MirrorSettings& settings) {
  const std::string wanted = value_in(settings, kCleanupPolicy);
  const std::string offered = wanted.empty() ? default_setting(kCleanupPolicy) : wanted;
  if (offered.find("compact") == std::string::npos || has_policy(planned.into, "compact")) return;
  plan_.without_starts.insert(planned.topic);
  const auto& starts = planned.there.starts;
  if (starts && record.shifts.empty() && std::ranges::all_of(*starts, [](Offset one) { return one == 0; }))
    return;
  put_value(settings, kCleanupPolicy, own_setting(planned.into, kCleanupPolicy).value_or(""));
  if (!starts) return;
  const std::string why = fmt::format(
      "its source is compacted now, but compaction would delete records that only the mirror has; to follow "
      "the source, run 'tributary topic alter-config {} --set cleanup.policy={}'",
      planned.into, offered);
  const bool keeps_all = limit_in(setting_in_force(planned.into, kRetentionMs)) > INT64_MAX &&
                         limit_in(setting_in_force(planned.into, kRetentionBytes)) > INT64_MAX;
  if (keeps_all) return settings.add_remark(why);
  plan_.warnings.push_back(
      fmt::format("{}: {}, or set retention.ms=-1 there to keep all records", planned.into, why));
}

void Planner::protect_records(const PlannedTopic& planned, const MirrorTopic& record,
                              MirrorSettings& settings) {
  remember_retention(planned, settings);
  settings.has_own_retention = record.has_own_retention || has_operators_retention(planned);
  keep_limit(planned, kRetentionMs, settings);
  keep_limit(planned, kRetentionBytes, settings);
  if (settings.has_own_retention && here_.image.find_topic(planned.into))
    keep_history(planned, record, settings);
}

}  // namespace tributary::link
