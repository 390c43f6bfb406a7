#include "groups/explain_lag.h"

#include "common/activity_reports.h"
#include "groups/group_lag.h"
#include "groups/judge_lag.h"
#include "topics/share_configs.h"
#include "transactions/transactions.h"

namespace tributary::ops {
namespace {

struct WatchedGroup {
  int32_t coordinator;
  std::string type;
  LagFacts facts;
};
using WatchedGroups = std::map<std::string, WatchedGroup>;

Status add_progress(Session& side, WatchedGroups& groups) {
  std::map<int32_t, std::vector<std::string>> names;
  for (const auto& [name, group] : groups) {
    const bool has_no_lag = group.facts.total && group.facts.total->lag.value_or(0) == 0;
    if (name.size() <= kLongestAsked && !has_no_lag) names[group.coordinator].push_back(name);
  }
  if (names.empty() || !may_ask_for_activity(side.cluster())) return {};
  std::map<int32_t, std::vector<std::vector<std::string>>> asked;
  ActivityInquiry::Keys keys;
  for (const auto& [broker, all] : names) {
    for (const auto& piece : asked[broker] = split_for_questions(all))
      keys[broker].push_back(reports::kGroupProgress.key({piece}));
  }
  TRIBUTARY_ASSIGN(auto answers, ActivityInquiry(side).ask<reports::GroupProgress>(keys));
  for (auto& [broker, told] : answers) {
    for (size_t question = 0; question < told.size(); ++question) {
      const std::vector<std::string>& piece = asked[broker][question];
      for (reports::GroupProgress& row : told[question].items) {
        if (row.place < piece.size()) groups.at(piece[row.place]).facts.progress = std::move(row);
      }
    }
  }
  return {};
}

Result<std::set<OpenTransaction>> open_transactions_in(Cluster& cluster,
                                                       const std::set<PartitionId>& partitions) {
  std::set<std::string> names;
  for (const PartitionId& id : partitions) names.insert(id.first);
  TRIBUTARY_ASSIGN(Metadata topics, cluster.metadata(std::vector<std::string>(names.begin(), names.end())));
  for (TopicInfo& topic : topics.topics)
    std::erase_if(topic.partitions,
                  [&](const PartitionInfo& one) { return !partitions.contains({topic.name, one.index}); });
  keep_readable(cluster, topics);
  return find_known_open_transactions(cluster, topics);
}

Status add_transactions(Cluster& cluster, WatchedGroups& groups) {
  std::multimap<std::pair<PartitionId, Offset>, LagFacts*> waiting;
  std::set<PartitionId> partitions;
  for (auto& [name, group] : groups) {
    if (group.facts.state == "Empty" || !may_be_held(group.facts)) continue;
    const reports::Standstill& at = *group.facts.progress->standstill;
    waiting.insert({{*partitions.emplace(at.topic, at.partition).first, at.next}, &group.facts});
  }
  if (waiting.empty()) return {};
  TRIBUTARY_ASSIGN(const auto open, open_transactions_in(cluster, partitions));
  wire::ListTransactionsRequest holders;
  for (const OpenTransaction& one : open) {
    for (auto [at, end] = waiting.equal_range({one.partition, one.first_offset}); at != end; ++at) {
      at->second->transaction = {one.producer_id, std::nullopt};
      holders.producer_id_filters.push_back(one.producer_id);
    }
  }
  if (holders.producer_id_filters.empty()) return {};
  TRIBUTARY_ASSIGN(const auto owners, list_transactions(cluster, holders));
  for (const auto& [place, facts] : waiting) {
    if (!facts->transaction) continue;
    const auto owner =
        std::ranges::find(owners, facts->transaction->producer_id, &TransactionInfo::producer_id);
    if (owner != owners.end()) facts->transaction->id = owner->id;
  }
  return {};
}

void add_dead_letter_faults(Session& side, WatchedGroups& groups) {
  std::vector<std::string> names;
  for (const auto& [name, group] : groups) {
    if (offset_kind_of(group.type) == OffsetKind::kShareStart) names.push_back(name);
  }
  for (auto& [name, fault] : find_dead_letter_faults(side, names))
    groups.at(name).facts.dead_letter_fault = std::move(fault);
}

// The group may have gone on since its coordinator has measured.
void drop_old_standstill(LagFacts& facts, const DescribedGroup& now) {
  if (!facts.progress || !facts.progress->standstill) return;
  const reports::Standstill& at = *facts.progress->standstill;
  const auto row =
      std::ranges::find(now.partitions, PartitionId{at.topic, at.partition}, &GroupPartition::id);
  if (row != now.partitions.end() && row->committed.value_or(-1) == at.committed) return;
  facts.progress->standstill.reset();
}

}  // namespace

void explain_lags(Session& session, std::vector<DescribedGroup>& groups) {
  WatchedGroups watched;
  for (const DescribedGroup& one : groups)
    watched.insert({one.group.name, {one.group.coordinator, one.group.type, {one.group.state, one.total}}});
  Session side = side_session(session);
  (void)add_progress(side, watched);
  for (const DescribedGroup& one : groups) drop_old_standstill(watched.at(one.group.name).facts, one);
  (void)add_transactions(side.cluster(), watched);
  add_dead_letter_faults(side, watched);
  for (DescribedGroup& one : groups) one.reason = judge_lag(watched.at(one.group.name).facts);
}

void explain_lags(Session& session, const std::vector<ListedGroup*>& groups) {
  WatchedGroups watched;
  for (const ListedGroup* one : groups) watched.insert({one->name, {one->broker, one->type, {one->state}}});
  Session side = side_session(session);
  (void)add_progress(side, watched);
  (void)add_transactions(side.cluster(), watched);
  add_dead_letter_faults(side, watched);
  for (ListedGroup* one : groups) one->reason = judge_lag(watched.at(one->name).facts);
}

}  // namespace tributary::ops
