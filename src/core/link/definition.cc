#include "tributary/link/definition.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "json_fields.h"
#include "tributary/base/endpoint.h"
#include "tributary/base/json.h"
#include "tributary/base/name_patterns.h"
#include "tributary/base/time_text.h"
#include "tributary/config/validate.h"
#include "tributary/link/filter.h"
#include "tributary/wire/schema_topics.h"

namespace tributary::link {
namespace {

using nlohmann::json;

constexpr size_t kLongestName = 100;
constexpr size_t kMostFlows = 1000;
constexpr std::string_view kLinkMark = "{link}";

constexpr Choice<FlowMode> kModes[] = {{"mirror", FlowMode::kMirror}, {"gather", FlowMode::kGather}};
constexpr Choice<Unparsable> kUnparsable[] = {
    {"drop", Unparsable::kDrop}, {"keep", Unparsable::kKeep}, {"dead-letter", Unparsable::kDeadLetter}};
constexpr Choice<Timestamps> kTimestamps[] = {{"keep", Timestamps::kKeep}, {"now", Timestamps::kNow}};
constexpr Choice<Lost> kLost[] = {{"stop", Lost::kStop}, {"gap", Lost::kGap}};
constexpr Choice<PartitionBy> kPartitionBy[] = {
    {"source", PartitionBy::kSource}, {"murmur2", PartitionBy::kMurmur2}, {"crc32", PartitionBy::kCrc32}};

Status check_name(std::string_view where, std::string_view name) {
  const auto fits = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_';
  };
  if (!name.empty() && name.size() <= kLongestName && std::ranges::all_of(name, fits)) return {};
  return wrong(where, fmt::format("\"{}\" is not a valid name; use at most {} letters, digits, - and _", name,
                                  kLongestName));
}

Status check_address(std::string_view address) {
  if (parse_endpoint(address)) return {};
  return wrong("bootstrap", fmt::format("\"{}\" is not a valid address; use host:port", address));
}

Status read_start(const json* value, const std::string& where, StartAt& start) {
  if (value == nullptr) return {};
  auto read = parse_start(value->is_string() ? value->get<std::string>() : json_text(*value));
  if (!read) return wrong(where, read.error().message);
  start = *read;
  return {};
}

Status read_end(const json* value, const std::string& where, std::optional<TimestampMs>& end) {
  if (value == nullptr) return {};
  StartAt read;
  TRIBUTARY_TRY(read_start(value, where, read));
  if (read.kind != StartAt::Kind::kTime) return wrong(where, "expected a time");
  end = read.time_ms;
  return {};
}

Status read_offsets(const json* list, const std::string& where, ReplayDefinition& replay) {
  const auto is_count = [](const json& one) { return one.is_number_integer() && one.get<int64_t>() >= 0; };
  const auto malformed = wrong(where, "expected a list of [PARTITION, START, END], one for each partition");
  if (list == nullptr || !list->is_array() || list->empty()) return malformed;
  for (const json& item : *list) {
    if (!item.is_array() || item.size() != 3 || !std::ranges::all_of(item, is_count)) return malformed;
    const auto partition = item[0].get<int64_t>();
    const ReplayDefinition::Range range{item[1].get<Offset>(), item[2].get<Offset>()};
    if (partition > INT32_MAX || range.start > range.end ||
        !replay.offsets.emplace(static_cast<int32_t>(partition), range).second)
      return malformed;
  }
  return {};
}

Status read_replay(const json* object, const std::string& where, std::optional<ReplayDefinition>& into) {
  if (object == nullptr) return {};
  if (!object->is_object()) return wrong(where, "expected an object");
  Fields fields(*object, where);
  ReplayDefinition& replay = into.emplace();
  std::string topic_id = Uuid{}.to_string();
  TRIBUTARY_TRY(fields.read("topic_id", topic_id));
  const auto id = Uuid::parse(topic_id);
  if (!id) return wrong(fields.path("topic_id"), "expected a topic ID");
  replay.topic_id = *id;
  TRIBUTARY_TRY(read_offsets(fields.find("offsets"), fields.path("offsets"), replay));
  TRIBUTARY_TRY(fields.read("from_ms", replay.times.from));
  TRIBUTARY_TRY(fields.read("to_ms", replay.times.until));
  TRIBUTARY_TRY(fields.read("into_partitions", replay.placement.partitions));
  TRIBUTARY_TRY(fields.read("by_headers", replay.placement.by_headers));
  TRIBUTARY_TRY(fields.read("otherwise_by", kPartitionBy, replay.placement.otherwise));
  if (replay.placement.partitions < 1) return wrong(fields.path("into_partitions"), "must be at least 1");
  if (replay.copies() > kMostReplayCopies)
    return wrong(where, fmt::format("at most {} pairs of partitions are allowed", kMostReplayCopies));
  return fields.finish();
}

json replay_json(const ReplayDefinition& replay) {
  json object{{"topic_id", replay.topic_id.to_string()},
              {"offsets", json::array()},
              {"into_partitions", replay.placement.partitions},
              {"by_headers", replay.placement.by_headers},
              {"otherwise_by", name_of(replay.placement.otherwise)}};
  for (const auto& [partition, range] : replay.offsets)
    object["offsets"].push_back({partition, range.start, range.end});
  if (replay.times.has_start()) object["from_ms"] = replay.times.from;
  if (replay.times.has_end()) object["to_ms"] = replay.times.until;
  return object;
}

Status check_span(const Fields& fields, const FlowDefinition& flow) {
  if (flow.replay && (flow.mode != FlowMode::kGather || flow.end || !flow.partitions.empty()))
    return wrong(fields.path("replay"),
                 "requires mode gather, and cannot be combined with end or partitions");
  const bool takes_all = !flow.end && flow.partitions.empty() && flow.timestamps == Timestamps::kKeep;
  if (flow.mode != FlowMode::kGather && !takes_all)
    return wrong(fields.path("mode"), "must be gather if the flow has end, partitions or timestamps");
  if (flow.end && flow.start.kind == StartAt::Kind::kTime && *flow.end <= flow.start.time_ms)
    return wrong(fields.path("end"), "must be later than start");
  return {};
}

Status read_retention(const json* value, const std::string& where, std::optional<int64_t>& retention_ms) {
  if (value == nullptr) return {};
  const auto read = config::normalize_topic_config("retention.ms", json_text(*value));
  if (!value->is_number_integer() || !read) return wrong(where, "expected milliseconds, or -1 for no limit");
  retention_ms = value->get<int64_t>();
  return {};
}

// A dot counts as itself.
bool names_one_topic(const FlowDefinition& flow) {
  return flow.topics.size() == 1 && flow.topics.front().find_first_of("*+?|[({") == std::string::npos;
}

Status check_flow(const Fields& fields, const FlowDefinition& flow) {
  if (flow.topics.empty())
    return wrong(fields.path("topics"), "required: which topics of the source to copy");
  if (const auto patterns = NamePatterns::compile(flow.topics, flow.exclude); !patterns)
    return wrong(fields.path("topics"), patterns.error().message);
  if (flow.into.empty()) return wrong(fields.path("into"), "must not be empty");
  const bool gathers = flow.mode == FlowMode::kGather;
  if (!gathers && !flow.filter.empty())
    return wrong(fields.path("filter"), "a mirror cannot be filtered; use mode gather");
  if (!gathers && flow.into.find(kTopicMark) == std::string::npos && !names_one_topic(flow))
    return wrong(fields.path("into"),
                 "must contain {topic}, because a mirror copies one topic only; or name a single topic");
  if (gathers && flow.retention_ms)
    return wrong(fields.path("retention_ms"),
                 "needs mode mirror; set retention.ms on the aggregate topic itself");
  if (!gathers && flow.keep_partitions)
    return wrong(fields.path("keep_partitions"), "needs mode gather; a mirror always keeps its partitions");
  if (!flow.filter.empty()) {
    if (const auto filter = Filter::compile(flow.filter); !filter)
      return wrong(fields.path("filter"), filter.error().message);
  }
  if ((flow.unparsable == Unparsable::kDeadLetter) == flow.dead_letter.empty())
    return wrong(fields.path("dead_letter"), "required if unparsable is dead-letter, and only then");
  return {};
}

Result<FlowDefinition> read_flow(const json& object, size_t number) {
  const std::string where = fmt::format("flows[{}]", number);
  if (!object.is_object()) return wrong(where, "expected an object");
  Fields fields(object, where);
  FlowDefinition flow;
  flow.name = fmt::format("{}", number);
  TRIBUTARY_TRY(fields.read("name", flow.name));
  TRIBUTARY_TRY(check_name(fields.path("name"), flow.name));
  TRIBUTARY_TRY(fields.read("topics", flow.topics));
  TRIBUTARY_TRY(fields.read("exclude", flow.exclude));
  TRIBUTARY_TRY(fields.read("mode", kModes, flow.mode));
  TRIBUTARY_TRY(fields.read("into", flow.into));
  TRIBUTARY_TRY(fields.read("filter", flow.filter));
  if (const json* given = fields.find("unparsable"); given != nullptr && !given->is_null()) {
    flow.unparsable = Unparsable::kDrop;  // the default has no name
    TRIBUTARY_TRY(fields.read("unparsable", kUnparsable, flow.unparsable));
  }
  TRIBUTARY_TRY(fields.read("dead_letter", flow.dead_letter));
  TRIBUTARY_TRY(read_start(fields.find("start"), fields.path("start"), flow.start));
  TRIBUTARY_TRY(read_end(fields.find("end"), fields.path("end"), flow.end));
  TRIBUTARY_TRY(fields.read("partitions", flow.partitions));
  TRIBUTARY_TRY(fields.read("keep_partitions", flow.keep_partitions));
  TRIBUTARY_TRY(fields.read("timestamps", kTimestamps, flow.timestamps));
  TRIBUTARY_TRY(fields.read("lost", kLost, flow.lost));
  TRIBUTARY_TRY(fields.read("archive", flow.archive));
  TRIBUTARY_TRY(read_replay(fields.find("replay"), fields.path("replay"), flow.replay));
  TRIBUTARY_TRY(read_retention(fields.find("retention_ms"), fields.path("retention_ms"), flow.retention_ms));
  TRIBUTARY_TRY(fields.finish());
  TRIBUTARY_TRY(check_flow(fields, flow));
  TRIBUTARY_TRY(check_span(fields, flow));
  return flow;
}

Status read_flows(const json* list, std::vector<FlowDefinition>& flows) {
  if (list == nullptr || !list->is_array() || list->empty())
    return wrong("flows", "a link needs at least one flow");
  if (list->size() > kMostFlows) return wrong("flows", fmt::format("at most {} are allowed", kMostFlows));
  std::set<std::string> names;
  for (const json& item : *list) {
    TRIBUTARY_ASSIGN(auto flow, read_flow(item, flows.size()));
    if (!names.insert(flow.name).second)
      return wrong("flows", fmt::format("two flows have the name {}", flow.name));
    flows.push_back(std::move(flow));
  }
  return {};
}

Status read_link(Fields& fields, LinkDefinition& link) {
  TRIBUTARY_TRY(fields.read("bootstrap", link.bootstrap));
  TRIBUTARY_TRY(fields.read("cluster_id", link.cluster_id));
  TRIBUTARY_TRY(fields.read("credentials", link.credentials));
  TRIBUTARY_TRY(fields.read("client_rack", link.client_rack));
  TRIBUTARY_TRY(fields.read("paused", link.paused));
  TRIBUTARY_TRY(fields.read("schemas", link.schemas));
  TRIBUTARY_TRY(fields.read("connections", link.connections));
  TRIBUTARY_TRY(fields.read("max_bytes_per_second", link.max_bytes_per_second));
  TRIBUTARY_TRY(fields.read("fetch_max_bytes", link.fetch_max_bytes));
  TRIBUTARY_TRY(fields.read("fetch_max_wait_ms", link.fetch_max_wait_ms));
  TRIBUTARY_TRY(fields.read("metadata_refresh_ms", link.metadata_refresh_ms));
  TRIBUTARY_TRY(fields.read("group_sync_ms", link.group_sync_ms));
  TRIBUTARY_TRY(fields.read("groups", link.groups));
  TRIBUTARY_TRY(fields.read("exclude_groups", link.exclude_groups));
  TRIBUTARY_TRY(fields.read("failback", link.failback));
  const json* flows = fields.find("flows");
  if (link.failback.empty() || (flows != nullptr && *flows != json::array()))
    TRIBUTARY_TRY(read_flows(flows, link.flows));
  return fields.finish();
}

Status check_link(const LinkDefinition& link) {
  if (link.bootstrap.empty())
    return wrong("bootstrap", "required: the address of at least one source broker");
  for (const std::string& address : link.bootstrap) TRIBUTARY_TRY(check_address(address));
  if (!link.credentials.empty()) TRIBUTARY_TRY(check_name("credentials", link.credentials));
  if (link.connections < 1 || link.connections > 64) return wrong("connections", "must be from 1 to 64");
  if (link.fetch_max_bytes < 1024) return wrong("fetch_max_bytes", "must be at least 1024");
  if (link.metadata_refresh_ms < 100) return wrong("metadata_refresh_ms", "must be at least 100");
  if (link.group_sync_ms < 100) return wrong("group_sync_ms", "must be at least 100");
  if (const auto patterns = NamePatterns::compile(link.groups, link.exclude_groups); !patterns)
    return wrong("groups", patterns.error().message);
  if (const auto patterns = NamePatterns::compile(link.failback); !patterns)
    return wrong("failback", patterns.error().message);
  return {};
}

json flow_json(const FlowDefinition& flow) {
  json object{{"name", flow.name}, {"topics", flow.topics},        {"mode", name_of(kModes, flow.mode)},
              {"into", flow.into}, {"start", to_text(flow.start)}, {"lost", name_of(kLost, flow.lost)}};
  if (!flow.exclude.empty()) object["exclude"] = flow.exclude;
  if (!flow.filter.empty()) object["filter"] = flow.filter;
  if (flow.mode == FlowMode::kGather && flow.unparsable != Unparsable::kDefault)
    object["unparsable"] = name_of(kUnparsable, flow.unparsable);
  if (!flow.dead_letter.empty()) object["dead_letter"] = flow.dead_letter;
  // These are written only if they are set, because older versions refuse fields that they do not know.
  if (flow.end) object["end"] = to_rfc3339(*flow.end);
  if (!flow.partitions.empty()) object["partitions"] = flow.partitions;
  if (flow.timestamps != Timestamps::kKeep) object["timestamps"] = name_of(kTimestamps, flow.timestamps);
  if (flow.keep_partitions) object["keep_partitions"] = true;
  if (flow.archive) object["archive"] = true;
  if (flow.retention_ms) object["retention_ms"] = *flow.retention_ms;
  if (flow.replay) object["replay"] = replay_json(*flow.replay);
  return object;
}

void replace(std::string& text, std::string_view mark, std::string_view by) {
  for (size_t at = text.find(mark); at != std::string::npos; at = text.find(mark, at + by.size()))
    text.replace(at, mark.size(), by);
}

}  // namespace

