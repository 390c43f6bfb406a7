#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "filter_count.h"
#include "peer_json.h"
#include "tributary/base/time_text.h"
#include "tributary/control/topic_names.h"
#include "tributary/ops/archive_watch.h"
#include "tributary/ops/configs.h"
#include "tributary/ops/link_verbs.h"
#include "tributary/ops/links.h"
#include "tributary/ops/spans.h"
#include "typed_time.h"

namespace tributary::ops {
namespace {

constexpr std::chrono::seconds kProgressEvery{5};

struct ReplaySpan {
  OffsetBound from;  // a time, or the start
  TimestampMs until = 0;
  Reach reach = Reach::kTopic;
};

Result<ReplaySpan> span_of(Session& session, const ReplayOptions& options) {
  const TimestampMs now = session.now();
  ReplaySpan span{{}, now};
  if (!options.until.empty()) {
    TRIBUTARY_ASSIGN(span.until, parse_typed_time(options.until, now));
    if (span.until > now)
      return fail(Errc::kInvalidArgument,
                  fmt::format("--to is in the future: {} (UTC); leave it out to copy everything up to now",
                              to_rfc3339(span.until)));
  }
  std::optional<TimestampMs> from;
  if (!options.from.empty()) {
    TRIBUTARY_ASSIGN(from, parse_typed_time(options.from, now));
    TRIBUTARY_TRY(check_past("--from", options.from, *from, now));
    if (*from >= span.until) return fail(Errc::kInvalidArgument, "--to must be later than --from");
    span.from = {OffsetBound::Kind::kTimestamp, *from};
  }
  if (from || !options.until.empty())
    session.report.note("the span is " + describe_span(from, span.until, now));
  return span;
}

using Gap = wire::ArchiveNotes::Gap;

// A search for a time within a gap finds the first record behind the gap. Returns the gaps that are new.
std::vector<Gap> add_gaps(ReplayPart& part, const wire::ArchiveNotes& notes) {
  std::vector<Gap> added;
  for (const Gap& gap : notes.gaps)
    if (gap.until >= part.start && gap.from < part.end && part.gaps.insert(gap).second) added.push_back(gap);
  return added;
}

bool has_answered(Session& session, const Spans& spans) {
  for (const auto& [id, entry] : spans) {
    if (entry.error != wire::ErrorCode::kNone)
      session.report.failure(fmt::format("{} partition {}", id.first, id.second), entry.error,
                             entry.notes.fault);
  }
  return !session.report.failed();
}

// Finds the offsets that the brokers will find. If a partition does not answer, it reports that and finds
// none.
Result<std::vector<ReplayPart>> find_parts(Session& session, const Metadata& topic, const ReplaySpan& span) {
  const OffsetBound until{OffsetBound::Kind::kTimestamp, span.until};
  std::vector<ReplayPart> parts;
  TRIBUTARY_ASSIGN(const Spans starts,
                   list_spans(session.cluster(), topic, span.from, Isolation::kReadUncommitted, span.reach));
  if (!has_answered(session, starts)) return parts;
  TRIBUTARY_ASSIGN(const Spans ends,
                   list_spans(session.cluster(), topic, until, Isolation::kReadUncommitted, span.reach));
  if (!has_answered(session, ends)) return parts;
  for (const auto& [id, found] : ends) {
    const PartitionSpan& kept = starts.at(id).span;
    const Offset first = resolve(span.from, kept);
    const bool is_first =
        first == kept.start || std::ranges::count(found.notes.gaps, Gap{kept.start, first}) > 0;
    parts.push_back(
        {id.second, first, std::max(first, resolve(until, found.span)), kept.start > 0 && is_first});
    add_gaps(parts.back(), found.notes);
  }
  return parts;
}

// Says how many offsets the archive adds, because it also has records of a backed-up topic that were deleted
// on purpose.
Result<std::vector<ReplayPart>> add_archived(Session& session, const Metadata& topic, const ReplaySpan& span,
                                             const std::vector<ReplayPart>& kept) {
  TRIBUTARY_ASSIGN(auto parts, find_parts(session, topic, span));
  int64_t added = 0;
  for (const ReplayPart& part : parts) added += part.end - part.start;
  for (const ReplayPart& part : kept) added -= part.end - part.start;
  if (added > 0)
    session.report.note(fmt::format(
        "the topic no longer has {} of these offsets; the brokers read them from the archive", added));
  return parts;
}

Status count_matching(Session& session, const ReplayOptions& options, const TopicInfo& topic, Reach reach,
                      std::vector<ReplayPart>& parts) {
  TRIBUTARY_ASSIGN(const link::Filter filter, link::Filter::compile(options.filter));
  uint64_t unparsable = 0;
  for (ReplayPart& part : parts) {
    const BatchRange range{{topic.name, part.partition},
                           topic.find(part.partition)->leader,
                           part.start,
                           part.end,
                           Isolation::kReadCommitted,
                           reach,
                           options.filter};
    TRIBUTARY_ASSIGN(const FilterCount count, count_kept(session.cluster(), range, filter));
    part.matching = count.kept;
    unparsable += count.unparsable;
    if (count.end < part.end)
      session.report.note(
          fmt::format("partition {} is counted up to offset {}, where an open transaction begins",
                      part.partition, count.end));
  }
  if (unparsable > 0)
    session.report.note(
        fmt::format("records that do not match because their value is not JSON: {}", unparsable));
  return {};
}

void comment_on_parts(Session& session, const ReplayOptions& options, const std::vector<ReplayPart>& parts) {
  const bool is_counted = !parts.empty() && parts.front().matching;
  session.report.begin_footnotes();
  for (const ReplayPart& part : parts)
    for (const Gap& gap : part.gaps) report_gap(session.report, {options.topic, part.partition}, gap);
  if (!options.filter.empty() && !is_counted)
    session.report.note("these offsets are counted before the filter; fewer records may be copied");
}

Status note_new_target(Session& session, const std::string& into) {
  TRIBUTARY_ASSIGN(const Metadata found, session.cluster().metadata(std::vector{into}));
  if (std::ranges::count(found.topics, wire::ErrorCode::kUnknownTopicOrPartition, &TopicInfo::error) > 0)
    session.report.note(fmt::format("there is no topic {} yet; the replay creates it", into));
  return {};
}

std::string name_for(const Session& session, const ReplayOptions& options) {
  constexpr size_t kMostOfTopic = 75;  // of the 100 characters that a link's name may have
  std::string topic = options.topic.substr(0, kMostOfTopic);
  std::ranges::replace(topic, '.', '-');
  return options.name.empty() ? fmt::format("replay-{}-{}", topic, session.now()) : options.name;
}

// A link has regular expressions.
std::string exactly(const std::string& topic) {
  std::string expression;
  for (const char c : topic) expression += c == '.' ? std::string("\\.") : std::string(1, c);
  return expression;
}

Json definition_for(const Metadata& metadata, const ReplayOptions& options, const ReplaySpan& span) {
  Json flow{{"topics", exactly(options.topic)},
            {"mode", "gather"},
            {"into", options.into},
            {"end", to_rfc3339(span.until)},
            {"lost", "gap"}};
  if (span.from.kind == OffsetBound::Kind::kTimestamp) flow["start"] = to_rfc3339(span.from.value);
  if (span.reach == Reach::kWholeArchive) flow["archive"] = true;
  if (!options.filter.empty()) flow["filter"] = options.filter;
  if (!options.partitions.empty()) flow["partitions"] = options.partitions;
  if (!options.keep_timestamps) flow["timestamps"] = "now";
  Json addresses = Json::array();
  for (const BrokerInfo& broker : metadata.brokers) addresses.push_back(broker.address.to_string());
  return {{"bootstrap", addresses}, {"cluster_id", metadata.cluster_id}, {"flows", Json::array({flow})}};
}

// Brokers that do not answer may have partitions that are not done.
bool is_replayed(const LinkStatus& link, size_t partitions) {
  return link.partitions.size() == partitions &&
         std::ranges::all_of(link.partitions, [](const LinkPartition& one) { return one.state == "done"; });
}

// The positions in a topic belong to one link at a time. An earlier replay that is done makes room.
Result<std::vector<ConfigChange>> make_room_for_replay(Session& session, const std::string& name,
                                                       const ReplayOptions& options, const TopicInfo& topic) {
  TRIBUTARY_ASSIGN(const auto links, read_links(session));
  std::vector<ConfigChange> changes;
  for (const LinkStatus& link : links) {
    if (link.name == name)
      return fail(Errc::kExists, fmt::format("link {} exists already; choose another --name", name));
    const Json flows = link.definition.value("flows", Json::array());
    const bool is_same = flows.size() == 1 && flows[0].contains("end") &&
                         flows[0].value("topics", Json()) == exactly(options.topic) &&
                         flows[0].value("into", "") == options.into;
    if (!is_same) continue;
    const size_t chosen = flows[0].value("partitions", Json::array()).size();
    if (!is_replayed(link, chosen > 0 ? chosen : topic.partitions.size()))
      return fail(Errc::kExists,
                  fmt::format("link {0} still copies {1} into {2}; wait until it is done, or stop it with "
                              "'link delete {0}'",
                              link.name, options.topic, options.into));
    std::ranges::move(removal_of(link), std::back_inserter(changes));
  }
  return changes;
}

Result<bool> begin_replay(Session& session, const std::string& name, const ReplayOptions& options,
                          const Metadata& metadata, const ReplaySpan& span) {
  TRIBUTARY_ASSIGN(auto changes, make_room_for_replay(session, name, options, *metadata.find(options.topic)));
  const Json definition = definition_for(metadata, options, span);
  // Without a rewind, the copy would continue where an earlier one ended. The last number outlives the links,
  // because the next one may come from a machine whose clock is behind.
  const std::string last = rewind_key("@replay", "last");
  TRIBUTARY_ASSIGN(const int64_t number, next_rewind(session, last));
  const Json rewind{{"number", number}, {"to", definition["flows"][0].value("start", "earliest")}};
  for (const std::string& key : {last, rewind_key(name, "0")})
    changes.push_back({ConfigOperation::kSet, key, json_text(rewind)});
  changes.push_back({ConfigOperation::kSet, link_key(name), json_text(definition)});
  return change_records(session, name, changes);
}

std::string progress_of(const Result<std::vector<LinkStatus>>& links, const std::string& name) {
  if (!links) return links.error().message;
  const auto link = std::ranges::find(*links, name, &LinkStatus::name);
  if (link == links->end()) return fmt::format("the brokers do not know link {}, or not yet", name);
  if (link->state != "running") return fmt::format("link {} is {}: {}", name, link->state, link->reason);
  return fmt::format("offsets left to read: {}", link->lag().value_or(0));
}

// Only committed records are copied, so the brokers wait for these transactions.
void note_open_transactions(Session& session, const Metadata& topic, const LinkStatus& link) {
  const auto stable =
      list_offsets(session.cluster(), topic, kLatest, Isolation::kReadCommitted).value_or(OffsetList{});
  auto ends = list_offsets(session.cluster(), topic, kLatest).value_or(OffsetList{});
  for (const LinkPartition& one : link.partitions) {
    const auto at = stable.find({one.source_topic, one.source_partition});
    if (one.state == "done" || at == stable.end() || one.position != at->second.offset ||
        ends[at->first].offset <= at->second.offset)
      continue;
    session.report.note(
        fmt::format("partition {} waits for an open transaction at offset {}; see tributary txn list -t {}",
                    one.source_partition, at->second.offset, one.source_topic));
  }
}

// Returns what the leaders say now about the archived records of each partition.
OffsetList ask_about_archive(Session& session, const Metadata& topic, Reach reach) {
  return list_offsets(session.cluster(), topic, kEarliest, Isolation::kReadUncommitted, reach)
      .value_or(OffsetList{});
}

// Fails if all partitions that are not done wait for an object that only the operator can repair.
Status check_damage(const LinkStatus& link, const OffsetList& archive) {
  std::string damage;
  for (const LinkPartition& one : link.partitions) {
    if (one.state == "done") continue;
    const auto source = archive.find({one.source_topic, one.source_partition});
    if (one.state != "stalled" || source == archive.end() || !source->second.notes.is_damaged) return {};
    damage = source->second.notes.fault;
  }
  if (damage.empty()) return {};
  return fail(
      Errc::kCorruption,
      damage +
          ". The replay continues when you have put the object back, or have deleted it to skip its records");
}

// The copy goes on while brokers or the store fail, and so does this.
Result<LinkStatus> wait_until_replayed(Session& session, const std::string& name, const Metadata& topic,
                                       Reach reach) {
  Deadline next_note = std::chrono::steady_clock::now() + kProgressEvery;
  for (;; Cluster::pause(Deadline::max())) {
    const auto links = read_links(session);
    if (!links && is_final(links.error())) return tl::unexpected<Error>(links.error());
    LinkStatus own;
    for (const LinkStatus& link : links.value_or(std::vector<LinkStatus>{}))
      if (link.name == name) own = link;
    if (is_replayed(own, topic.topics.front().partitions.size())) return own;
    if (std::chrono::steady_clock::now() < next_note) continue;
    session.report.note(progress_of(links, name));
    note_open_transactions(session, topic, own);
    const OffsetList archive = ask_about_archive(session, topic, reach);
    TRIBUTARY_TRY(check_damage(own, archive));
    const auto failing =
        std::ranges::find_if(archive, [](const auto& one) { return !one.second.notes.fault.empty(); });
    if (failing != archive.end()) session.report.note("a broker " + failing->second.notes.fault);
    next_note = std::chrono::steady_clock::now() + kProgressEvery;
  }
}

// The link goes when it has done its work. The brokers may have found more gaps meanwhile.
Status finish_replay(Session& session, const std::string& name, const Metadata& topic, Reach reach,
                     std::vector<ReplayPart>& parts) {
  TRIBUTARY_ASSIGN(const LinkStatus link, wait_until_replayed(session, name, topic, reach));
  int64_t skipped = 0, missing = 0;
  for (const LinkPartition& partition : link.partitions) skipped += partition.lost;
  const OffsetList archive = ask_about_archive(session, topic, reach);
  for (ReplayPart& part : parts) {
    const PartitionId id{topic.topics.front().name, part.partition};
    if (const auto found = archive.find(id); found != archive.end())
      for (const Gap& gap : add_gaps(part, found->second.notes)) report_gap(session.report, id, gap);
    for (const Gap& gap : part.gaps) missing += gap.until - gap.from;
  }
  if (const int64_t lost = std::max(skipped, missing); lost > 0) {
    session.report.failure(
        name,
        fmt::format("{} offsets are neither in the topic nor in the archive; all others are copied", lost));
  } else {
    session.report.note("all records are copied");
  }
  TRIBUTARY_TRY(change_records(session, name, removal_of(link)));
  return {};
}

}  // namespace

Json to_json(const ReplayPart& part) {
  Json json{{"partition", part.partition},
            {"start_offset", part.start},
            {"end_offset", part.end},
            {"gaps", Json::array()}};
  for (const Gap& gap : part.gaps)
    json["gaps"].push_back({{"start_offset", gap.from}, {"end_offset", gap.until}});
  if (part.matching) json["matching_records"] = *part.matching;
  return json;
}

Json to_json(const ReplayPlan& plan) {
  return {{"topic", plan.topic},
          {"into", plan.into},
          {"link", or_null(plan.link)},
          {"partitions", to_json(plan.parts)}};
}

Result<std::optional<ReplayPlan>> replay(Session& session, const ReplayOptions& options) {
  if (options.topic == options.into) return fail(Errc::kInvalidArgument, "--into must be another topic");
  if (const auto fault = control::target_name_fault(options.into))
    return fail(Errc::kInvalidArgument, "--into: " + *fault);
  TRIBUTARY_ASSIGN(ReplaySpan span, span_of(session, options));
  TRIBUTARY_ASSIGN(const Metadata metadata, find_topics(session, {options.topic}, false));
  Metadata chosen = metadata;
  keep_partitions(session, chosen, options.partitions);
  TRIBUTARY_ASSIGN(auto parts, find_parts(session, chosen, span));
  // Without a time to begin with, the archive could add years of records.
  if (!options.from.empty() && !session.report.failed() && std::ranges::any_of(parts, &ReplayPart::is_cut)) {
    span.reach = Reach::kWholeArchive;
    TRIBUTARY_ASSIGN(parts, add_archived(session, chosen, span, parts));
  }
  if (session.report.failed()) return std::nullopt;
  TRIBUTARY_TRY(note_new_target(session, options.into));
  const std::string name = name_for(session, options);
  if (!options.dry_run) {
    TRIBUTARY_ASSIGN(const bool begun,
                     reading_peer_json([&] { return begin_replay(session, name, options, metadata, span); }));
    if (!begun) return std::nullopt;
  } else if (!options.filter.empty() && options.counts_matches) {
    TRIBUTARY_TRY(count_matching(session, options, chosen.topics.front(), span.reach, parts));
  }
  comment_on_parts(session, options, parts);
  if (!options.dry_run && !options.wait) {
    session.report.note(fmt::format(
        "the brokers copy the records; 'link describe {0}' shows the progress. When all partitions are done, "
        "remove the link with 'link delete {0}'",
        name));
  }
  return ReplayPlan{options.topic,    options.into,      options.dry_run ? std::nullopt : std::optional(name),
                    std::move(parts), std::move(chosen), span.reach};
}

Status await_replay(Session& session, ReplayPlan plan) {
  if (!plan.link) return {};
  const std::string& name = *plan.link;
  const Status finished = finish_replay(session, name, plan.source, plan.reach, plan.parts);
  if (!finished)
    session.report.close_with(fmt::format("link {0} stays; 'link describe {0}' shows its progress", name));
  return finished;
}

}  // namespace tributary::ops
