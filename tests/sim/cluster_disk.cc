#include "cluster_disk.h"

#include <algorithm>

#include "storage/segment_name.h"
#include "tributary/base/assert.h"

namespace tributary::sim {

namespace {
const std::string kLogDirectory = "/d";
}

std::vector<std::string> ClusterDisk::paths_in(const std::string& directory) {
  std::vector<std::string> paths;
  for (const auto& entry :
       node_.disk().memory().list(directory).value_or(std::vector<storage::DirectoryEntry>()))
    paths.push_back(storage::join_path(directory, entry.name));
  std::ranges::sort(paths);
  return paths;
}

void ClusterDisk::sync() {
  TRIBUTARY_ASSERT(node_.disk().memory().sync_file_system("/").has_value(), "a healed disk cannot sync");
}

// Reading must not use up the faults that wait for the broker's next calls.
void ClusterDisk::take_snapshot() {
  if (node_.disk().is_broken() || node_.is_down_in_call()) return;
  node_.heal();
  snapshot_ = {node_.disk().back_up(kLogDirectory), node_.checkpoints()};
}

bool ClusterDisk::roll_back() {
  if (!snapshot_) return false;
  node_.heal();
  node_.disk().restore(kLogDirectory, snapshot_->files);
  node_.note_rollback(snapshot_->checkpoints);
  return true;
}

// The whole directory, all segments, the first one or the last one.
bool ClusterDisk::delete_files(size_t partition) {
  node_.heal();
  const std::string directory = log_directory_of(partition);
  std::vector<std::string> doomed = paths_in(directory);
  std::erase_if(doomed, [](const std::string& path) { return !path.ends_with(storage::kLogSuffix); });
  if (doomed.empty()) return false;
  const uint64_t kind = random_.below(4);
  if (kind == 0) doomed = {directory};
  if (kind == 1) doomed = {doomed.front()};
  if (kind == 2) doomed = {doomed.back()};
  storage::FileSystem& fs = node_.disk().memory();
  for (const std::string& path : doomed)
    TRIBUTARY_ASSERT((kind == 0 ? fs.remove_all(path) : fs.remove(path)).has_value(), "{} stays", path);
  sync();
  node_.note_deleted_files();
  return true;
}

}  // namespace tributary::sim