std::string_view name_of(PartitionBy rule) { return name_of(kPartitionBy, rule); }

Result<StartAt> parse_start(std::string_view text) {
  if (text == "earliest") return StartAt{};
  if (text == "latest") return StartAt{.kind = StartAt::Kind::kLatest};
  const auto time = parse_timestamp(text, 0);
  if (!time || *time < 0 || text == "now")
    return fail(Errc::kInvalidArgument, "expected earliest, latest or a time");
  return StartAt{.kind = StartAt::Kind::kTime, .time_ms = *time};
}

std::string to_text(const StartAt& start) {
  if (start.kind == StartAt::Kind::kTime) return to_rfc3339(start.time_ms);
  return start.kind == StartAt::Kind::kLatest ? "latest" : "earliest";
}

std::string dead_letter_topic(const FlowDefinition& flow, std::string_view into) {
  constexpr size_t kLongestTopicName = 249;
  if (!flow.dead_letter.empty()) return flow.dead_letter;
  return fmt::format("{}{}", into.substr(0, kLongestTopicName - kUnparsableSuffix.size()), kUnparsableSuffix);
}

bool takes_partition(const FlowDefinition& flow, size_t partition) {
  if (flow.replay) return flow.replay->offsets.contains(static_cast<int32_t>(partition));
  return flow.partitions.empty() ||
         std::ranges::find(flow.partitions, static_cast<int64_t>(partition)) != flow.partitions.end();
}

