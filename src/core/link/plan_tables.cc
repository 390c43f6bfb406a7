// Makes a gathered topic mean what its sources mean. A table, which is a compacted source, keeps each key's
// last value for as long as the source does. No decision here deletes a record that the topic has.
#include <fmt/format.h>

#include <algorithm>

#include "planner.h"
#include "topic_settings.h"
#include "tributary/base/parse_number.h"
#include "tributary/control/supported_features.h"
#include "tributary/wire/schema_topics.h"

namespace tributary::link {
namespace {

constexpr const char* kPolicy = "cleanup.policy";

// This setting exists while a topic is compacted because a link has chosen that, and not an operator.
std::string compacted_key(const std::string& topic) {
  return fmt::format("{}{}/compacted", kGatherConfigPrefix, topic);
}

// Empty if it is not known.
std::string setting_of(const SourceTopic& there, const std::string& name) {
  if (there.configs && there.configs->contains(name)) return there.configs->at(name);
  return there.defaults.contains(name) ? there.defaults.at(name) : "";
}

// No limit is the largest one.
uint64_t as_limit(const std::string& value) {
  return static_cast<uint64_t>(parse_number<int64_t>(value).value_or(-1));
}

}  // namespace

bool Planner::is_table(const SourceTopic& there) {
  return setting_of(there, kPolicy).find("compact") != std::string::npos;
}

// A topic that is named after its link and its source has no other source.
bool Planner::may_place_by_key(const PlannedTopic& planned) const {
  const FlowDefinition& flow = link_.flows[planned.flow];
  const bool has_one_source =
      flow.into.find("{link}") != std::string::npos && flow.into.find(kTopicMark) != std::string::npos;
  return !flow.keep_partitions && !has_one_source && !wire::holds_schemas(planned.into) &&
         !control::broker_below(here_.image, control::kFailbackLevel);
}

// The keys of a former mirror are where its source had them.
bool Planner::wants_keys_placed(const PlannedTopic& planned, const control::TopicImage& topic) const {
  const MirrorTopic* record = here_.mirrors.find(topic.name);
  return (is_table(planned.there) || has_policy(topic.name, "compact")) && may_place_by_key(planned) &&
         (record == nullptr || !record->describes(topic.id));
}

// The new topic is compacted if all its sources are.
void Planner::want_table(const PlannedTopic& planned, bool is_first_source) {
  auto& configs = std::ranges::find(plan_.topics, planned.into, &Plan::NewTopic::name)->configs;
  if (!is_table(planned.there)) {
    configs.clear();
    plan_.notes.erase(compacted_key(planned.into));
  } else if (is_first_source) {
    configs = mirror_settings(link_.flows[planned.flow], planned.there, here_.defaults, false).values;
    std::erase_if(configs, [](const auto& one) {
      return one.first != "delete.retention.ms" && one.first != "min.compaction.lag.ms";
    });
    configs[kPolicy] = setting_of(planned.there, kPolicy);
    if (setting(compacted_key(planned.into)).empty())
      plan_.notes.emplace(compacted_key(planned.into), "true");
  }
}

// The default retention must not delete live keys. To compact the topic would delete its older values.
void Planner::protect_keys(const PlannedTopic& planned) {
  const std::string& into = planned.into;
  if (wire::holds_schemas(into) || !has_policy(into, "delete")) return;
  const bool expires = setting_of(planned.there, kPolicy).find("delete") != std::string::npos;
  for (const std::string name : {"retention.ms", "retention.bytes"}) {
    const std::string needed = expires ? setting_of(planned.there, name) : "-1";
    if (needed.empty() || as_limit(needed) <= as_limit(setting_in_force(into, name))) continue;
    if (const auto own = own_setting(into, name)) {
      plan_.remarks[into] = fmt::format("its {} of {} deletes keys that its compacted source {} keeps", name,
                                        *own, planned.topic);
    } else {
      set_config(into, name, needed);
    }
  }
  if (has_policy(into, "compact")) return;
  plan_.remarks.emplace(
      into, fmt::format("its source {} is compacted; to keep only the last value of each key here too, run "
                        "'tributary topic alter-config {} --set cleanup.policy=compact'",
                        planned.topic, into));
}

// A source that is no table has joined those for which a link has made the topic.
void Planner::protect_history(const PlannedTopic& planned) {
  const std::string key = compacted_key(planned.into);
  if (!planned.there.configs || setting(key).empty()) return;
  if (has_policy(planned.into, "compact")) {
    set_config(planned.into, kPolicy, "delete");
    for (const char* name : {"retention.ms", "retention.bytes"})
      if (!own_setting(planned.into, name)) set_config(planned.into, name, "-1");
  } else if (std::ranges::count(plan_.spent, key) == 0) {
    plan_.spent.push_back(key);
  }
}

// A request may name a topic, and each of its settings, only once. If two sources differ, the longer limit
// wins.
void Planner::set_config(const std::string& topic, const std::string& name, const std::string& value) {
  auto at = std::ranges::find(plan_.configs, topic, &Plan::ConfigChange::topic);
  while (at != plan_.configs.end() && at->topic == topic && at->name != name) ++at;
  if (at == plan_.configs.end() || at->topic != topic) {
    plan_.configs.insert(at, {topic, name, value});
  } else if (as_limit(value) > as_limit(at->value.value_or(""))) {
    at->value = value;
  }
}

// The layout knows only the source with the most partitions.
void Planner::check_placement(const PlannedTopic& planned, const GatherLayout& layout) {
  if (layout.by_key || layout.steps.empty() || !is_table(planned.there) || !may_place_by_key(planned)) return;
  const size_t own = planned.there.partitions.size(), most = layout.steps.back().until;
  if (own >= most || (own % layout.partitions() == 0 && most % layout.partitions() == 0)) return;
  plan_.warnings.push_back(
      fmt::format("{}: its sources have {} and {} partitions, so a key can be in two partitions, and a "
                  "tombstone erases only "
                  "one of them; aggregate into a new topic, or set keep_partitions in the flow if no key is "
                  "in two sources",
                  planned.into, own, most));
}

const Account* Planner::note_table(const PlannedTopic& planned) {
  Account* account = account_of(planned);
  if (account == nullptr) return nullptr;
  if (planned.there.configs) {
    account->is_table = is_table(planned.there);
    const std::string kept_ms = account->is_table ? setting_of(planned.there, "delete.retention.ms") : "";
    account->delete_retention_ms = parse_number<int64_t>(kept_ms).value_or(-1);
  }
  const auto stored = stored_.topics.find(account_name(planned));
  return stored != stored_.topics.end() && stored->second.is_table ? &stored->second : nullptr;
}

}  // namespace tributary::link
