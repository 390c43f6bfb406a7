// The disk of a node: a MemoryFileSystem, of which it is noted when it refuses a call, and which forgets what
// a failed sync was for, as kernels do: syncs of that file succeed from then on and sync nothing, until the
// machine is started again. One thread.
#pragma once
#include <map>
#include <memory>
#include <set>
#include <string>

#include "tributary/storage/memory_file_system.h"

namespace tributary::sim {

class SimDisk final : public storage::FileSystem {
 public:
  Result<std::unique_ptr<storage::File>> open(const std::string& path, storage::OpenMode mode) override;
  bool exists(const std::string& path) override { return below_.exists(path); }
  Result<TimestampMs> modified_ms(const std::string& path) override { return below_.modified_ms(path); }
  Result<uint64_t> file_id(const std::string& path) override { return below_.file_id(path); }
  Result<uint64_t> size_of(const std::string& path) override { return below_.size_of(path); }
  Status link(const std::string& from, const std::string& to) override { return below_.link(from, to); }
  Status create_directories(const std::string& path) override;
  Result<std::vector<storage::DirectoryEntry>> list(const std::string& path) override;
  Status rename(const std::string& from, const std::string& to) override;
  Status remove(const std::string& path) override;
  Status remove_all(const std::string& path) override;
  Status sync_directory(const std::string& path) override;
  Status sync_file_system(const std::string& path) override;
  void give_up(const std::string&, const Error&) override { broken_ = true; }
  Result<storage::SpaceInfo> space(const std::string& path) override { return below_.space(path); }
  Result<std::unique_ptr<storage::FileLock>> lock(const std::string& path) override;

  storage::MemoryFileSystem& memory() { return below_; }
  // A call was refused in a way that speaks of the disk (kIo): the daemon ends, as it has no other directory.
  bool is_broken() const { return broken_; }
  uint64_t refused_for_space() const { return refused_for_space_; }
  uint64_t failed_syncs() const { return failed_syncs_; }
  // The process, or the machine, is started again.
  void repair();

  // What a backup program does with a directory. Neither counts as a call of the node.
  using Backup = std::map<std::string, std::string>;  // the content of each path
  Backup back_up(const std::string& directory);
  void restore(const std::string& directory, const Backup& backup);

 private:
  class SimFile;
  template <typename T>
  T noted(T result) {
    if (result) return result;
    broken_ |= result.error().code == Errc::kIo;
    refused_for_space_ += result.error().code == Errc::kNoSpace;
    return result;
  }
  Status sync(storage::File& file, const std::string& path);

  storage::MemoryFileSystem below_;
  std::set<std::string> forgotten_;  // files of which a sync has failed
  bool broken_ = false;
  uint64_t refused_for_space_ = 0;
  uint64_t failed_syncs_ = 0;
};

}  // namespace tributary::sim