bool selects_more(const FlowDefinition& second, const FlowDefinition& first) {
  const auto is_taken = [&](int64_t partition) {
    return takes_partition(first, static_cast<size_t>(partition));
  };
  const bool has_partitions = first.partitions.empty() || (!second.partitions.empty() &&
                                                           std::ranges::all_of(second.partitions, is_taken));
  const bool has_records =
      first.filter.empty() || (first.filter == second.filter && first.unparsable == second.unparsable);
  const bool has_start = first.start == second.start || first.start.kind == StartAt::Kind::kEarliest;
  const bool has_end = first.end.value_or(INT64_MAX) >= second.end.value_or(INT64_MAX);
  return !(has_partitions && has_records && has_start && has_end && first.replay == second.replay &&
           first.archive >= second.archive);
}

std::vector<std::string> copied_groups(const LinkDefinition& link) {
  const bool has_mirrors = std::ranges::count(link.flows, FlowMode::kMirror, &FlowDefinition::mode) > 0;
  return link.groups.empty() && (has_mirrors || !link.failback.empty()) ? std::vector<std::string>{".*"}
                                                                        : link.groups;
}

Result<LinkDefinition> parse_link(std::string_view name, std::string_view text) {
  const auto object = parse_json(text);
  if (!object) return fail(Errc::kInvalidArgument, fmt::format("link {}: {}", name, object.error().message));
  if (!object->is_object())
    return fail(Errc::kInvalidArgument, fmt::format("link {}: the definition must be a JSON object", name));
  LinkDefinition link;
  link.name = name;
  Fields fields(*object, "");
  Status read = check_name("name", name);
  if (read) read = read_link(fields, link);
  if (read) read = check_link(link);
  if (!read) return fail(Errc::kInvalidArgument, fmt::format("link {}: {}", name, read.error().message));
  return link;
}

