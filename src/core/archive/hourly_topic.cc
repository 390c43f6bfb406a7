#include "tributary/archive/hourly_topic.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "tributary/archive/topic_manifest.h"
#include "tributary/base/crc32c.h"
#include "tributary/base/json.h"
#include "tributary/base/parse_number.h"

namespace tributary::archive {
namespace {

constexpr std::string_view kPlaceNote = "files-", kClosedNote = "files-closed";

// `/data/kafka/` and `data/kafka/` are the same folder.
uint32_t checksum_of(std::string_view host, std::string_view folder) {
  folder.remove_prefix(std::min(folder.find_first_not_of('/'), folder.size()));
  return crc32c(as_bytes(fmt::format("{}/{}", host, folder)));
}

std::string place_note(std::string_view host, std::string_view folder) {
  return fmt::format("{}{:08x}", kPlaceNote, checksum_of(host, folder));
}

// HDFS has a note for each name node, so that another cluster need not name exactly the same ones.
std::vector<std::string> place_notes(const HourlyTarget& target) {
  std::vector<std::string> notes;
  notes.reserve(target.name_nodes.size());
  for (const std::string& name_node : target.name_nodes)
    notes.push_back(place_note(name_node, target.folder));
  if (notes.empty()) notes.push_back(place_note("", target.folder));
  return notes;
}

// Any manifest counts, because a broker with old metadata can store one without the origin.
Result<std::optional<HourlyTopic>> read_origin(ObjectStore& store, const HourlyTopic& topic,
                                               const HourlyTopicFolder& folder) {
  for (const std::string& name : folder.manifests | std::views::reverse) {
    TRIBUTARY_ASSIGN(const auto content, store.get(topic.prefix() + name, 0, UINT64_MAX));
    const nlohmann::json manifest = read_json(as_text(content));
    const auto origin = manifest.find("restored_from");
    if (origin != manifest.end() && origin->is_string())
      return HourlyTopic::parse(origin->get<std::string>());
  }
  return std::nullopt;
}

Result<bool> bucket_has_files(const HourlyTarget& target, const HourlyTopic& topic) {
  const std::string tag = fmt::format(".{}.", file_tag(topic.id, 0));
  const auto has_tag = [&](const Listing::Object& file) { return file.key.find(tag) != std::string::npos; };
  ListRequest request{fmt::format("{}{}/", target.folder, topic.name), "", ""};
  do {
    TRIBUTARY_ASSIGN(Listing part, target.store.list(request));
    if (std::ranges::any_of(part.objects, has_tag)) return true;
    request.after = std::move(part.next);
  } while (!request.after.empty());
  return false;
}

// Returns whether `other` writes into the same folders as `topic`.
Result<bool> shares_folders(const HourlyTarget& target, const HourlyTopic& topic, const HourlyTopic& other,
                            const HourlyTopicFolder& folder) {
  if (other.name != topic.name || !folder.is_hourly()) return false;
  if (other.cluster_id == topic.cluster_id) return true;
  if (!folder.places.empty())
    return std::ranges::any_of(place_notes(target),
                               [&](const auto& note) { return folder.places.contains(note); });
  // Older versions did not note the place. HDFS cannot be listed, but a folder that is named after this
  // cluster has no files of another one.
  if (target.is_in_bucket()) return bucket_has_files(target, other);
  return target.folder.find(topic.cluster_id) == std::string::npos;
}

// Adds `origin`, the topic that it was restored from, and so on.
Status add_ancestors(const HourlyTarget& target, const HourlyTopic& topic, std::optional<HourlyTopic> origin,
                     std::vector<HourlyTopic>& found) {
  for (std::vector seen{topic}; origin && std::ranges::count(seen, *origin) == 0;) {
    seen.push_back(*origin);
    TRIBUTARY_ASSIGN(const HourlyTopicFolder folder, read_folder(target.store, *origin));
    TRIBUTARY_ASSIGN(const bool shares, shares_folders(target, topic, *origin, folder));
    if (shares) found.push_back(*origin);
    TRIBUTARY_ASSIGN(origin, read_origin(target.store, seen.back(), folder));
  }
  return {};
}

// Adds the topics of the same cluster that were restored under the same name before. The names of manifests
// begin with their time.
Status add_earlier_restores(ObjectStore& store, const HourlyTopic& topic, const HourlyTopicFolder& own,
                            std::vector<HourlyTopic>& found) {
  TRIBUTARY_ASSIGN(const auto namesakes, list_namesakes(store, topic.cluster_id, topic.name));
  for (const HourlyTopic& other : namesakes) {
    if (other == topic || std::ranges::count(found, other) > 0) continue;
    TRIBUTARY_ASSIGN(const HourlyTopicFolder folder, read_folder(store, other));
    if (!folder.is_hourly() || folder.manifests.empty()) continue;
    if (!own.manifests.empty() && own.manifests.front() < folder.manifests.front()) continue;
    TRIBUTARY_ASSIGN(const auto origin, read_origin(store, other, folder));
    if (origin) found.push_back(other);
  }
  return {};
}

}  // namespace

std::optional<HourlyTopic> HourlyTopic::parse(std::string_view path) {
  const size_t first = path.find('/'), last = path.rfind('/');
  const auto id = Uuid::parse(path.substr(last + 1));
  if (first == last || !id) return std::nullopt;
  return HourlyTopic{std::string(path.substr(0, first)),
                     std::string(path.substr(first + 1, last - first - 1)), *id};
}

std::string HourlyTopic::prefix() const { return fmt::format("{}/{}/{}/", cluster_id, name, id.to_string()); }

Result<HourlyTopicFolder> read_folder(ObjectStore& store, const HourlyTopic& topic) {
  const std::string prefix = topic.prefix();
  HourlyTopicFolder folder;
  TRIBUTARY_TRY(list_all(store, {prefix, "", "/"}, [&](const Listing& part) {
    for (const std::string& path : part.prefixes) {
      const std::string name = path.substr(prefix.size(), path.size() - prefix.size() - 1);
      if (const auto partition = parse_number<int32_t>(name)) folder.partitions.push_back(*partition);
      if (name.starts_with("hourly-")) folder.has_decisions = true;
    }
    for (const Listing::Object& object : part.objects) {
      const std::string name = object.key.substr(prefix.size());
      if (name == kClosedNote) {
        folder.is_closed = true;
      } else if (name.starts_with(kPlaceNote)) {
        folder.places.insert(name);
      } else if (name.starts_with("topic-")) {
        folder.manifests.push_back(name);
      }
    }
  }));
  return folder;
}

Result<std::vector<HourlyTopic>> list_namesakes(ObjectStore& store, const std::string& cluster_id,
                                                const std::string& name) {
  TRIBUTARY_ASSIGN(const auto ids, list_names(store, fmt::format("{}/{}/", cluster_id, name)));
  std::vector<HourlyTopic> topics;
  for (const std::string& text : ids)
    if (const auto id = Uuid::parse(text)) topics.push_back({cluster_id, name, *id});
  return topics;
}

bool has_files_elsewhere(const HourlyTarget& target, const HourlyTopicFolder& folder) {
  const std::vector<std::string> own = place_notes(target);
  return std::ranges::any_of(folder.places,
                             [&](const std::string& one) { return !std::ranges::contains(own, one); });
}

Status note_place(const HourlyTarget& target, const HourlyTopic& topic) {
  TRIBUTARY_TRY(check_time_zone(target, topic.cluster_id));
  for (const std::string& note : place_notes(target))
    TRIBUTARY_TRY(target.store.put(topic.prefix() + note, {}));
  return {};
}

Status check_time_zone(const HourlyTarget& target, const std::string& cluster_id) {
  const std::string key = fmt::format("{}/hourly-zone-{:08x}", cluster_id, checksum_of("", target.folder));
  const std::string own = target.options.zone.name();
  const Status stored = target.store.put_new(key, as_bytes(own));
  if (stored || stored.error().code != Errc::kExists) return stored;
  TRIBUTARY_ASSIGN(const auto first, target.store.get(key, 0, 300));
  if (as_text(first) == own) return {};
  return fail(
      Errc::kInvalidArgument,
      fmt::format(
          "the folders under {} are hours in the time zone {}, but tributary.archive.hourly.time.zone is {}, "
          "so "
          "finished folders would get the records of other hours. Set the time zone back, or also set a new "
          "tributary.archive.hourly.prefix",
          target.folder, as_text(first), own));
}

Status note_closed(ObjectStore& store, const HourlyTopic& topic) {
  return store.put(topic.prefix().append(kClosedNote), {});
}

Result<std::vector<HourlyTopic>> find_predecessors(const HourlyTarget& target, const HourlyTopic& topic,
                                                   std::optional<HourlyTopic> origin) {
  TRIBUTARY_ASSIGN(const HourlyTopicFolder own, read_folder(target.store, topic));
  if (!origin) {
    TRIBUTARY_ASSIGN(origin, read_origin(target.store, topic, own));
  }
  std::vector<HourlyTopic> found;
  if (!origin) return found;
  TRIBUTARY_TRY(add_ancestors(target, topic, origin, found));
  TRIBUTARY_TRY(add_earlier_restores(target.store, topic, own, found));
  return found;
}

}  // namespace tributary::archive
