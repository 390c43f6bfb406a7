#include "tributary/archive/progress.h"

#include <fmt/format.h>

#include <algorithm>

#include "tributary/archive/write_once.h"
#include "tributary/base/json.h"
#include "tributary/base/parse_number.h"

namespace tributary::archive {
namespace {

using nlohmann::json;

constexpr uint64_t kLargestProgress = 64 << 20;  // a million partitions
constexpr int64_t kHasHourlyFiles = 1, kIsTiered = 2, kHasGap = 4,
                  kHasStartMark = 8;  // flags in the last number of a row

std::string progress_key(const std::string& cluster_id, NodeId broker) {
  return fmt::format("{}/progress-{}.json", cluster_id, raw(broker));
}

int64_t flags_of(const Progress::Partition& partition) {
  return (partition.has_hourly_files ? kHasHourlyFiles : 0) | (partition.is_tiered ? kIsTiered : 0) |
         (partition.has_gap ? kHasGap : 0) | (partition.has_start_mark ? kHasStartMark : 0);
}

// A row is the id of a topic, and `numbers` integers behind it.
template <typename Visit>
void for_each_row(const json& object, const char* name, size_t numbers, Visit visit) {
  const auto rows = object.find(name);
  if (rows == object.end()) return;
  for (const json& row : *rows) {
    if (!row.is_array() || row.size() != numbers + 1 || !row[0].is_string()) continue;
    const auto topic = Uuid::parse(row[0].get_ref<const std::string&>());
    if (topic &&
        std::all_of(row.begin() + 1, row.end(), [](const json& one) { return one.is_number_integer(); }))
      visit(*topic, row);
  }
}

}  // namespace

Status write_progress(ObjectStore& store, const std::string& cluster_id, NodeId broker,
                      const Progress& progress) {
  json partitions = json::array(), manifests = json::array();
  for (const auto& [key, partition] : progress.partitions) {
    partitions.push_back(
        json::array({key.first.to_string(), key.second, partition.end.offset, raw(partition.end.epoch),
                     raw(partition.leader_epoch), flags_of(partition)}));
  }
  for (const auto& [topic, checksum] : progress.manifests)
    manifests.push_back(json::array({topic.to_string(), checksum}));
  json object{{"partitions", partitions}, {"manifests", manifests}, {"written_ms", progress.written_ms}};
  for (const auto& [key, log] : progress.logs)
    object["logs"].push_back(json::array({key.first.to_string(), key.second, log.start, log.complete}));
  if (progress.has_transactions) object["transactions"] = true;
  TRIBUTARY_TRY(replace_or_add_version(store, progress_key(cluster_id, broker), as_bytes(json_text(object)),
                                       progress.written_ms));
  return {};
}

namespace {

bool is_passing(const Error& error) { return error.code == Errc::kIo || error.code == Errc::kCancelled; }

Result<Progress> read_progress_at(ObjectStore& store, const std::string& key) {
  Progress progress;
  const auto content = store.get(key, 0, kLargestProgress);
  if (!content && is_passing(content.error())) return tl::unexpected<Error>(content.error());
  if (!content) return progress;
  const json object = read_json(as_text(*content));
  for_each_row(object, "partitions", 5, [&](const Uuid& topic, const json& row) {
    const auto has = [&](int64_t flag) { return (row[5].get<int64_t>() & flag) != 0; };
    progress.partitions[{topic, row[1].get<int32_t>()}] = {
        {row[2].get<Offset>(), LeaderEpoch{row[3].get<int32_t>()}},
        LeaderEpoch{row[4].get<int32_t>()},
        has(kHasHourlyFiles),
        has(kIsTiered),
        has(kHasGap),
        has(kHasStartMark)};
  });
  for_each_row(object, "manifests", 1, [&](const Uuid& topic, const json& row) {
    progress.manifests[topic] = row[1].get<uint32_t>();
  });
  for_each_row(object, "logs", 3, [&](const Uuid& topic, const json& row) {
    progress.logs[{topic, row[1].get<int32_t>()}] = {row[2].get<Offset>(), row[3].get<TimestampMs>()};
  });
  if (!object.is_object()) return progress;
  if (const json time = object.value("written_ms", json()); time.is_number_integer())
    progress.written_ms = time;
  progress.has_transactions = object.value("transactions", json()) == true;
  return progress;
}

Status for_each_progress(ObjectStore& store, const std::string& cluster_id,
                         const std::function<void(const Progress&)>& visit) {
  const std::string prefix = cluster_id + "/progress-";
  std::vector<NodeId> brokers;
  TRIBUTARY_TRY(list_all(store, {prefix, "", "/"}, [&](const Listing& part) {
    for (const Listing::Object& object : part.objects) {
      const std::string_view name = std::string_view(object.key).substr(prefix.size());
      if (const auto id = parse_number<int32_t>(name.substr(0, name.find('.'))))
        brokers.push_back(NodeId{*id});
    }
  }));
  for (const NodeId broker : brokers) TRIBUTARY_TRY(read_progress(store, cluster_id, broker).map(visit));
  return {};
}

}  // namespace

// A write-once bucket lets the first object be replaced again when its protection has ended.
Result<Progress> read_progress(ObjectStore& store, const std::string& cluster_id, NodeId broker) {
  const std::string key = progress_key(cluster_id, broker);
  TRIBUTARY_ASSIGN(Progress first, read_progress_at(store, key));
  const auto version = newest_version(store, key);
  if (!version && is_passing(version.error())) return tl::unexpected<Error>(version.error());
  if (!version || version->empty()) return first;
  TRIBUTARY_ASSIGN(Progress later, read_progress_at(store, *version));
  return later.written_ms >= first.written_ms ? later : first;
}

Result<RecordedEnds> read_recorded_ends(ObjectStore& store, const std::string& cluster_id) {
  RecordedEnds ends;
  TRIBUTARY_TRY(for_each_progress(store, cluster_id, [&](const Progress& progress) {
    for (const auto& [key, partition] : progress.partitions) {
      Progress::Partition& newest = ends.try_emplace(key, partition).first->second;
      if (partition.leader_epoch > newest.leader_epoch) newest = partition;
    }
  }));
  return ends;
}

// Both numbers only grow, so it does not matter which leader came last.
Result<RecordedLogs> read_recorded_logs(ObjectStore& store, const std::string& cluster_id) {
  RecordedLogs all;
  TRIBUTARY_TRY(for_each_progress(store, cluster_id, [&](const Progress& progress) {
    all.written_ms = std::max(all.written_ms, progress.written_ms);
    all.has_transactions |= progress.has_transactions;
    for (const auto& [key, log] : progress.logs) {
      Progress::Log& known = all.logs[key];
      known.start = std::max(known.start, log.start);
      known.complete =
          std::max(known.complete, log.complete == Progress::kIdle ? progress.written_ms : log.complete);
    }
  }));
  return all;
}

Offset RecordedLogs::start_of(const PartitionAddress& address) const {
  const auto found = logs.find({address.topic_id, address.partition});
  return found == logs.end() ? 0 : found->second.start;
}

std::optional<Progress::Partition> find_archived(std::span<const Progress* const> all,
                                                 const Progress::Key& partition,
                                                 const Progress::Partition& needed) {
  const Progress::Partition* newest = nullptr;
  for (const Progress* progress : all) {
    const auto told = progress->partitions.find(partition);
    if (told != progress->partitions.end() &&
        (newest == nullptr || told->second.leader_epoch > newest->leader_epoch))
      newest = &told->second;
  }
  const bool fits = newest != nullptr && newest->end == needed.end && !newest->has_gap &&
                    (flags_of(needed) & ~flags_of(*newest)) == 0;
  return fits ? std::optional(*newest) : std::nullopt;
}

bool has_manifest(std::span<const Progress* const> all, const Uuid& topic, uint32_t checksum) {
  bool is_told = false;
  for (const Progress* progress : all) {
    const auto told = progress->manifests.find(topic);
    if (told == progress->manifests.end()) continue;
    if (told->second != checksum) return false;
    is_told = true;
  }
  return is_told;
}

}  // namespace tributary::archive