bool is_deleted(std::string_view text) {
  const json object = read_json(text);
  return object.is_object() && object.value("deleted", json()) == true &&
         object.size() == 1 + object.count("definitions");
}

bool hides(std::string_view deleted, std::string_view definition) {
  const json object = read_json(deleted);
  const auto known = object.find("definitions");
  return known == object.end() ||
         std::find(known->begin(), known->end(), read_json(definition)) != known->end();
}

std::string to_json(const LinkDefinition& link) {
  json object{{"bootstrap", link.bootstrap},
              {"paused", link.paused},
              {"connections", link.connections},
              {"max_bytes_per_second", link.max_bytes_per_second},
              {"fetch_max_bytes", link.fetch_max_bytes},
              {"fetch_max_wait_ms", link.fetch_max_wait_ms},
              {"metadata_refresh_ms", link.metadata_refresh_ms},
              {"group_sync_ms", link.group_sync_ms},
              {"groups", link.groups},
              {"exclude_groups", link.exclude_groups},
              {"flows", json::array()}};
  if (!link.cluster_id.empty()) object["cluster_id"] = link.cluster_id;
  if (!link.credentials.empty()) object["credentials"] = link.credentials;
  if (!link.client_rack.empty()) object["client_rack"] = link.client_rack;
  if (!link.failback.empty()) object["failback"] = link.failback;
  if (!link.schemas) object["schemas"] = false;
  for (const FlowDefinition& flow : link.flows) object["flows"].push_back(flow_json(flow));
  return json_text(object);
}

void add_failback_flow(LinkDefinition& link) {
  if (link.failback.empty()) return;
  FlowDefinition& flow = link.flows.emplace_back();
  flow.name = kFailbackFlow;
  flow.topics = link.failback;
  flow.lost = Lost::kGap;  // what has expired or was trimmed during the failover must not stop the way back
}

void add_schemas_flow(LinkDefinition& link) {
  const auto ends = [](const FlowDefinition& flow) { return flow.end || flow.replay; };
  if (!link.schemas || std::ranges::all_of(link.flows, ends)) return;
  FlowDefinition& flow = link.flows.emplace_back();
  flow.name = kSchemasFlow;
  flow.topics = {std::string(wire::kSchemasTopic)};
  flow.mode = FlowMode::kGather;
  flow.into = std::string(wire::kLinkedSchemasPrefix) + link.name;
  flow.partitions = {0};
  flow.lost = Lost::kGap;
}

std::string destination_of(const LinkDefinition& link, const FlowDefinition& flow, std::string_view topic) {
  std::string name = flow.into;
  replace(name, kLinkMark, link.name);
  replace(name, kTopicMark, topic);
  return name;
}

}  // namespace tributary::link
