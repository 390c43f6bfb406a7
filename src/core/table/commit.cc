// Makes the manifests and the metadata of a new version, and decides with one conditional PUT.
#include <fmt/format.h>

#include "tributary/base/assert.h"
#include "tributary/table/table.h"

namespace tributary::table {
namespace {

// Each commit rewrites the one manifest with the newest files. Full ones are joined once, in sixteens.
constexpr int64_t kFilesOfManifest = 128, kManifestsToJoin = 16;
constexpr int64_t kKeptVersions = 50;
constexpr size_t kLoggedVersions = 10;
// With more frequent commits, the metadata has fewer snapshots than their retention allows.
constexpr TimestampMs kUsualCommitMs = 30'000;
constexpr int64_t kLeastSnapshots = 120;

Amount amount_of(std::span<const DataFile> files) {
  Amount amount;
  for (const DataFile& file : files)
    amount = {amount.files + 1, amount.rows + file.rows, amount.bytes + file.bytes};
  return amount;
}

}  // namespace

Commit::Commit(Table& table, Metadata next, const CommitTerms& terms)
    : table_(table), next_(std::move(next)), terms_(terms), token_(terms.random.next()) {
  if (!next_.snapshots.empty()) {
    manifests_ = table.manifests_;
    next_.log[table.version()] = table.metadata().updated;
    if (next_.log.size() > kLoggedVersions) next_.log.erase(next_.log.begin());
  }
  next_.version = table.version() + 1;
  // Java's readers refuse times that go back.
  next_.updated = std::max(terms.now, next_.updated + 1);
}

std::string Commit::new_name(std::string_view folder, std::string_view extension) {
  return fmt::format("{}/{:012}-{:016x}-{}.{}", folder, next_.version, token_, names_++, extension);
}

Status Commit::put(const std::string& name, ByteView content) const {
  return table_.place().store.put(fmt::format("{}{}/{}", table_.place().folder(), next_.uuid, name), content);
}

Status Commit::add(DataFile file, ByteView content) {
  TRIBUTARY_ASSERT(file.rows > 0);
  file.name = new_name("data", "parquet");
  file.bytes = std::ssize(content);
  file.version = next_.version;
  TRIBUTARY_TRY(put(file.name, content));
  added_.push_back(std::move(file));
  return {};
}

void Commit::remove(const DataFile& file) { removed_.push_back(file); }

Status Commit::add_snapshot(bool keeps_rows, bool is_moved) {
  const Snapshot before = next_.snapshots.empty() ? Snapshot{} : next_.current();
  const Amount added = amount_of(added_), deleted = amount_of(removed_), &was = before.total;
  TRIBUTARY_ASSERT(!keeps_rows || added.rows == deleted.rows);
  const char* operation = keeps_rows         ? "replace"
                          : removed_.empty() ? "append"
                          : added_.empty()   ? "delete"
                                             : "overwrite";
  if (is_moved) next_.snapshots.clear();
  next_.snapshots.push_back({static_cast<int64_t>(token_ >> 1 | 1),
                             before.id,
                             next_.version,
                             next_.updated,
                             next_.schemas.rbegin()->first,
                             new_name("metadata", "avro"),
                             operation,
                             added,
                             deleted,
                             {was.files + added.files - deleted.files, was.rows + added.rows - deleted.rows,
                              was.bytes + added.bytes - deleted.bytes}});
  for (DataFile& file : added_) file.snapshot = next_.current().id;
  TRIBUTARY_TRY(write_manifests(is_moved));
  return put(next_.current().manifest_list, write_manifest_list(next_, manifests_));
}

Status Commit::write_manifests(bool is_moved) {
  const auto is_small = [](const Manifest& one) {
    return one.live_files() < kFilesOfManifest * kManifestsToJoin;
  };
  const bool joins = std::ranges::count_if(manifests_, is_small) > kManifestsToJoin;
  std::set<std::string_view> removed;
  for (const DataFile& file : removed_) removed.insert(file.name);
  std::vector<DataFile> live;
  std::vector<Manifest> kept;
  size_t found = 0;
  for (const Manifest& manifest : manifests_) {
    const bool is_open =
        is_moved || manifest.live_files() < kFilesOfManifest || (joins && is_small(manifest));
    const bool may_change = std::ranges::any_of(removed_, [&](const DataFile& file) {
      return file.version <= manifest.version && manifest.parts.overlaps({file.part, file.part});
    });
    TRIBUTARY_ASSIGN(auto files, table_.files([&](const Manifest& one) {
      return (is_open || may_change) && one.name == manifest.name;
    }));
    const size_t gone =
        std::erase_if(files, [&](const DataFile& file) { return removed.contains(file.name); });
    found += gone;
    is_open || gone > 0 ? void(std::ranges::move(files, std::back_inserter(live))) : kept.push_back(manifest);
  }
  TRIBUTARY_ASSERT(found == removed_.size(), "a file was removed that the table does not have");
  manifests_ = std::move(kept);
  std::ranges::move(added_, std::back_inserter(live));
  if (live.empty() && removed_.empty()) return {};
  Manifest& manifest = manifests_.emplace_back(new_name("metadata", "avro"));
  const std::vector<uint8_t> content = write_manifest(next_, live, removed_, manifest);
  TRIBUTARY_TRY(put(manifest.name, content));
  written_ = std::move(live);
  return {};
}

// A snapshot stays for the retention after its successor has come.
void Commit::expire_snapshots() {
  std::vector<Snapshot>& all = next_.snapshots;
  const int64_t most = std::max(kLeastSnapshots, terms_.retention_ms / kUsualCommitMs);
  auto first = all.end() - std::min(std::ssize(all), most);
  while (first + 1 != all.end() &&
         (first[1].time <= next_.updated - terms_.retention_ms || first[1].version <= next_.swept.version))
    ++first;
  all.erase(all.begin(), first);
  std::erase_if(next_.schemas, [&](const auto& schema) { return schema.first < all.front().schema_id; });
  std::erase_if(next_.log, [&](const auto& logged) { return logged.first < next_.swept.version; });
}

Status Commit::finish(bool keeps_rows) && {
  const Place& place = table_.place();
  TRIBUTARY_ASSIGN(const std::string root, place.store.url());
  // Paths are full URLs, so those of a bucket that was copied are written again.
  const std::string location = root + place.folder() + next_.uuid;
  const bool is_moved = std::exchange(next_.location, location) != location;
  if (is_moved || !added_.empty() || !removed_.empty() ||
      next_.current().schema_id != next_.schemas.rbegin()->first)
    TRIBUTARY_TRY(add_snapshot(keeps_rows, is_moved));
  if (next_.checkpoint.version == 0)
    next_.checkpoint = {next_.version, next_.updated, next_.current().manifest_list};
  expire_snapshots();
  table_.is_confirmed_ = false;
  TRIBUTARY_TRY(place.store.put_new(place.version_key(next_.version),
                                    as_bytes(to_json(next_, root + place.versions_folder()))));
  if (next_.version > kKeptVersions)  // or the next sweep does that
    std::ignore = place.store.remove(place.version_key(next_.version - kKeptVersions));

  if (!written_.empty()) table_.recent_[manifests_.back().name] = std::move(written_);
  std::erase_if(table_.recent_, [&](const auto& cached) {
    const auto listed = std::ranges::find(manifests_, cached.first, &Manifest::name);
    return listed == manifests_.end() || listed->version <= next_.swept.version;
  });
  table_.version_ = next_.version;
  table_.manifests_ = std::move(manifests_);
  table_.metadata_ = std::move(next_);
  return {};
}

}  // namespace tributary::table
