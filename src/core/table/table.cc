#include "tributary/table/table.h"

#include <fmt/format.h>

#include "tributary/base/assert.h"

namespace tributary::table {
namespace {

template <typename Item>
Result<Item> read_listed(const Place& place, const std::string& key, Result<Item> (*parse)(ByteView)) {
  TRIBUTARY_ASSIGN(const auto content, place.store.get(key, 0, UINT64_MAX));
  return parse(content).map_error([&](const Error& error) {
    return Error{Errc::kCorruption, fmt::format("{} is corrupt: {}", key, error.message)};
  });
}

}  // namespace

Result<bool> Table::refresh() {
  TRIBUTARY_ASSIGN(const Head head, read_head(place_, version_));
  const bool is_newer = head.version > version_;
  if (is_newer && head.text.empty()) {
    metadata_.reset();
    manifests_.clear();
  } else if (is_newer) {
    TRIBUTARY_ASSIGN(Metadata metadata, parse_head(place_, head));
    TRIBUTARY_ASSIGN(manifests_, load_list(metadata, metadata.current().manifest_list));
    metadata_ = std::move(metadata);
  }
  if (is_newer) recent_.clear();
  version_ = head.version;
  is_confirmed_ = true;
  return is_newer;
}

std::string Table::key_of(std::string_view name) const {
  return fmt::format("{}{}/{}", place_.folder(), metadata_->uuid, name);
}

Result<std::vector<Manifest>> Table::load_list(const Metadata& table, const std::string& name) const {
  return read_listed(place_, fmt::format("{}{}/{}", place_.folder(), table.uuid, name), read_manifest_list);
}

// An Avro file that is cut between two blocks is still valid.
Result<std::vector<DataFile>> Table::load(const Manifest& manifest) const {
  auto files = read_listed(place_, key_of(manifest.name), read_manifest);
  if (!files || std::ssize(*files) == manifest.live_files()) return files;
  return fail(Errc::kCorruption, fmt::format("{} lists {} files instead of {}", key_of(manifest.name),
                                             files->size(), manifest.live_files()));
}

Result<std::vector<DataFile>> Table::files(const std::function<bool(const Manifest&)>& is_wanted) {
  std::vector<DataFile> all;
  for (const Manifest& manifest : manifests_) {
    if (!is_wanted(manifest)) continue;
    if (const auto known = recent_.find(manifest.name); known != recent_.end()) {
      all.insert(all.end(), known->second.begin(), known->second.end());
      continue;
    }
    TRIBUTARY_ASSIGN(std::vector<DataFile> listed, load(manifest));
    all.insert(all.end(), listed.begin(), listed.end());
    if (manifest.version > metadata_->swept.version) recent_[manifest.name] = std::move(listed);
  }
  return all;
}

Result<std::vector<uint8_t>> Table::read(const DataFile& file) const {
  auto content = place_.store.get(key_of(file.name), 0, UINT64_MAX);
  if (!content || std::ssize(*content) == file.bytes) return content;
  return fail(Errc::kCorruption,
              fmt::format("{} has {} bytes instead of {}", key_of(file.name), content->size(), file.bytes));
}

// Each later snapshot uses only the files of that one, and files that were written for later versions.
Status Table::sweep() const {
  TRIBUTARY_ASSERT(is_confirmed_);
  const Checkpoint& swept = metadata_->swept;
  std::set<std::string> used{swept.manifest_list};
  TRIBUTARY_ASSIGN(const auto manifests, load_list(*metadata_, swept.manifest_list));
  for (const Manifest& manifest : manifests) {
    used.insert(manifest.name);
    TRIBUTARY_ASSIGN(auto files, load(manifest));
    for (DataFile& file : files) used.insert(std::move(file.name));
  }
  TRIBUTARY_TRY(remove_files(place_, key_of(""), swept.version,
                             [&](const std::string& key) { return used.contains(relative_name(key)); }));
  return remove_files(place_, place_.versions_folder(), swept.version - 1,
                      [](const std::string&) { return false; });
}

}  // namespace tributary::table
