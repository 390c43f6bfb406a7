#include <fmt/format.h>

#include <map>
#include <set>

#include "common/previewed.h"
#include "common/typed_time.h"
#include "common/wording.h"
#include "topics/record_losses.h"
#include "tributary/control/protected_topics.h"
#include "tributary/link/mirror_topic.h"
#include "tributary/ops/configs.h"
#include "tributary/ops/links.h"
#include "tributary/ops/spans.h"
#include "tributary/ops/topic_verbs.h"
#include "tributary/wire/messages/delete_records.h"
#include "tributary/wire/schema_topics.h"

namespace tributary::ops {
namespace {

Result<std::vector<PlannedTrim>> plan(Session& session, const Metadata& topics, const OffsetBound& bound) {
  TRIBUTARY_ASSIGN(const Spans spans, list_spans(session.cluster(), topics, bound));
  std::vector<PlannedTrim> trims;
  for (const auto& [id, entry] : spans) {
    const std::string what = fmt::format("{} partition {}", id.first, id.second);
    if (entry.error == wire::ErrorCode::kOffsetNotAvailable && entry.notes.fault.empty()) {
      session.report.failure(
          what, entry.error,
          "its new leader is waiting for min.insync.replicas; see 'tributary cluster health'");
    } else if (entry.error != wire::ErrorCode::kNone) {
      session.report.failure(what, entry.error, entry.notes.fault);
    } else if (bound.kind == OffsetBound::Kind::kExact && bound.value > entry.span.end) {
      session.report.failure(what, wire::ErrorCode::kOffsetOutOfRange,
                             fmt::format("the partition ends at {}", entry.span.end));
    } else {
      const Offset offset = resolve(bound, entry.span);
      const bool is_before_all = bound.kind == OffsetBound::Kind::kTimestamp && offset == entry.span.start;
      trims.push_back({id, entry.span.start, offset, topics.find(id.first)->find(id.second)->leader,
                       is_before_all ? 0 : offset});
    }
  }
  return trims;
}

wire::DeleteRecordsRequest request_for(const std::vector<PlannedTrim>& trims, int32_t timeout_ms) {
  wire::DeleteRecordsRequest request;
  request.timeout_ms = timeout_ms;
  wire::ask_for_archive_notes(request.unknown_tags);
  for (const PlannedTrim& trim : trims) {
    if (request.topics.empty() || request.topics.back().name != trim.id.first) {
      request.topics.emplace_back().name = trim.id.first;
    }
    auto& partition = request.topics.back().partitions.emplace_back();
    partition.partition_index = trim.id.second;
    partition.offset = trim.asked;
  }
  return request;
}

// Returns the trims that must be sent again because their leader has changed, if `may_retry` allows that.
Result<std::vector<PlannedTrim>> ask_leader(Session& session, const std::vector<PlannedTrim>& trims,
                                            bool may_retry, std::vector<TrimmedPartition>& trimmed) {
  // The leader gives up first, so that its response names the partitions.
  const auto request = request_for(trims, session.cluster().timeout_ms() / 10 * 9);
  TRIBUTARY_ASSIGN(const auto answer,
                   session.cluster().ask<wire::DeleteRecordsResponse>(trims.front().leader, request));
  std::set<PartitionId> moved;
  for (const auto& topic : answer->topics) {
    for (const auto& p : topic.partitions) {
      if (may_retry && p.error_code == wire::ErrorCode::kNotLeaderOrFollower) {
        moved.emplace(topic.name, p.partition_index);
        continue;
      }
      auto notes = wire::find_archive_notes(p.unknown_tags).value_or(wire::ArchiveNotes{});
      if (notes.fault.empty() && p.error_code == wire::ErrorCode::kRequestTimedOut)
        notes.fault =
            "the deletion may not have reached min.insync.replicas, so the records can come back; check "
            "'tributary cluster health', and repeat the command";
      if (p.error_code != wire::ErrorCode::kNone)
        session.report.failure(fmt::format("{} partition {}", topic.name, p.partition_index), p.error_code,
                               notes.fault);
      trimmed.push_back({{std::string(topic.name), p.partition_index}, p.low_watermark, p.error_code});
    }
  }
  std::vector<PlannedTrim> again = trims;
  std::erase_if(again, [&](const PlannedTrim& trim) { return !moved.contains(trim.id); });
  return again;
}

Status update_leaders(Session& session, std::vector<PlannedTrim>& trims) {
  std::set<std::string> names;
  for (const PlannedTrim& trim : trims) names.insert(trim.id.first);
  TRIBUTARY_ASSIGN(const Metadata now, session.cluster().metadata(std::vector(names.begin(), names.end())));
  for (PlannedTrim& trim : trims) {
    const TopicInfo* topic = now.find(trim.id.first);
    const PartitionInfo* partition = topic != nullptr ? topic->find(trim.id.second) : nullptr;
    if (partition != nullptr && partition->leader >= 0) trim.leader = partition->leader;
  }
  return {};
}

Status send_trims(Session& session, std::vector<PlannedTrim> trims, std::vector<TrimmedPartition>& trimmed) {
  constexpr int kRounds = 5;
  for (int round = 1;; ++round) {
    std::map<int32_t, std::vector<PlannedTrim>> by_leader;
    for (const PlannedTrim& trim : std::exchange(trims, {})) by_leader[trim.leader].push_back(trim);
    for (const auto& [leader, its_trims] : by_leader) {
      TRIBUTARY_ASSIGN(const auto again, ask_leader(session, its_trims, round < kRounds, trimmed));
      trims.insert(trims.end(), again.begin(), again.end());
    }
    if (trims.empty()) return {};
    Cluster::pause(session.cluster().deadline());
    TRIBUTARY_TRY(update_leaders(session, trims));
  }
}

// The brokers' response has no message.
std::string_view why_untrimmable(Session& session, const std::string& topic) {
  const auto config = [&](std::string_view name) {
    return read_config(session.cluster(), {ConfigResource::Type::kTopic, topic}, std::string(name));
  };
  if (topic.starts_with(wire::kLinkedSchemasPrefix))
    return "records cannot be decoded without the schemas in this topic";
  if (config(control::kProtectedSetting) == "true")
    return "the topic is protected; set tributary.protected=false for it first";
  return config("cleanup.policy") == "compact"
             ? "the topic is only compacted; add delete to its cleanup.policy first"
             : "";
}

// A user who may not read the brokers' configs gets no warning here, but the failback also checks.
void warn_if_mirror(Session& session, const std::string& topic) {
  const auto record = read_config(session.cluster(), {ConfigResource::Type::kBroker, ""}, mirror_key(topic));
  const auto mirror = link::parse_mirror_topic(record.value_or(""));
  if (mirror && !mirror->link.starts_with('@'))
    session.report.warn(
        fmt::format("{} was copied by link {}; after a failback, these records are also deleted from the "
                    "original topic {}",
                    topic, mirror->link, mirror->topic));
}

}  // namespace

Json to_json(const TrimmedPartition& partition) {
  Json json = {{"topic", partition.id.first},
               {"partition", partition.id.second},
               {"start_offset", null_if_negative(partition.start)},
               {"error", error_json(partition.error)}};
  if (partition.deleted_offsets) json["deleted_offsets"] = *partition.deleted_offsets;
  return json;
}

TrimmedPartition preview_of(const PlannedTrim& trim) {
  return {trim.id, trim.offset, wire::ErrorCode::kNone, std::max<Offset>(0, trim.offset - trim.start)};
}

Result<std::vector<PlannedTrim>> plan_trims(Session& session, const TopicTrimOptions& options) {
  TRIBUTARY_ASSIGN(const OffsetBound bound, parse_offset_bound(options.offset, session.typed_now()));
  if (bound.kind == OffsetBound::Kind::kTimestamp)
    session.report.note("the records from " + describe_time(bound.value, session.now()) + " onward are kept");
  TRIBUTARY_ASSIGN(const auto chosen, parse_partitions(options.partitions));
  TRIBUTARY_ASSIGN(Metadata topics, find_whole_topics(session, options.topics.names));
  TRIBUTARY_TRY(require_topics(session, topics));
  keep_partitions(session, topics, chosen);
  std::erase_if(topics.topics, [&](const TopicInfo& topic) {
    const std::string_view why = why_untrimmable(session, topic.name);
    if (!why.empty()) session.report.failure(topic.name, wire::ErrorCode::kPolicyViolation, why);
    return !why.empty();
  });
  for (const TopicInfo& topic : topics.topics) warn_if_mirror(session, topic.name);
  TRIBUTARY_ASSIGN(std::vector<PlannedTrim> trims, plan(session, topics, bound));
  Positions asked;
  for (const PlannedTrim& trim : trims) asked[trim.id] = trim.asked;
  TRIBUTARY_ASSIGN(asked, keep_offsets(session, std::move(asked)));
  for (PlannedTrim& trim : trims) {
    trim.asked = asked.at(trim.id);
    trim.offset = std::max(trim.start, trim.asked);
  }
  return trims;
}

void note_trimmed_records(Session& session, const std::vector<PlannedTrim>& trims) {
  DoomedRecords doomed;
  std::map<std::string, int64_t> by_topic;
  for (const PlannedTrim& trim : trims) {
    doomed[trim.id] = {trim.start, trim.offset};
    by_topic[trim.id.first] += std::max<Offset>(0, trim.offset - trim.start);
  }
  for (const auto& [topic, records] : by_topic)
    session.report.footnote(
        fmt::format("topic {}: {} would be deleted", topic,
                    records == 0 ? "no record" : "up to " + number_of(records, "record")));
  note_unread_records(session, doomed);
  if (std::ranges::any_of(trims, [](const PlannedTrim& trim) { return trim.asked > 0; }))
    session.report.footnote(
        "if other clusters mirror this topic, their mirrors would delete these records too, unless they "
        "also have older records that have expired here");
}

std::vector<TrimmedPartition> trim_partitions(Session& session, const std::vector<PlannedTrim>& trims) {
  std::vector<TrimmedPartition> trimmed;
  if (const Status sent = send_trims(session, trims, trimmed); !sent) {
    session.report.end_early(sent.error());
    session.report.close_with(
        fmt::format("{} of {} partitions were processed", trimmed.size(), trims.size()));
  }
  return trimmed;
}

}  // namespace tributary::ops
