// Keeps the accounts (tributary/link/account.h) up to date with the source and the definition.
#include <fmt/format.h>

#include <algorithm>

#include "planner.h"
#include "tributary/base/crc32c.h"
#include "tributary/base/json.h"
#include "tributary/base/name_patterns.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/time_text.h"

namespace tributary::link {
namespace {

std::string choice_in(const std::string& cluster_id, const FlowDefinition& flow) {
  const nlohmann::json parts{cluster_id, flow.topics, flow.exclude, flow.into, flow.partitions};
  return fmt::format("{:08x}", crc32c(as_bytes(json_text(parts))));
}

// Returns the generation that the source's topic is or continues, or the end of the list.
auto find_generation(std::vector<Generation>& all, const PlannedTopic& planned) {
  const auto same = std::ranges::find_if(all, [&id = planned.there.id](const Generation& one) {
    return one.topic_id == id || one.topic_id.is_zero() || id.is_zero();
  });
  return same != all.end() ? same : std::ranges::find_if(all, [&](const Generation& one) {
    return std::ranges::count(planned.lineage, one.topic_id, &Ancestor::topic_id) > 0;
  });
}

void note_gone(Generation& one, bool is_hidden, TimestampMs now) {
  if (one.gone_ms == 0 || one.is_hidden != is_hidden) one.gone_ms = now;
  one.is_hidden = is_hidden;
}

// Copying has to begin again. If the link saw the topic's first records, a later start does not make it late.
void forget_starts(Generation& one) {
  if (one.starts && std::ranges::all_of(*one.starts, [](Offset start) { return start == 0; }))
    one.late_ms = 0;
  one.starts.reset();
}

}  // namespace

// A replay has its offsets in its definition, and records wait for their schemas anyway.
bool Planner::has_accounts(const FlowDefinition& flow) const {
  return !is_own_source() && !flow.replay && flow.name != kSchemasFlow;
}

AccountName Planner::account_name(const ChosenTopic& chosen) const {
  return {link_.name, chosen.into, chosen.topic};
}

Account* Planner::account_of(const PlannedTopic& planned) {
  const auto found = accounts_.find(account_name(planned));
  return found == accounts_.end() || !has_accounts(link_.flows[planned.flow]) ? nullptr : &found->second;
}

// Makes the source's topic the last generation of its account.
void Planner::open_account(const PlannedTopic& planned) {
  const FlowDefinition& flow = link_.flows[planned.flow];
  if (!has_accounts(flow)) return;
  const SourceTopic& there = planned.there;
  std::vector<Generation>& all = accounts_[account_name(planned)].generations;
  Generation present;
  if (const auto known = find_generation(all, planned); known != all.end()) {
    present = std::move(*known);
    all.erase(known);
  } else if (const auto begun = stored_.flows.find(flow.name); begun != stored_.flows.end()) {
    const bool is_copy = there.mirror && there.mirror->describes(there.id);  // these begin at any offset
    if (!is_copy && !flow.archive && begun->second.choice == choice_in(source_.cluster_id, flow))
      present.late_ms = here_.now_ms;
  }
  for (Generation& former : all) note_gone(former, false, here_.now_ms);
  if (all.size() >= kMostGenerations) all.erase(all.begin());
  present.cluster_id = source_.cluster_id;
  if (!there.id.is_zero()) present.topic_id = there.id;
  present.partitions = std::max(present.partitions, static_cast<int32_t>(there.partitions.size()));
  if (present.starts) present.starts->resize(static_cast<size_t>(present.partitions), 0);
  if (!here_.image.find_topic(planned.into)) forget_starts(present);
  present.gone_ms = 0;
  present.is_hidden = false;
  all.push_back(std::move(present));
}

// Whoever has deleted the target wants it filled with what the source has now. A source that has gone before
// that could begin stays owed.
void Planner::bind_account(Account& account, const PlannedTopic& planned, const control::TopicImage& topic) {
  const MirrorTopic* record = here_.mirrors.find(topic.name);
  const bool is_restored_mirror = record != nullptr && record->is_restored &&
                                  record->predecessor.ends_with("/" + account.into_id.to_string());
  const bool is_other_target =
      !account.into_id.is_zero() && account.into_id != topic.id && !is_restored_mirror &&
      std::ranges::count(lineage_here(topic), account.into_id, &Ancestor::topic_id) == 0;
  if (is_other_target) {
    std::vector<Generation> owed = std::move(account.generations);
    owed.back() = {owed.back().cluster_id, owed.back().topic_id, owed.back().partitions};
    std::erase_if(owed, [](const Generation& one) { return one.starts.has_value(); });
    account = {{}, std::move(owed), {}, here_.now_ms};
    drop_gaps(account_name(planned));
  }
  account.into_id = topic.id;
}

void Planner::want_starts(const PlannedTopic& planned) {
  if (account_of(planned) != nullptr) plan_.without_starts.insert(planned.topic);
}

// A partition without a leader keeps no other one waiting. Its start is added later.
void Planner::resolve_starts(Generation& present, const PlannedTopic& planned) {
  const SourceTopic& there = planned.there;
  if (there.starts && !present.starts) present.starts.emplace(static_cast<size_t>(present.partitions), -1);
  if (!present.starts) return want_starts(planned);
  for (size_t i = 0; i < there.partitions.size(); ++i) {
    Offset& start = (*present.starts)[i];
    if (!takes_partition(link_.flows[planned.flow], i)) start = -1;
    if (start >= 0 || !takes_partition(link_.flows[planned.flow], i)) continue;
    if (there.starts) start = (*there.starts)[i];
    if (start < 0 && there.partitions[i].leader != kNoNode) want_starts(planned);
  }
}

// Feeds go only by what is stored, so that every later leader begins at the same offset.
std::optional<TopicStart> Planner::accounted_start(const PlannedTopic& planned,
                                                   const control::TopicImage& topic) {
  Account* account = account_of(planned);
  if (account == nullptr) return planned.start;
  bind_account(*account, planned, topic);
  Generation& present = account->generations.back();
  resolve_starts(present, planned);
  const auto stored = stored_.topics.find(account_name(planned));
  if (!planned.start || stored == stored_.topics.end() || stored->second.into_id != topic.id)
    return std::nullopt;
  const Generation& known = stored->second.generations.back();
  if (known.topic_id != present.topic_id || !known.starts) return std::nullopt;
  TopicStart start = *planned.start;
  // The archive has records below the log's start.
  if (link_.flows[planned.flow].archive) return start;
  start.first_seen = *known.starts;
  start.first_seen.resize(planned.there.partitions.size(), 0);
  return start;
}

bool Planner::is_selected(const AccountName& name) const {
  const MirrorTopic* record = here_.mirrors.find(name.into);
  const bool is_its_mirror = record != nullptr && record->link == link_.name && record->topic == name.topic;
  return std::ranges::any_of(link_.flows, [&](const FlowDefinition& flow) {
    const bool is_target = flow.mode == FlowMode::kMirror
                               ? is_its_mirror && !has_left_its_source(record->state)
                               : destination_of(link_, flow, name.topic) == name.into;
    if (!is_target || !has_accounts(flow)) return false;
    const auto patterns = NamePatterns::compile(flow.topics, flow.exclude);
    return patterns && patterns->match(name.topic);
  });
}

// The source does not list the account's topic. Only the coordinator asks it why.
void Planner::miss_source(const AccountName& name, Account& account) {
  Generation& last = account.generations.back();
  if (last.gone_ms == 0 || last.is_hidden) plan_.absent.insert(name.topic);
  if (const auto told = source_.absent.find(name.topic); told != source_.absent.end())
    note_gone(last, told->second == Absence::kHidden, here_.now_ms);
  if (last.gone_ms == 0)
    wait_for(name.into, fmt::format("the source does not list its topic {}", name.topic));
  if (!last.is_hidden || stored_.waiver.covers(last.gone_ms)) return;
  const std::string why = fmt::format(
      "the source no longer shows its topic {} to the link's user; grant READ on it there, remove it from "
      "the flow, or run 'tributary link waive {}'",
      name.topic, link_.name);
  refuse(name.into, why);
  wait_for(name.into, why);
}

// A deleted topic matters until an operator accepts it, or until the target would have expired its records.
void Planner::settle_generations(const AccountName& name, Account& account) {
  const int64_t retention_ms =
      has_policy(name.into, "delete")
          ? parse_number<int64_t>(setting_in_force(name.into, "retention.ms")).value_or(-1)
          : -1;
  const auto is_settled = [&](TimestampMs event_ms) {
    return (retention_ms >= 0 && here_.now_ms - event_ms > retention_ms) || stored_.waiver.covers(event_ms);
  };
  std::erase_if(account.generations, [&](const Generation& one) {
    return one.gone_ms > 0 && !one.is_hidden && is_settled(one.gone_ms);
  });
  for (const Generation& one : account.generations) {
    if (one.began_late() && !is_settled(one.late_ms))
      plan_.deleted_sources[name.into] = fmt::format(
          "its source {} had already deleted records when the link first saw it; 'tributary link waive {}' "
          "accepts the possible loss",
          name.topic, link_.name);
    if (one.gone_ms == 0 || one.is_hidden) continue;
    plan_.deleted_sources[name.into] = fmt::format(
        "its source {} (ID {}) was deleted before {}, and may have had records that were not copied; "
        "'tributary link waive {}' accepts the possible loss",
        name.topic, one.topic_id.to_string(), to_rfc3339(one.gone_ms), link_.name);
  }
}

// Time does not settle this, because only an operator knows whether the source was rolled back.
void Planner::report_unchecked(const AccountName& name) {
  const auto partitions = stored_.gaps.find(name);
  if (partitions == stored_.gaps.end()) return;
  for (const auto& [partition, gaps] : partitions->second) {
    if (gaps.unchecked.time_ms == 0 || stored_.waiver.covers(gaps.unchecked.time_ms)) continue;
    plan_.deleted_sources.emplace(
        name.into,
        fmt::format(
            "the copy of {}-{} continued at offset {} on {} without a check for a rollback, because the "
            "source no longer had the records to compare; if the source was restored from a snapshot, "
            "records "
            "may be missing. 'tributary link waive {}' acknowledges this",
            name.topic, partition, gaps.unchecked.offset, to_rfc3339(gaps.unchecked.time_ms), link_.name));
    return;
  }
}

void Planner::drop_gaps(const AccountName& name) {
  const auto gaps = stored_.gaps.find(name);
  if (gaps == stored_.gaps.end()) return;
  for (const auto& [partition, spans] : gaps->second) plan_.spent.push_back(gaps_key(name, partition));
}

void Planner::close_accounts() {
  if (is_own_source()) return;
  bool are_all_open = true;
  for (auto& [name, account] : accounts_) {
    if (!chosen_.contains(name)) {
      const bool is_uncopied = !account.generations.back().starts;
      const bool is_owed = !source_.topics.contains(name.topic) && is_selected(name) &&
                           (is_uncopied || here_.image.find_topic(name.into));
      is_owed ? miss_source(name, account) : account.generations.clear();
    }
    settle_generations(name, account);
    if (!account.generations.empty()) report_unchecked(name);
    const auto stored = stored_.topics.find(name);
    are_all_open &= stored != stored_.topics.end();
    if (account.generations.empty()) {
      plan_.spent.push_back(account_key(name));
      drop_gaps(name);
    } else if (stored == stored_.topics.end() ||
               (stored->second != account && to_json(stored->second) != to_json(account))) {
      plan_.notes.emplace(account_key(name), to_json(account));
      plan_.unaccounted.insert(name.into);
    }
  }
  if (are_all_open) note_flows();
}

void Planner::note_flows() {
  for (const FlowDefinition& flow : link_.flows) {
    const std::string choice = choice_in(source_.cluster_id, flow);
    const auto known = stored_.flows.find(flow.name);
    if (has_accounts(flow) && (known == stored_.flows.end() || known->second.choice != choice))
      plan_.notes.emplace(flow_account_key(link_.name, flow.name),
                          to_json(FlowAccount{choice, here_.now_ms}));
  }
  for (const auto& [name, account] : stored_.flows) {
    if (std::ranges::count(link_.flows, name, &FlowDefinition::name) == 0)
      plan_.spent.push_back(flow_account_key(link_.name, name));
  }
}

}  // namespace tributary::link
