#include "tributary/table/place.h"

#include <fmt/format.h>

#include "tributary/archive/topic_manifest.h"

namespace tributary::table {
namespace {

std::string names_folder(const std::string& cluster_id) {
  return fmt::format("{}/{}/@names/", kTablesFolder, cluster_id);
}

struct NewestVersion {
  int64_t version = 0;
  bool is_table = false;
};

Result<NewestVersion> find_newest(const Place& place, int64_t known) {
  NewestVersion newest{known};
  const auto look = [&](const archive::Listing& part) {
    for (const auto& [key, size] : part.objects) {
      const int64_t version = version_in(key).value_or(0);
      if (version > newest.version && key == place.version_key(version)) newest = {version, size > 0};
    }
  };
  TRIBUTARY_TRY(
      archive::list_all(place.store, {place.versions_folder(), place.version_key(known), ""}, look));
  return newest;
}

// Changes the name of a dropped table. A new table may have been created meanwhile.
Status set_name(const Place& place, int64_t dropped, const std::function<Status()>& change) {
  TRIBUTARY_TRY(change());
  TRIBUTARY_ASSIGN(const NewestVersion newest, find_newest(place, dropped));
  return newest.is_table ? place.store.replace(place.name_key(), {}) : Status{};
}

// The names of the files that are written for or by an outside catalog have no version.
Status remove_published_files(const Place& place) {
  std::vector<std::string> keys;
  TRIBUTARY_TRY(archive::list_all(place.store, {place.folder(), "", ""}, [&](const archive::Listing& part) {
    for (const archive::Listing::Object& object : part.objects)
      if (!version_in(object.key)) keys.push_back(object.key);
  }));
  if (keys.empty()) return {};
  TRIBUTARY_ASSIGN(const Head head, read_head(place));
  if (!head.text.empty()) {
    TRIBUTARY_ASSIGN(const Metadata next, parse_head(place, head));
    std::erase_if(keys, [&](const std::string& key) { return key.starts_with(place.folder() + next.uuid); });
  }
  for (const std::string& key : keys) TRIBUTARY_TRY(place.store.remove(key));
  return {};
}

}  // namespace

std::string Place::folder() const { return fmt::format("{}/{}/{}/", kTablesFolder, cluster_id, topic); }

std::string Place::name_key() const { return names_folder(cluster_id) + topic; }

Result<std::vector<std::string>> list_tables(archive::ObjectStore& store, const std::string& cluster_id,
                                             Dropped dropped) {
  const std::string folder = names_folder(cluster_id);
  std::vector<std::string> names;
  TRIBUTARY_TRY(archive::list_all(store, {folder, "", ""}, [&](const archive::Listing& part) {
    for (const archive::Listing::Object& object : part.objects)
      if (object.size == 0 || dropped == Dropped::kListed) names.push_back(object.key.substr(folder.size()));
  }));
  return names;
}

Result<Head> read_head(const Place& place, int64_t known) {
  TRIBUTARY_ASSIGN(const NewestVersion newest, find_newest(place, known));
  if (!newest.is_table) return Head{newest.version, ""};
  TRIBUTARY_ASSIGN(const auto content, place.store.get(place.version_key(newest.version), 0, UINT64_MAX));
  return Head{newest.version, std::string(as_text(content))};
}

Result<Metadata> parse_head(const Place& place, const Head& head) {
  if (head.text.empty()) return fail(Errc::kNotFound, fmt::format("there is no table {}", place.topic));
  auto metadata = parse_metadata(head.text);
  if (metadata && metadata->version == head.version) return metadata;
  return fail(
      Errc::kCorruption,
      fmt::format("{} cannot be read: {}. Delete that object and restart the broker to continue with the "
                  "previous version, or drop the table",
                  place.version_key(head.version),
                  metadata ? "it belongs to another version" : metadata.error().message));
}

Result<std::vector<std::string>> find_former_tables(const Place& place, const std::string& current_uuid,
                                                    size_t most) {
  TRIBUTARY_ASSIGN(const auto folders, archive::list_names(place.store, place.folder()));
  std::vector<std::string> found;
  for (const std::string& uuid : folders) {
    if (uuid == "metadata" || uuid == current_uuid || found.size() == most) continue;
    const std::string folder = place.folder() + uuid + "/metadata/";
    std::string last;
    TRIBUTARY_TRY(archive::list_all(place.store, {folder, "", ""}, [&](const archive::Listing& part) {
      for (const archive::Listing::Object& object : part.objects)
        if (object.key == folder + version_name(version_in(object.key).value_or(0))) last = object.key;
    }));
    if (!last.empty()) found.push_back(std::move(last));
  }
  return found;
}

// A commit, so that no writer can continue the table while its files are deleted.
Status drop_table(const Place& place) {
  for (;;) {
    TRIBUTARY_ASSIGN(const NewestVersion newest, find_newest(place, 0));
    if (!newest.is_table) return {};
    Status stored = place.store.put_new(place.version_key(newest.version + 1), {});
    if (!stored && stored.error().code != Errc::kExists) return stored;
  }
}

Status purge_table(const Place& place, int64_t dropped) {
  TRIBUTARY_TRY(
      set_name(place, dropped, [&] { return place.store.replace(place.name_key(), as_bytes("dropped")); }));
  const std::string kept = place.version_key(dropped);
  return remove_files(place, place.folder(), dropped, [&](const std::string& key) { return key == kept; });
}

Status forget_table(const Place& place, int64_t dropped) {
  TRIBUTARY_TRY(remove_published_files(place));
  return set_name(place, dropped, [&] { return place.store.remove(place.name_key()); });
}

Status remove_files(const Place& place, const std::string& prefix, int64_t version,
                    const std::function<bool(const std::string& key)>& is_in_use) {
  archive::ListRequest request{prefix, "", ""};
  do {
    TRIBUTARY_ASSIGN(archive::Listing part, place.store.list(request));
    for (const archive::Listing::Object& object : part.objects) {
      if (version_in(object.key).value_or(INT64_MAX) <= version && !is_in_use(object.key))
        TRIBUTARY_TRY(place.store.remove(object.key));
    }
    request.after = std::move(part.next);
  } while (!request.after.empty());
  return {};
}

}  // namespace tributary::table
