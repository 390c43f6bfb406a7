#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "archive/replay_parts.h"
#include "archive/replay_placement.h"
#include "common/previewed.h"
#include "common/typed_time.h"
#include "common/wording.h"
#include "records/bare_letters.h"
#include "records/filter_count.h"
#include "records/record_samples.h"
#include "topics/share_configs.h"
#include "tributary/base/text.h"
#include "tributary/base/time_text.h"
#include "tributary/client/kafka_error.h"
#include "tributary/control/topic_names.h"
#include "tributary/link/mirror_topic.h"
#include "tributary/ops/archive_watch.h"
#include "tributary/ops/configs.h"
#include "tributary/ops/spans.h"
#include "tributary/ops/typed_filter.h"

namespace tributary::ops {
namespace {

using Gap = wire::ArchiveNotes::Gap;

// The brokers' reports leave out a definition that is much longer.
constexpr size_t kLongestReplayDefinition = 29'000;

Result<link::TimeSpan> times_of(Session& session, const ReplayOptions& options) {
  const TimestampMs now = session.typed_now();
  std::optional<TimestampMs> from, until;
  if (!options.until.empty()) {
    TRIBUTARY_ASSIGN(until, parse_typed_time(options.until, now));
    if (*until > now)
      return fail(
          Errc::kInvalidArgument,
          fmt::format("--to is in the future: {} (UTC); omit it to copy everything that the topic has now",
                      to_rfc3339(*until)));
  }
  if (!options.from.empty()) {
    TRIBUTARY_ASSIGN(from, parse_typed_time(options.from, now));
    TRIBUTARY_TRY(check_past("--from", options.from, *from, now));
    if (until && *from >= *until) return fail(Errc::kInvalidArgument, "--to must be later than --from");
  }
  if (from || until) session.report.note("the time range is " + describe_span(from, until, now));
  return link::TimeSpan{from.value_or(INT64_MIN), until.value_or(INT64_MAX)};
}

OffsetBound start_of(const link::TimeSpan& times) {
  return times.has_start() ? OffsetBound{OffsetBound::Kind::kTimestamp, times.from} : OffsetBound{};
}

bool has_answered(Session& session, const Spans& spans) {
  for (const auto& [id, entry] : spans) {
    if (entry.error != wire::ErrorCode::kNone)
      session.report.failure(fmt::format("{} partition {}", id.first, id.second), entry.error,
                             entry.notes.fault);
  }
  return !session.report.failed();
}

// A late record can have any timestamp, so each part ends where its partition ends now.
std::vector<ReplayPart> parts_of(const Spans& spans, const link::TimeSpan& times) {
  std::vector<ReplayPart> parts;
  for (const auto& [id, found] : spans) {
    const PartitionSpan& kept = found.span;
    const Offset first = resolve(start_of(times), kept);
    const bool is_first =
        first == kept.start || std::ranges::count(found.notes.gaps, Gap{kept.start, first}) > 0;
    parts.push_back({id.second, first, std::max(first, kept.end), kept.start > 0 && is_first});
    add_gaps(parts.back(), found.notes);
  }
  return parts;
}

void leave_out_deleted(Session& session, const std::string& topic, const Spans& spans,
                       std::vector<ReplayPart>& parts) {
  int64_t deleted = 0;
  for (ReplayPart& part : parts) {
    const Offset first =
        std::clamp(spans.at({topic, part.partition}).notes.trimmed_until, part.start, part.end);
    if (first == part.start) continue;
    deleted += first - std::exchange(part.start, first);
    part.is_cut = false;
    std::erase_if(part.gaps, [first](const Gap& gap) { return gap.until <= first; });
  }
  if (deleted > 0)
    session.report.warn(
        fmt::format("{} archived offsets are left out, because they were trimmed or may have deleted keys; "
                    "--include-deleted copies them too",
                    deleted));
}

// Says how many offsets the archive adds. If the topic itself has records from before the span, the replay
// can do without the archive.
Status add_archived(Session& session, const ReplayOptions& options, ReplayPlan& plan, const Spans& kept) {
  const link::TimeSpan& times = plan.definition.times;
  TRIBUTARY_ASSIGN(const Spans spans, list_spans(session.cluster(), plan.source, start_of(times),
                                                 Isolation::kReadUncommitted, Reach::kWholeArchive));
  const bool is_cut = std::ranges::any_of(plan.parts, &ReplayPart::is_cut);
  if (is_cut && !has_answered(session, spans)) return {};
  for (const auto& [id, entry] : spans) {
    if (entry.error == wire::ErrorCode::kNone) continue;
    session.report.warn("records that only the archive has are skipped, regardless of their timestamps: " +
                        describe(entry.error, entry.notes.fault));
    plan.is_complete = false;
    return {};
  }
  std::vector<ReplayPart> parts = parts_of(spans, times);
  if (!options.includes_deleted) leave_out_deleted(session, plan.topic, spans, parts);
  int64_t added = 0;
  for (const ReplayPart& part : parts)
    added += std::max<Offset>(kept.at({plan.topic, part.partition}).span.start - part.start, 0);
  if (added == 0 && !is_cut) return {};
  if (added > 0)
    session.report.warn(fmt::format(
        "the topic no longer has {} of these offsets; the brokers read them from the archive", added));
  plan.parts = std::move(parts);
  plan.reach = Reach::kWholeArchive;
  return {};
}

// If a partition does not answer, it reports that as a failure.
Status find_parts(Session& session, const ReplayOptions& options, ReplayPlan& plan) {
  const link::TimeSpan& times = plan.definition.times;
  TRIBUTARY_ASSIGN(const Spans spans, list_spans(session.cluster(), plan.source, start_of(times)));
  if (!has_answered(session, spans)) return {};
  plan.parts = parts_of(spans, times);
  // Without a time to begin with, the archive could add years of records.
  const auto has_forgotten = [](const auto& one) { return one.second.span.start > 0; };
  if (times.has_start() && std::ranges::any_of(spans, has_forgotten))
    TRIBUTARY_TRY(add_archived(session, options, plan, spans));
  Positions ends;
  for (const ReplayPart& part : plan.parts) ends[{plan.topic, part.partition}] = part.end;
  TRIBUTARY_ASSIGN(ends, keep_offsets(session, std::move(ends)));
  for (ReplayPart& part : plan.parts) {
    part.end = ends.at({plan.topic, part.partition});
    part.start = std::min(part.start, part.end);
    plan.definition.offsets[part.partition] = {part.start, part.end};
  }
  return {};
}

std::vector<BatchRange> ranges_of(const ReplayPlan& plan) {
  std::vector<BatchRange> ranges;
  ranges.reserve(plan.parts.size());
  for (const ReplayPart& part : plan.parts) {
    ranges.push_back({{plan.topic, part.partition},
                      plan.source.topics.front().find(part.partition)->leader,
                      part.start,
                      part.end,
                      Isolation::kReadUncommitted,
                      plan.reach});
  }
  return ranges;
}

Status count_matching(Session& session, const ReplayOptions& options, ReplayPlan& plan) {
  TRIBUTARY_ASSIGN(const link::Filter filter, link::Filter::compile(options.filter));
  link::UnparsableRecords unparsable;
  auto part = plan.parts.begin();
  for (BatchRange& range : ranges_of(plan)) {
    range.isolation = Isolation::kReadCommitted;
    range.filter = options.filter;
    TRIBUTARY_ASSIGN(const FilterCount count, count_kept(session, range, filter, plan.definition.times));
    (part++)->matching = count.kept;
    unparsable.add(count.unparsable);
    if (count.end < range.until)
      session.report.warn(
          fmt::format("partition {} is counted up to offset {}, where an open transaction begins",
                      range.partition.second, count.end));
  }
  if (unparsable.count > 0)
    session.report.warn(fmt::format(
        "records that would be skipped because the filter cannot read their values: {}, such as {}",
        unparsable.count, unparsable.example()));
  return {};
}

// The brokers find the start of a time range by timestamps, so it can follow records that have none.
void warn_of_untimed(Session& session, const ReplayPlan& plan) {
  std::vector<BatchRange> ranges = ranges_of(plan), before = ranges;
  OffsetList starts =
      list_offsets(session.cluster(), plan.source, kEarliest, Isolation::kReadUncommitted, plan.reach)
          .value_or(OffsetList{});
  for (BatchRange& range : before) {
    range.until = range.from;
    const ListedOffset& start = starts[range.partition];
    if (start.offset >= 0)
      range.from = std::min(std::max(start.offset, start.notes.trimmed_until), range.until);
  }
  if (has_untimed_records(session.cluster(), before))
    session.report.warn(
        "records without a timestamp precede these offsets, and are not copied; a replay without --from "
        "copies those that the topic still has");
  if (has_untimed_records(session.cluster(), ranges))
    session.report.warn(
        "records without a timestamp at these offsets are copied, regardless of the time range");
}

void comment_on_parts(Session& session, const ReplayOptions& options, const ReplayPlan& plan) {
  auto stable =
      list_offsets(session.cluster(), plan.source, kLatest, Isolation::kReadCommitted).value_or(OffsetList{});
  session.report.begin_footnotes();
  for (const ReplayPart& part : plan.parts) {
    const PartitionId id{plan.topic, part.partition};
    for (const Gap& gap : part.gaps) report_gap(session.report, id, gap);
    const Offset open = stable[id].offset;
    if (open >= 0 && open < part.end && part.start < part.end)
      note_open_transaction(session.report, id, open);
  }
  if (plan.definition.times.is_limited()) warn_of_untimed(session, plan);
  if (!plan.parts.empty() && plan.parts.front().matching) return;
  if (plan.definition.times.is_limited())
    session.report.note("in these offset ranges, only records with a timestamp in the time range are copied");
  if (!options.filter.empty())
    session.report.note(
        "these offsets are counted before the filter is applied; fewer records may be copied");
}

// A topic whose configs are unknown may have dead letters of share groups.
bool may_have_letters(Session& session, const std::string& topic) {
  const auto takes_letters = read_config(session.cluster(), {ConfigResource::Type::kTopic, topic},
                                         "errors.deadletterqueue.group.enable");
  return !takes_letters || to_lower(*takes_letters) == "true";
}

std::string bare_letter_condition() {
  return fmt::format(R"(header("{}") exists and {})", kShareLetterHeader, kIsBareLetter);
}

std::string narrowed(const std::string& filter, const std::string& condition) {
  return filter.empty() ? condition : fmt::format("({}) and {}", filter, condition);
}

struct Matches {
  int64_t count = 0;
  std::string first = {};  // where it is
};

Result<Matches> find_matches(Session& session, const ReplayPlan& plan, const std::string& text) {
  TRIBUTARY_ASSIGN(const link::Filter filter, link::Filter::compile(text));
  Matches found;
  for (BatchRange& range : ranges_of(plan)) {
    range.filter = text;
    TRIBUTARY_ASSIGN(const FilterCount count, count_kept(session, range, filter, plan.definition.times));
    if (found.count == 0)
      found.first = fmt::format("partition {}, offset {}", range.partition.second, count.first_kept);
    found.count += static_cast<int64_t>(count.kept);
  }
  return found;
}

// Returns how many bare letters the operator has chosen, and where the first is. Empty if there is none.
Result<std::string> find_bare_letters(Session& session, const ReplayOptions& options,
                                      const ReplayPlan& plan) {
  TRIBUTARY_ASSIGN(const Matches bare,
                   find_matches(session, plan, narrowed(options.filter, bare_letter_condition())));
  if (bare.count == 0) return "";
  return fmt::format("{} without a key or value cannot be sent back, such as {}: {}",
                     number_of(bare.count, "dead-letter record"), bare.first, kWhyLettersAreBare);
}

// A group that reads several topics has one dead-letter topic for all. Topic names need no escaping.
void warn_of_other_origins(Session& session, const ReplayOptions& options, const ReplayPlan& plan) {
  const std::string origin = fmt::format(R"(header("{}"))", kShareLetterHeader);
  std::string condition = fmt::format(R"({0} exists and {0} != "{1}")", origin, plan.into);
  // Records that a link has copied name the topic as it is called in the source.
  const auto record =
      read_config(session.cluster(), {ConfigResource::Type::kBroker, ""}, mirror_key(plan.into));
  if (const auto mirror = link::parse_mirror_topic(record.value_or("")))
    condition += fmt::format(R"( and {} != "{}")", origin, mirror->topic);
  const auto others = find_matches(session, plan, narrowed(options.filter, condition));
  if (!others || others->count == 0) return;
  session.report.warn(
      fmt::format("the replay includes {} that did not come from {}, such as {}; check --into, or select one "
                  "topic's records with --filter '{} == \"TOPIC\"'",
                  number_of(others->count, "dead-letter record"), plan.into, others->first, origin));
}

// After a success, people empty the topic of dead letters. So a letter that is left out is a failure.
void report_bare_letters(Session& session, const ReplayOptions& options, ReplayPlan& plan) {
  const auto found = find_bare_letters(session, options, plan);
  const std::string text =
      found ? *found
            : "dead-letter records without a key or value are skipped, and could not be counted: " +
                  found.error().message;
  plan.leaves_letters_out = !text.empty();
  if (text.empty()) return;
  // A caller that gets an error from a replay which runs in the background would begin it again.
  const bool fails = !options.dry_run && options.counts_matches;
  fails ? session.report.failure(plan.topic, text) : session.report.warn(text);
}

// A replay takes only the exact language of links, so that a mistake does not become a search for words.
Status check_replay_filter(const std::string& text) {
  if (text.empty()) return {};
  auto exact = link::Filter::compile(text);
  if (exact) return {};
  if (const auto typed = parse_typed_filter(text)) exact.error().message += "; did you mean: " + typed->text;
  return tl::unexpected(exact.error());
}

// The brokers would keep such a replay waiting, and run it whenever the mirror is promoted.
Status check_target_is_writable(Session& session, const std::string& into) {
  // A user who may not read this record can still preview a replay, but cannot start one.
  const auto record = read_config(session.cluster(), {ConfigResource::Type::kBroker, ""}, mirror_key(into));
  const auto mirror = link::parse_mirror_topic(record.value_or(""));
  if (!mirror || has_left_its_source(mirror->state) || mirror->is_restoring()) return {};
  return fail(
      Errc::kInvalidArgument,
      fmt::format("--into: {} is a read-only mirror of link {}; replay the records in its source cluster",
                  into, mirror->link));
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

std::string json_of_replay(const ReplayOptions& options, const ReplayPlan& plan) {
  link::LinkDefinition link;
  link.cluster_id = plan.source.cluster_id;
  for (const BrokerInfo& broker : plan.source.brokers) link.bootstrap.push_back(broker.address.to_string());
  link::FlowDefinition& flow = link.flows.emplace_back();
  flow.name = "0";
  flow.topics = {exactly(plan.topic)};
  flow.mode = link::FlowMode::kGather;
  flow.into = plan.into;
  flow.filter = options.filter;
  flow.timestamps = options.keep_timestamps ? link::Timestamps::kKeep : link::Timestamps::kNow;
  flow.lost = link::Lost::kGap;
  flow.archive = plan.reach == Reach::kWholeArchive;
  flow.replay = plan.definition;
  return link::to_json(link);
}

Result<std::string> definition_for(const ReplayOptions& options, const ReplayPlan& plan) {
  std::string text = json_of_replay(options, plan);
  if (text.size() <= kLongestReplayDefinition) return text;
  return fail(Errc::kInvalidArgument, fmt::format("the offsets of {} partitions do not fit in one link "
                                                  "definition; replay fewer at a time with --partition",
                                                  plan.parts.size()));
}

// Returns how many copies the link has if it replays this topic into the same target. Older versions defined
// their replays with an end.
std::optional<size_t> copies_of_same_replay(const LinkStatus& link, const ReplayPlan& plan,
                                            size_t partitions) {
  const auto defined = link::parse_link(link.name, json_text(link.definition));
  if (!defined || defined->flows.size() != 1) return std::nullopt;
  const link::FlowDefinition& flow = defined->flows.front();
  if (flow.topics != std::vector{exactly(plan.topic)} || flow.into != plan.into) return std::nullopt;
  if (flow.replay) return flow.replay->copies();
  if (!flow.end) return std::nullopt;
  return flow.partitions.empty() ? partitions : flow.partitions.size();
}

// The positions in a topic belong to one link at a time. An earlier replay that is done makes room.
Result<std::vector<ConfigChange>> make_room_for_replay(Session& session, const ReplayPlan& plan,
                                                       size_t partitions) {
  TRIBUTARY_ASSIGN(const auto links, read_links(session));
  std::vector<ConfigChange> changes;
  for (const LinkStatus& link : links) {
    if (link.name == plan.link)
      return fail(Errc::kExists, fmt::format("link {} already exists; choose another --name", link.name));
    const auto copies = copies_of_same_replay(link, plan, partitions);
    if (!copies) continue;
    if (!is_replayed(link, *copies))
      return fail(Errc::kExists, fmt::format("link {0} is still copying {1} into {2}; wait until it is done, "
                                             "or stop it with 'link delete {0}'",
                                             link.name, plan.topic, plan.into));
    std::ranges::move(removal_of(link), std::back_inserter(changes));
  }
  return changes;
}

Result<bool> begin_replay(Session& session, const ReplayPlan& plan, const std::string& definition,
                          size_t partitions) {
  TRIBUTARY_ASSIGN(auto changes, make_room_for_replay(session, plan, partitions));
  // Without a rewind, the copy would continue where an earlier one ended. The last number outlives the links,
  // because the next one may come from a machine whose clock is behind.
  const std::string last = rewind_key("@replay", "last");
  TRIBUTARY_ASSIGN(const int64_t number, next_rewind(session, last));
  const Json rewind{{"number", number}, {"to", "earliest"}};
  for (const std::string& key : {last, rewind_key(*plan.link, "0")})
    changes.push_back({ConfigOperation::kSet, key, json_text(rewind)});
  changes.push_back({ConfigOperation::kSet, link_key(*plan.link), definition});
  return change_records(session, *plan.link, changes);
}

}  // namespace

std::vector<Gap> add_gaps(ReplayPart& part, const wire::ArchiveNotes& notes) {
  std::vector<Gap> added;
  for (const Gap& gap : notes.gaps)
    if (gap.until >= part.start && gap.from < part.end && part.gaps.insert(gap).second) added.push_back(gap);
  return added;
}

// While a partition changes its leader, both brokers may report it.
bool is_replayed(const LinkStatus& link, size_t copies) {
  std::set<std::pair<int32_t, int32_t>> done;
  for (const LinkPartition& one : link.partitions) {
    if (one.state != "done") return false;
    done.emplace(one.source_partition, one.partition);
  }
  return done.size() == copies;
}

// The brokers' counters restart when a partition gets a new leader, so a count of 0 has to be confirmed.
bool has_matched_nothing(Session& session, const ReplayPlan& plan, const LinkStatus& link) {
  const auto has_kept = [](const LinkPartition& one) { return one.kept.value_or(0) > 0; };
  if (std::ranges::any_of(link.partitions, has_kept)) return false;
  const auto defined = link::parse_link(link.name, json_text(link.definition));
  if (!defined || defined->flows.front().filter.empty()) return false;
  const auto matches = find_matches(session, plan, defined->flows.front().filter);
  return matches && matches->count == 0;
}

void note_open_transaction(Report& report, const PartitionId& id, Offset offset) {
  report.warn(fmt::format(
      "partition {} is waiting for an open transaction at offset {}; see tributary txn list -t {}", id.second,
      offset, id.first));
}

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
  const link::Placement& placement = plan.definition.placement;
  Json rules = Json::array();
  if (placement.by_headers) rules.push_back("headers");
  if (placement.otherwise != link::PartitionBy::kSource) rules.push_back(name_of(placement.otherwise));
  rules.push_back("source");
  const link::TimeSpan& times = plan.definition.times;
  return {{"topic", plan.topic},
          {"into", plan.into},
          {"from_ms", times.has_start() ? Json(times.from) : Json()},
          {"to_ms", times.has_end() ? Json(times.until) : Json()},
          {"link", or_null(plan.link)},
          {"partition_by", std::move(rules)},
          {"partitions", to_json(plan.parts)}};
}

Result<std::optional<ReplayPlan>> replay(Session& session, const ReplayOptions& given) {
  ReplayOptions options = given;
  if (options.topic == options.into) return fail(Errc::kInvalidArgument, "--into must be a different topic");
  if (const auto fault = control::target_name_fault(options.into))
    return fail(Errc::kInvalidArgument, "--into: " + *fault);
  TRIBUTARY_TRY(check_placement_options(options));
  if (Status valid = check_replay_filter(options.filter); !valid) {
    if (options.dry_run) return tl::unexpected(std::move(valid).error());
    session.report.failure(options.topic, wire::ErrorCode::kInvalidConfig,
                           valid.error().message);  // as the brokers would
    return std::nullopt;
  }
  ReplayPlan plan{.topic = options.topic, .into = options.into};
  TRIBUTARY_ASSIGN(plan.definition.times, times_of(session, options));
  TRIBUTARY_ASSIGN(plan.source, find_whole_topics(session, {options.topic}));
  if (plan.source.topics.empty()) return std::nullopt;
  TRIBUTARY_TRY(check_target_is_writable(session, options.into));
  const TopicInfo whole = plan.source.topics.front();
  TRIBUTARY_TRY(require_topic(session, whole));
  plan.definition.topic_id = whole.id;
  keep_partitions(session, plan.source, options.partitions);
  TRIBUTARY_TRY(find_parts(session, options, plan));
  if (session.report.failed()) return std::nullopt;
  const bool has_letters = may_have_letters(session, options.topic);
  if (has_letters) options.filter = narrowed(given.filter, fmt::format("not ({})", bare_letter_condition()));
  TRIBUTARY_ASSIGN(plan.definition.placement, choose_placement(session, options, whole, ranges_of(plan)));
  TRIBUTARY_ASSIGN(const std::string definition, definition_for(options, plan));
  if (!options.dry_run) {
    plan.link = name_for(session, options);
    TRIBUTARY_ASSIGN(const bool begun, begin_replay(session, plan, definition, whole.partitions.size()));
    if (!begun) return std::nullopt;
  } else if (!options.filter.empty() && options.counts_matches) {
    TRIBUTARY_TRY(count_matching(session, options, plan));
  }
  comment_on_parts(session, given, plan);
  if (const auto warning = has_letters ? compacted_letters_warning(session, options.topic) : std::nullopt)
    session.report.warn(*warning);
  if (has_letters && (options.counts_matches || !options.dry_run)) {
    report_bare_letters(session, given, plan);
    warn_of_other_origins(session, options, plan);
  }
  if (plan.link && !options.wait) {
    session.report.note(
        fmt::format("the brokers are copying the records; 'link describe {0}' shows the progress. When all "
                    "partitions are done, remove the link with 'link delete {0}'",
                    *plan.link));
  }
  return plan;
}

}  // namespace tributary::ops
