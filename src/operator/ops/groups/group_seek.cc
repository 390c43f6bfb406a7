#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "common/previewed.h"
#include "common/typed_time.h"
#include "common/wording.h"
#include "topics/share_configs.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"
#include "tributary/client/kafka_error.h"
#include "tributary/ops/group_verbs.h"
#include "tributary/ops/groups.h"
#include "tributary/ops/spans.h"

namespace tributary::ops {
namespace {

// Exactly one of these gives the new position.
struct Target {
  std::optional<OffsetBound> bound;                        // within each partition
  std::optional<int64_t> shift;                            // relative to the committed offset
  std::optional<std::map<PartitionId, Offset>> positions;  // come from a file or another group
};

Result<OffsetBound> parse_to(std::string_view text, TimestampMs now) {
  if (text.starts_with('@')) return parse_offset_bound(text, now);
  if (text == "start" || text == "earliest") return OffsetBound{OffsetBound::Kind::kStart, 0};
  if (text == "end" || text == "latest") return OffsetBound{OffsetBound::Kind::kEnd, 0};
  TRIBUTARY_ASSIGN(const TimestampMs time, parse_typed_time(text, now));
  return OffsetBound{OffsetBound::Kind::kTimestamp, time};
}

Result<Target> positions_of_group(Cluster& cluster, const std::string& group) {
  TRIBUTARY_ASSIGN(const OffsetKind kind, find_offset_kind(cluster, group));
  TRIBUTARY_ASSIGN(const auto committed, committed_offsets(cluster, group, kind));
  if (committed.empty()) return fail(Errc::kNotFound, fmt::format("group '{}' has no offsets", group));
  Target target;
  target.positions.emplace();
  for (const auto& [id, offset] : committed) (*target.positions)[id] = offset.offset;
  return target;
}

// Brokers silently leave out the offsets of topics that the principal may not describe.
void note_hidden_topics(Session& session) {
  const auto all = session.cluster().whole_metadata();
  if (!all && all.error().code == Errc::kDenied)
    session.report.warn_last(
        "offsets of topics that this principal may not describe are not moved, if there are any");
}

Result<Target> target_of(Session& session, const GroupSeekOptions& options) {
  const std::array given = {options.to_positions.has_value(),
                            !options.to_group.empty(),
                            !options.shift_by.empty(),
                            options.to_offset >= 0,
                            options.to_earliest,
                            options.to_latest,
                            !options.to.empty(),
                            !options.to_datetime.empty()};
  if (std::ranges::count(given, true) > 1) return fail(Errc::kInvalidArgument, "give only one new position");
  if (options.to_positions) return Target{{}, {}, options.to_positions};
  if (!options.to_group.empty()) return positions_of_group(session.cluster(), options.to_group);
  if (!options.shift_by.empty()) {
    const auto shift = parse_number<int64_t>(options.shift_by);
    if (!shift) return fail(Errc::kInvalidArgument, "--shift-by: expected a number");
    return Target{{}, *shift, {}};
  }
  if (options.to_offset >= 0)
    return Target{OffsetBound{OffsetBound::Kind::kExact, options.to_offset}, {}, {}};
  if (options.to_earliest) return Target{OffsetBound{OffsetBound::Kind::kStart, 0}, {}, {}};
  if (options.to_latest) return Target{OffsetBound{OffsetBound::Kind::kEnd, 0}, {}, {}};
  const std::string& text = options.to.empty() ? options.to_datetime : options.to;
  TRIBUTARY_ASSIGN(const OffsetBound bound, parse_to(text, session.typed_now()));
  if (bound.kind == OffsetBound::Kind::kTimestamp)
    session.report.note("the group reads from " + describe_time(bound.value, session.now()) + " on");
  return Target{bound, {}, {}};
}

struct SoughtGroup {
  bool exists;
  OffsetKind kind;
};

// A group with members would overwrite what is set here.
Result<SoughtGroup> find_idle_group(Session& session, const GroupSeekOptions& options) {
  const std::string& group = options.group;
  TRIBUTARY_ASSIGN(const GroupInfo info, describe_group(session.cluster(), group));
  if (info.error != wire::ErrorCode::kNone && info.error != wire::ErrorCode::kGroupIdNotFound) {
    return fail(Errc::kNotFound, fmt::format("group '{}': {}", group, describe(info.error, info.message)));
  }
  const bool exists = info.error == wire::ErrorCode::kNone;
  // Committed offsets would make it a consumer group, which its workers could not join.
  const bool is_share = options.share || (!exists && has_share_configs(session, group));
  const OffsetKind kind = is_share ? OffsetKind::kShareStart : offset_kind_of(info.type);
  if (exists && kind != offset_kind_of(info.type))
    return fail(
        Errc::kInvalidArgument,
        fmt::format("group '{}' is a {} group; delete it first, or choose another name for the share group",
                    group, info.type));
  if (info.members.empty()) return SoughtGroup{exists, kind};
  const bool is_one = info.members.size() == 1;
  return fail(Errc::kUnsupported,
              fmt::format("group '{}': NON_EMPTY_GROUP: it has {} member{} ({}); stop {} first", group,
                          info.members.size(), is_one ? "" : "s", info.state, is_one ? "it" : "them"));
}

// Returns the partitions to move: those of --topics, else of the file or other group, else all
// partitions of the topics with offsets.
Result<Metadata> partitions_to_move(Session& session, const std::vector<std::string>& topics,
                                    const Target& target, const CommittedOffsets& committed) {
  TRIBUTARY_ASSIGN(PartitionChoices chosen, parse_partition_choices(topics));
  if (topics.empty() && target.positions) {
    for (const auto& [id, offset] : *target.positions) chosen[id.first].push_back(id.second);
  } else if (topics.empty()) {
    for (const auto& [id, offset] : committed) chosen.try_emplace(id.first);
  }
  if (chosen.empty())
    return fail(Errc::kNotFound, "the group has no offsets; specify the topics with --topics");
  std::vector<std::string> names;
  names.reserve(chosen.size());
  for (const auto& [name, partitions] : chosen) names.push_back(name);
  TRIBUTARY_ASSIGN(Metadata found, find_whole_topics(session, names));
  TRIBUTARY_TRY(require_topics(session, found));
  for (TopicInfo& topic : found.topics) {
    Metadata one;
    one.topics.push_back(std::move(topic));
    keep_partitions(session, one, chosen[one.topics.front().name]);
    topic = std::move(one.topics.front());
  }
  return found;
}

// Returns nothing if the file or other group lacks the partition, or if there is no offset to shift.
std::optional<Offset> next_offset(const Target& target, const PartitionId& id,
                                  const std::optional<Offset>& prior, const PartitionSpan& span) {
  if (target.bound) return resolve(*target.bound, span);
  if (target.shift) {
    if (!prior) return std::nullopt;
    const Offset end = std::max(span.start, span.end);
    return *prior + std::clamp(*target.shift, span.start - *prior, end - *prior);
  }
  const auto found = target.positions->find(id);
  if (found == target.positions->end()) return std::nullopt;
  return std::clamp(found->second, span.start, std::max(span.start, span.end));
}

std::vector<MovedOffset> plan(Session& session, const Spans& spans, const Target& target,
                              const CommittedOffsets& committed) {
  std::vector<MovedOffset> moves;
  for (const auto& [id, entry] : spans) {
    std::optional<Offset> prior;
    if (const auto found = committed.find(id); found != committed.end()) prior = found->second.offset;
    if (entry.error != wire::ErrorCode::kNone) {
      session.report.failure(fmt::format("{} partition {}", id.first, id.second), entry.error,
                             entry.notes.fault);
    } else if (const auto next = next_offset(target, id, prior, entry.span)) {
      moves.push_back({id, prior, *next, wire::ErrorCode::kNone});
    }
  }
  return moves;
}

// An offset that retention has passed since the dry run would make consumers apply their auto.offset.reset.
Status keep_new_offsets(Session& session, const std::string& group, const Spans& spans,
                        std::vector<MovedOffset>& moves) {
  Positions prior, next;
  for (const MovedOffset& move : moves) {
    if (move.prior) prior[move.id] = *move.prior;
    next[move.id] = move.next;
  }
  TRIBUTARY_TRY(session.preview.require("the position of group " + group, prior));
  TRIBUTARY_ASSIGN(next, keep_offsets(session, std::move(next)));
  for (MovedOffset& move : moves) move.next = std::max(next.at(move.id), spans.at(move.id).span.start);
  return {};
}

// Setting the offsets of a new group is a use of this verb, but so is a slip in the name.
std::string new_group_text(Session& session, const GroupSeekOptions& options, OffsetKind kind) {
  Session side;
  side.open(session.cluster().with_timeout(std::chrono::seconds(2)).options());
  std::vector<std::string> names;
  for (const ListedGroup& group : list_groups(side, {}).value_or(std::vector<ListedGroup>()))
    names.push_back(group.name);
  std::erase(names, options.group);
  const auto similar = nearest(options.group, names);
  return printable(fmt::format(
      "{}group '{}' {}{}", kind == OffsetKind::kShareStart ? "share " : "", options.group,
      options.dry_run ? "does not exist, and would be created" : "did not exist, and has been created",
      similar ? fmt::format("; did you mean '{}'?", *similar) : ""));
}

// Records that are deleted already are neither skipped nor read again.
void note_effects(Report& report, const GroupSeekOptions& options, const std::vector<MovedOffset>& moves,
                  const Spans& spans) {
  struct Effect {
    int64_t skipped = 0, again = 0, before_first = 0, behind_first = 0;
  };
  std::map<std::string, Effect> by_topic;
  for (const MovedOffset& move : moves) {
    if (move.error != wire::ErrorCode::kNone) continue;
    const PartitionSpan& span = spans.at(move.id).span;
    Effect& effect = by_topic[move.id.first];
    const Offset prior =
        std::clamp(move.prior.value_or(span.start), span.start, std::max(span.start, span.end));
    (move.prior ? effect.skipped : effect.before_first) += std::max<Offset>(0, move.next - prior);
    effect.again += std::max<Offset>(0, prior - move.next);
    if (!move.prior) effect.behind_first += std::max<Offset>(0, span.end - move.next);
  }
  std::vector<std::string> lines;
  for (const auto& [topic, effect] : by_topic) {
    std::vector<std::string> parts;
    if (effect.skipped > 0)
      parts.push_back(fmt::format("skip {} that it has not read", number_of(effect.skipped, "record")));
    if (effect.again > 0) parts.push_back(fmt::format("read {} again", number_of(effect.again, "record")));
    if (effect.before_first > 0)
      parts.push_back(fmt::format("skip the first {} in partitions where it has no offset yet",
                                  number_of(effect.before_first, "record")));
    if (effect.behind_first > 0)
      parts.push_back(fmt::format("read {} for the first time", number_of(effect.behind_first, "record")));
    if (parts.empty()) parts.emplace_back("neither skip nor reread any records");
    lines.push_back(fmt::format("topic {}: the group {} {}", topic, options.dry_run ? "would" : "will",
                                fmt::join(parts, ", and ")));
  }
  const auto skips = [](const auto& one) { return one.second.skipped + one.second.before_first > 0; };
  add_footnotes(report, lines, std::ranges::any_of(by_topic, skips));
}

Status commit(Cluster& cluster, const std::string& group, OffsetKind kind, std::vector<MovedOffset>& moves) {
  std::map<PartitionId, Offset> offsets;
  for (const MovedOffset& move : moves) offsets[move.id] = move.next;
  TRIBUTARY_ASSIGN(const auto codes, commit_offsets(cluster, group, kind, offsets));
  for (MovedOffset& move : moves) move.error = codes.at(move.id);
  return {};
}

}  // namespace

Json to_json(const MovedOffset& move) {
  return {{"topic", move.id.first},
          {"partition", move.id.second},
          {"prior_offset", or_null(move.prior)},
          {"new_offset", move.next},
          {"error", error_json(move.error)}};
}

Result<std::vector<MovedOffset>> group_seek(Session& session, const GroupSeekOptions& options) {
  TRIBUTARY_ASSIGN(const Target target, target_of(session, options));
  TRIBUTARY_ASSIGN(const SoughtGroup group, find_idle_group(session, options));
  TRIBUTARY_ASSIGN(const auto committed, committed_offsets(session.cluster(), options.group, group.kind));
  TRIBUTARY_ASSIGN(const Metadata topics, partitions_to_move(session, options.topics, target, committed));
  TRIBUTARY_ASSIGN(const Spans spans,
                   list_spans(session.cluster(), topics, target.bound.value_or(OffsetBound{})));
  std::vector<MovedOffset> moves = plan(session, spans, target, committed);
  TRIBUTARY_TRY(keep_new_offsets(session, options.group, spans, moves));
  if (options.topics.empty() && (!target.positions || !options.to_group.empty())) note_hidden_topics(session);
  if (!options.dry_run && !moves.empty())
    TRIBUTARY_TRY(commit(session.cluster(), options.group, group.kind, moves));
  for (const MovedOffset& move : moves) {
    if (move.error != wire::ErrorCode::kNone)
      session.report.failure(fmt::format("{} partition {}", move.id.first, move.id.second), move.error);
  }
  if (!group.exists && committed.empty() &&
      std::ranges::count(moves, wire::ErrorCode::kNone, &MovedOffset::error) > 0)
    session.report.warn_last(new_group_text(session, options, group.kind));
  note_effects(session.report, options, moves, spans);
  if (group.exists && group.kind == OffsetKind::kShareStart && !moves.empty())
    session.report.warn_last(
        "a share group receives all records from its new offsets onward, including records that it had "
        "already acknowledged");
  return moves;
}

}  // namespace tributary::ops
