#include "tributary/archive/topic_manifest.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "tributary/archive/write_once.h"
#include "tributary/base/json.h"
#include "tributary/base/parse_number.h"

namespace tributary::archive {
namespace {

using nlohmann::json;

constexpr std::string_view kManifest = "topic-", kDeletionMark = "gone-", kBackupMark = "backup";
constexpr uint64_t kLargestManifest = 1 << 20;

// Takes the newest manifest that can be read. `keys` has the oldest first.
Status take_manifest(ObjectStore& store, const std::vector<std::string>& keys, ArchivedTopic& topic) {
  for (const std::string& key : keys | std::views::reverse) {
    TRIBUTARY_ASSIGN(const auto content, store.get(key, 0, kLargestManifest));
    auto manifest = parse_manifest(as_text(content));
    if (manifest) {
      manifest->partitions = std::max(manifest->partitions, topic.manifest.partitions);
      topic.manifest = std::move(*manifest);
      topic.has_manifest = true;
      break;
    }
    if (topic.damage.empty()) topic.damage = fmt::format("{} is corrupt: {}", key, manifest.error().message);
  }
  return {};
}

bool is_compacted(const TopicManifest& manifest) {
  const auto policy = manifest.configs.find("cleanup.policy");
  return policy != manifest.configs.end() && policy->second.find("compact") != std::string::npos;
}

// Returns the part between the last two slashes, or behind the last one.
std::string last_part(std::string_view path) {
  if (path.ends_with('/')) path.remove_suffix(1);
  return std::string(path.substr(path.rfind('/') + 1));
}

}  // namespace

Result<TopicManifest> parse_manifest(std::string_view text) {
  const json object = read_json(text);
  if (!object.is_object()) return fail(Errc::kCorruption, "expected a JSON object");
  TopicManifest manifest;
  const json partitions = object.value("partitions", json());
  if (!partitions.is_number_integer())
    return fail(Errc::kCorruption, "it does not contain the number of partitions");
  manifest.partitions = partitions;
  const json configs = object.value("configs", json::object());
  for (const auto& [name, value] : configs.items())
    if (value.is_string()) manifest.configs.emplace(name, value.get<std::string>());
  if (const json origin = object.value("restored_from", json()); origin.is_string())
    manifest.restored_from = origin;
  manifest.is_restoring = object.value("restoring", json()) == true;
  if (const json replicas = object.value("replicas", json());
      replicas.is_number_unsigned() && replicas <= INT16_MAX)
    manifest.replicas = replicas;
  if (object.contains("record")) manifest.record = json_text(object["record"]);
  if (object.contains("layout")) manifest.layout = json_text(object["layout"]);
  manifest.applies_tombstones = !is_compacted(manifest) || object.value("applies_tombstones", json()) == true;
  return manifest;
}

Result<ArchivedTopic> read_topic(ObjectStore& store, const std::string& cluster_id,
                                 const std::string& topic_name, const Uuid& id) {
  const std::string prefix = fmt::format("{}/{}/{}/", cluster_id, topic_name, id.to_string());
  ArchivedTopic topic{id, 0, 0, {}};
  std::vector<std::string> manifests;
  TRIBUTARY_TRY(list_all(store, {prefix, "", "/"}, [&](const Listing& part) {
    for (const std::string& partition : part.prefixes) {
      const auto number = parse_number<int32_t>(last_part(partition));
      if (number) topic.manifest.partitions = std::max(topic.manifest.partitions, *number + 1);
    }
    for (const auto& object : part.objects) {
      const std::string_view name = std::string_view(object.key).substr(prefix.size());
      if (is_deletion_mark(name)) {
        if (topic.deleted == 0)
          topic.deleted = parse_number<TimestampMs>(name.substr(kDeletionMark.size())).value_or(0);
      } else if (name.starts_with(kManifest)) {
        manifests.push_back(object.key);
      }
    }
  }));
  if (manifests.empty()) return topic;
  TRIBUTARY_TRY(take_manifest(store, manifests, topic));
  const std::string name = manifests.back().substr(prefix.size() + kManifest.size());
  topic.written = parse_number<TimestampMs>(std::string_view(name).substr(0, name.find('-'))).value_or(0);
  return topic;
}

bool TopicManifest::is_tiered() const {
  const auto tiered = configs.find("remote.storage.enable");
  return tiered != configs.end() && tiered->second == "true";
}

// A mirror has the same records as its predecessor.
Offset TopicManifest::restored_until(int32_t partition) const {
  const json fields = read_json(record);
  if (!fields.is_object() || fields.contains("from_ms")) return 0;
  if (fields.value("restored", json()) == true) return INT64_MAX;
  const json ends = fields.value("ends", json());
  const auto index = static_cast<size_t>(partition);
  const bool is_known = fields.value("link", json()) == "@archive" && ends.is_array() &&
                        index < ends.size() && ends[index].is_number_integer();
  return is_known ? ends[index].get<Offset>() : 0;
}

std::string to_json(const TopicManifest& manifest) {
  json object{{"partitions", manifest.partitions}, {"configs", manifest.configs}};
  if (!manifest.restored_from.empty()) object["restored_from"] = manifest.restored_from;
  if (manifest.replicas > 0) object["replicas"] = manifest.replicas;
  if (manifest.is_restoring) object["restoring"] = true;
  if (!manifest.record.empty()) object["record"] = read_json(manifest.record);
  if (!manifest.layout.empty()) object["layout"] = read_json(manifest.layout);
  if (is_compacted(manifest) && manifest.applies_tombstones) object["applies_tombstones"] = true;
  return json_text(object);
}

std::string manifest_key(const std::string& cluster_id, const std::string& topic, const Uuid& id,
                         TimestampMs now, uint64_t unique) {
  return fmt::format("{}/{}/{}/{}{:013}-{:016x}.json", cluster_id, topic, id.to_string(), kManifest, now,
                     unique);
}

Result<std::vector<ArchivedTopic>> find_topic(ObjectStore& store, const std::string& cluster_id,
                                              const std::string& topic) {
  TRIBUTARY_ASSIGN(const auto ids, list_names(store, fmt::format("{}/{}/", cluster_id, topic)));
  std::vector<ArchivedTopic> found;
  for (const std::string& text : ids) {
    const auto id = Uuid::parse(text);
    if (!id) continue;
    TRIBUTARY_ASSIGN(found.emplace_back(), read_topic(store, cluster_id, topic, *id));
  }
  std::ranges::sort(found, {}, &ArchivedTopic::written);
  return found;
}

Status mark_deleted(ObjectStore& store, const std::string& cluster_id, const std::string& topic,
                    const Uuid& id, TimestampMs now) {
  return store.put(fmt::format("{}/{}/{}/{}{:013}", cluster_id, topic, id.to_string(), kDeletionMark, now),
                   {});
}

bool is_deletion_mark(std::string_view name) { return name.starts_with(kDeletionMark); }

Status mark_backup(ObjectStore& store, const std::string& cluster_id, const std::string& topic,
                   const Uuid& id) {
  return store.put(fmt::format("{}/{}/{}/{}", cluster_id, topic, id.to_string(), kBackupMark), {});
}

// A topic without tiering has a manifest only if it is backed up.
Result<bool> was_backed_up(ObjectStore& store, const std::string& cluster_id, const std::string& topic,
                           const Uuid& id) {
  const std::string prefix = fmt::format("{}/{}/{}/", cluster_id, topic, id.to_string());
  std::vector<std::string> names;
  TRIBUTARY_TRY(list_all(store, {prefix, "", "/"}, [&](const Listing& part) {
    for (const auto& object : part.objects) names.push_back(object.key.substr(prefix.size()));
  }));
  for (const std::string& name : names) {
    if (name == kBackupMark) return true;
    if (!name.starts_with(kManifest)) continue;
    const auto content = store.get(prefix + name, 0, kLargestManifest);
    if (!content && content.error().code == Errc::kNotFound) continue;
    if (!content) return tl::unexpected<Error>(content.error());
    if (const auto manifest = parse_manifest(as_text(*content)); !manifest || !manifest->is_tiered())
      return true;
  }
  return false;
}

Result<std::vector<std::string>> list_names(ObjectStore& store, const std::string& path) {
  std::vector<std::string> names;
  TRIBUTARY_TRY(list_all(store, {path, "", "/"}, [&](const Listing& part) {
    for (const std::string& prefix : part.prefixes)
      if (prefix != kVersionsFolder) names.push_back(last_part(prefix));
  }));
  return names;
}

}  // namespace tributary::archive
