#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "links/diverged_subjects.h"
#include "links/link_effects.h"
#include "links/link_rejoin.h"
#include "transactions/transactions.h"
#include "tributary/ops/archives.h"
#include "tributary/ops/configs.h"
#include "tributary/ops/link_verbs.h"
#include "tributary/ops/links.h"

namespace tributary::ops {
namespace {

// Brokers accept a change of a mirror's state from one of `from` to `to`.
struct Move {
  std::initializer_list<std::string_view> from;
  std::string_view to;
  std::string_view effect;  // what the mirrors would do
};
constexpr Move kPromote{
    {"mirror", "paused"}, "promoting", "copy what the source has now, and then become permanently writable"};
constexpr Move kFailover{{"mirror", "paused", "promoting", "returning", "rejoining"},
                         "detaching",
                         "become permanently writable, without the records that have not been copied yet"};
constexpr Move kPause{{"mirror"}, "paused", "copy nothing until they are resumed"};
constexpr Move kResume{{"paused", "promoting"}, "mirror", "continue where they stopped"};

struct Mirror {
  std::string topic, key;
  Json record;
  std::string state() const {
    return record.contains("state") ? std::string(text_in(record, "state")) : "mirror";
  }
};

std::string why_not_moved(const Mirror& mirror, const Move& move) {
  if (mirror.state() == "mirror")
    return fmt::format(
        "{} is an active mirror that is not paused, so there is nothing to resume; 'tributary link describe' "
        "shows its partitions",
        mirror.topic);
  return fmt::format("{} is in state {}, but this command needs state {}", mirror.topic, mirror.state(),
                     fmt::join(move.from, " or "));
}

// Reads the mirrors among the named topics, or among all topics.
Result<std::vector<Mirror>> read_mirrors(Session& session, const LinkTopicsOptions& options) {
  std::vector<std::string> topics = options.topics;
  if (topics.empty()) {
    TRIBUTARY_ASSIGN(const Metadata metadata, session.cluster().whole_metadata());
    for (const TopicInfo& topic : metadata.topics) topics.push_back(topic.name);
  }
  std::vector<std::string> keys(topics.size());
  std::ranges::transform(topics, keys.begin(), mirror_key);
  if (keys.empty()) return std::vector<Mirror>{};
  TRIBUTARY_ASSIGN(const auto lists, describe_configs(session, {{ConfigResource::Type::kBroker, ""}}, keys));
  std::vector<Mirror> mirrors;
  for (size_t i = 0; i < topics.size(); ++i) {
    const auto entry = std::ranges::find(lists.front(), keys[i], &ConfigEntry::name);
    Json record = entry == lists.front().end() ? Json() : read_json<Json>(entry->value.value_or(""));
    if (record.is_object() && text_in(record, "link") == options.name) {
      mirrors.push_back({topics[i], keys[i], std::move(record)});
    } else if (!options.topics.empty()) {
      return fail(Errc::kNotFound, fmt::format("{} is not a mirror of link {}", topics[i], options.name));
    }
  }
  return mirrors;
}

// Mirrors that were paused one by one continue with their link.
Status resume_topics(Session& session, const LinkTopicsOptions& options) {
  TRIBUTARY_ASSIGN(auto mirrors, read_mirrors(session, options));
  std::vector<ConfigChange> changes;
  std::vector<std::string> topics;
  for (Mirror& mirror : mirrors) {
    if (mirror.state() != "paused") continue;
    topics.push_back(mirror.topic);
    mirror.record["state"] = "mirror";
    changes.push_back({ConfigOperation::kSet, mirror.key, json_text(mirror.record)});
  }
  if (changes.empty()) return {};
  TRIBUTARY_TRY(change_records(session, options.name, changes, options.dry_run));
  session.report.warn_last(fmt::format("these topics were paused individually, and {} too: {}",
                                       options.dry_run ? "would be resumed" : "are resumed",
                                       fmt::join(topics, " ")));
  return {};
}

// A failover must not wait for this, so it asks only briefly.
std::string describe_open_transactions(Session& session, const LinkChanges& leaving) {
  std::vector<std::string> names;
  names.reserve(leaving.mirrors.size());
  for (const auto& mirror : leaving.mirrors) names.push_back(mirror.topic);
  Cluster cluster = session.cluster().until(std::chrono::steady_clock::now() + std::chrono::seconds(2));
  const auto open = cluster.metadata(names).and_then(
      [&](const Metadata& topics) { return find_known_open_transactions(cluster, topics); });
  if (!open || open->empty()) return {};
  const OpenTransaction& first = *open->begin();
  std::set<int64_t> producers;
  for (const OpenTransaction& one : *open) producers.insert(one.producer_id);
  return fmt::format(
      "{} transaction(s) are open, the first in {}-{} at offset {}; those that are open at the end of the "
      "copy are aborted in this cluster, even if they commit at the source",
      producers.size(), first.partition.first, first.partition.second, first.first_offset);
}

// A source that does not answer may have more than it has last told.
std::string describe_uncopied_records(Session& session, const std::string& name, const LinkChanges& leaving) {
  std::optional<Error> unreached;
  const auto link = find_link(session, name, &unreached);
  std::set<std::string> unheard;
  for (const auto& mirror : leaving.mirrors) unheard.insert(mirror.topic);
  const std::set<std::string> topics = unheard;
  bool is_known = link && !unreached;
  int64_t records = 0;
  for (const LinkPartition& partition : link ? link->partitions : std::vector<LinkPartition>()) {
    if (!topics.contains(partition.topic)) continue;
    unheard.erase(partition.topic);
    is_known = is_known && partition.lag;
    records += partition.lag.value_or(0);
  }
  if (!is_known || !unheard.empty()) return "the number of records that have not been copied yet is unknown";
  return fmt::format(
      "records that had not been copied when the source last responded: {}; the source may have received "
      "more since then",
      records);
}

Result<std::optional<LinkChanges>> change(Session& session, const LinkTopicsOptions& options,
                                          const Move& move) {
  TRIBUTARY_ASSIGN(auto mirrors, read_mirrors(session, options));
  std::vector<ConfigChange> changes;
  LinkChanges done;
  for (Mirror& mirror : mirrors) {
    const std::string state = mirror.state();
    if (std::ranges::find(move.from, state) == move.from.end()) {
      if (!options.topics.empty()) return fail(Errc::kInvalidArgument, why_not_moved(mirror, move));
      continue;
    }
    mirror.record["state"] = move.to;
    changes.push_back({ConfigOperation::kSet, mirror.key, json_text(mirror.record)});
    done.mirrors.push_back({mirror.topic, std::string(move.to)});
  }
  if (changes.empty())
    return fail(Errc::kNotFound,
                fmt::format("link {} has no topic in state {}", options.name, fmt::join(move.from, " or ")));
  const bool aborts = move.to == kPromote.to || move.to == kFailover.to;
  const std::string open = aborts ? describe_open_transactions(session, done) : "";
  TRIBUTARY_ASSIGN(const bool changed, change_records(session, options.name, changes, options.dry_run));
  if (!changed) return std::nullopt;
  if (!open.empty()) session.report.warn(open);
  if (options.dry_run)
    session.report.footnote(fmt::format("{} mirror(s) would {}", changes.size(), move.effect));
  if (options.dry_run && move.to == kFailover.to)
    session.report.warn_last(describe_uncopied_records(session, options.name, done));
  if (options.dry_run && move.to == kFailover.to)
    session.report.footnote(
        "consumer groups continue from the offsets that were last copied, so they may process some records "
        "again");
  return done;
}

Result<std::optional<LinkChanges>> change_whole_link(Session& session, const LinkTopicsOptions& options,
                                                     bool paused) {
  TRIBUTARY_ASSIGN(LinkChanges changes, set_link_paused(session, {options.name, options.dry_run}, paused));
  return changes;
}

// A mirror that has failed needs no other state.
Result<std::optional<LinkChanges>> resume(Session& session, LinkTopicsOptions options,
                                          const std::set<std::string>& forked) {
  if (options.topics.empty()) {
    TRIBUTARY_TRY(resume_topics(session, options));
    return change_whole_link(session, options, false);
  }
  TRIBUTARY_ASSIGN(const auto mirrors, read_mirrors(session, options));
  for (const Mirror& mirror : mirrors)
    if (mirror.state() == "mirror" && forked.contains(mirror.topic)) std::erase(options.topics, mirror.topic);
  return options.topics.empty() ? LinkChanges{} : change(session, options, kResume);
}

SourceTopics sources_of(const LinkStatus& link, const LinkChanges& changes) {
  std::set<std::string_view> topics;
  for (const MirrorChange& mirror : changes.mirrors) topics.insert(mirror.topic);
  SourceTopics sources;
  for (const LinkPartition& one : link.partitions)
    if (topics.contains(one.topic)) sources[one.topic] = one.source_topic;
  return sources;
}

}  // namespace

Result<std::optional<LinkChanges>> link_promote(Session& session, const LinkTopicsOptions& options) {
  TRIBUTARY_ASSIGN(const LinkStatus link, find_link(session, options.name));
  if (link.state != "running" && link.state != "degraded")
    session.report.warn(fmt::format("link {} is {}; promotion waits for the source, 'link failover' does not",
                                    link.name, link.state));
  if (link.state == "running" && !link.reason.empty())
    session.report.warn(fmt::format("link {}: {}", link.name, link.reason));
  TRIBUTARY_ASSIGN(auto done, change(session, options, kPromote));
  if (!done) return done;
  std::vector<std::string> topics;
  for (const MirrorChange& mirror : done->mirrors) topics.push_back(mirror.topic);
  for (const LinkTopic& stuck : link.topics) {
    if (std::ranges::count(topics, stuck.name) > 0)
      session.report.warn_last(
          fmt::format("the promotion of {} waits until this is resolved: {}. A waiver does not end that "
                      "wait; 'link failover' does",
                      stuck.name, stuck.reason));
  }
  note_uncopied_groups(session, link, topics);
  note_diverged_subjects(session, link, sources_of(link, *done));
  return done;
}

Result<std::optional<LinkChanges>> link_failover(Session& session, const LinkTopicsOptions& options) {
  TRIBUTARY_ASSIGN(auto done, change(session, options, kFailover));
  if (!done) return done;
  std::optional<Error> unreached;
  if (const auto link = find_link(session, options.name, &unreached)) {
    note_diverged_subjects(session, *link, sources_of(*link, *done));
  } else {
    session.report.warn_last("cannot compare the schemas of both clusters: " + link.error().message);
  }
  return done;
}

Result<std::optional<LinkChanges>> link_pause(Session& session, const LinkTopicsOptions& options) {
  return options.topics.empty() ? change_whole_link(session, options, true)
                                : change(session, options, kPause);
}

Result<std::optional<LinkChanges>> link_resume(Session& session, const LinkTopicsOptions& options) {
  TRIBUTARY_ASSIGN(const auto forked, find_forked_mirrors(session, options));
  TRIBUTARY_ASSIGN(auto done, resume(session, options, forked));
  if (!done || session.report.failed()) return done;
  TRIBUTARY_ASSIGN(const auto rejoined, rejoin_mirrors(session, options, forked));
  done->mirrors.insert(done->mirrors.end(), rejoined.begin(), rejoined.end());
  return done;
}

}  // namespace tributary::ops
