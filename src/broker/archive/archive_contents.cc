#include "archive/archive_contents.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <ranges>

#include "tributary/archive/cluster_manifest.h"
#include "tributary/archive/fullest_copy.h"
#include "tributary/archive/segment_object.h"
#include "tributary/archive/span_reader.h"
#include "tributary/archive/topic_manifest.h"
#include "tributary/base/json.h"
#include "tributary/base/parse_number.h"
#include "tributary/control/describe_settings.h"
#include "tributary/table/place.h"

namespace tributary::broker {

namespace {

// Returns the time of the newest record in one of the partitions that have any, or 0. To ask for all of them
// would take long.
Result<TimestampMs> stored_until(archive::ObjectStore& store, archive::PartitionAddress address) {
  TRIBUTARY_ASSIGN(const auto folders,
                   archive::list_names(store, fmt::format("{}/{}/{}/", address.cluster_id, address.topic,
                                                          address.topic_id.to_string())));
  for (const std::string& folder : folders) {
    const auto partition = parse_number<int32_t>(folder);
    if (!partition) continue;
    address.partition = *partition;
    TRIBUTARY_ASSIGN(const auto last, archive::last_segment(store, address));
    if (last) return last->latest;
  }
  return 0;
}

reports::Parts without_keys(const std::string& settings) {
  reports::List<> list;
  for (nlohmann::json& item : read_json(settings)) {
    if (item.is_object()) item.erase(control::kUserKeys);
    list.items.push_back({json_text(item)});
  }
  return in_parts(std::move(list));
}

// Leaves out the folders of hourly files and tables, and clusters whose brokers have only checked the store.
Result<reports::Parts> archiving_clusters(archive::ObjectStore& store) {
  TRIBUTARY_ASSIGN(const auto names, archive::list_names(store, ""));
  reports::List<std::string> clusters;
  for (const std::string& name : names) {
    if (name == "hourly" || name == table::kTablesFolder) continue;
    bool has_more = false;
    TRIBUTARY_TRY(archive::list_all(store, {name + "/", "", "/"}, [&](const archive::Listing& part) {
      has_more |= !part.prefixes.empty() || std::ranges::any_of(part.objects, [&](const auto& object) {
        return !object.key.starts_with(name + "/check-");
      });
    }));
    if (has_more) clusters.items.push_back(name);
  }
  return in_parts(clusters);
}

Status add_span(archive::SpanReader& reader, const archive::RecordedEnds& recorded, int32_t partition,
                std::vector<reports::SpanFinding>& items) {
  Status checked = reader.locate(recorded).and_then([&] { return reader.check_sizes(); });
  if (!checked && checked.error().code != Errc::kCorruption) return checked;
  if (!checked) items.push_back({.partition = partition, .damage = checked.error().message});
  for (const archive::OffsetRange& gap : reader.gaps())
    items.push_back({.partition = partition, .gap = reports::Range{gap.from, gap.until}});
  if (reader.has_open_end()) items.push_back({.partition = partition, .open_end = true});
  if (reader.compacted_from())
    items.push_back({.partition = partition, .compacted = reader.compacted_from()});
  const auto pieces = reader.timeline().pieces();
  items.push_back({.partition = partition,
                   .offsets = reports::Range{reader.begin(), reader.end()},
                   .latest = pieces.empty() ? 0 : pieces.back().object.latest,
                   .diverged = reader.diverged_from(),
                   .trimmed = reader.trimmed(),
                   .trimmed_until = reader.timeline().trimmed_until()});
  return {};
}

// The client asks again for the partitions that are left when the time is over.
Result<reports::Parts> spans_of(archive::ObjectStore& store, const std::vector<std::string>& parts) {
  constexpr std::chrono::seconds kTimeForSpans{2};
  const auto id = Uuid::parse(parts[2]);
  const auto first = parse_number<int32_t>(parts[3]), partitions = parse_number<int32_t>(parts[4]);
  const auto from = parse_number<TimestampMs>(parts[5]), until = parse_number<TimestampMs>(parts[6]);
  if (!id || !first || !partitions || !from || !until)
    return fail(Errc::kInvalidArgument, "expected CLUSTER/TOPIC/TOPIC-ID/FIRST/PARTITIONS/FROM/UNTIL");
  TRIBUTARY_ASSIGN(const auto recorded, archive::read_recorded_ends(store, parts[0]));
  const bool is_recovery = *from == reports::kFromLogStart;
  TRIBUTARY_ASSIGN(const auto logs,
                   is_recovery ? archive::read_recorded_logs(store, parts[0]) : archive::RecordedLogs{});
  const auto end = std::chrono::steady_clock::now() + kTimeForSpans;
  reports::List<reports::SpanFinding> found;
  for (int32_t partition = *first; partition < *partitions; ++partition) {
    const archive::PartitionAddress named{parts[0], parts[1], *id, partition};
    TRIBUTARY_ASSIGN(const auto address, archive::fullest_copy(store, named));
    std::optional<archive::Retained> retained;
    if (is_recovery) retained = {std::max(logs.start_of(named), logs.start_of(address))};
    archive::SpanReader reader(
        store, address, {std::max<TimestampMs>(*from, 0), *until, parts.back() == "deleted"}, retained);
    TRIBUTARY_TRY(add_span(reader, recorded, partition, found.items));
    if (std::chrono::steady_clock::now() >= end) break;
  }
  return in_parts(found);
}

}  // namespace

Result<reports::Parts> contents_of(archive::ObjectStore& store, const std::string& path) {
  constexpr size_t kPartsOfSpans = 7;
  if (path.empty()) return archiving_clusters(store);
  std::vector<std::string> parts;
  for (const auto part : std::views::split(path, '/')) parts.emplace_back(part.begin(), part.end());
  if (parts.size() >= kPartsOfSpans) return spans_of(store, parts);
  if (parts.size() == 1 || parts[1].empty()) {
    TRIBUTARY_ASSIGN(const auto names, archive::list_names(store, path));
    return in_parts(reports::List<std::string>{names});
  }
  const std::string &cluster = parts[0], name = path.substr(cluster.size() + 1);
  if (name == reports::kArchivedSettings) return archive::read_cluster(store, cluster).map(without_keys);
  TRIBUTARY_ASSIGN(const auto topics, archive::find_topic(store, cluster, name));
  reports::List<reports::StoredTopic> found;
  for (const archive::ArchivedTopic& topic : topics) {
    TRIBUTARY_ASSIGN(const TimestampMs until, stored_until(store, {cluster, name, topic.id, 0}));
    const archive::TopicManifest& manifest = topic.manifest;
    found.items.push_back({.id = topic.id.to_string(),
                           .partitions = manifest.partitions,
                           .written = topic.written,
                           .deleted = topic.deleted,
                           .stored_until = until,
                           .has_manifest = topic.has_manifest,
                           .unfinished_copy_of = manifest.is_restoring ? manifest.restored_from : "",
                           .damage = topic.damage,
                           .record = manifest.record,
                           .layout = manifest.layout,
                           .configs = {manifest.configs.begin(), manifest.configs.end()},
                           .replicas = manifest.replicas});
  }
  return in_parts(found);
}

}  // namespace tributary::broker
