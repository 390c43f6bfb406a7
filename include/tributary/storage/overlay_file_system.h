// Shows another file system and keeps all changes in memory, so that a dry run of a start leaves the disk as
// it is. A file is copied whole when it is opened for writing; readers that opened it before still see the
// old content. Existing directories cannot be renamed. Single-threaded.
#pragma once
#include <set>
#include <string>

#include "tributary/storage/memory_file_system.h"

namespace tributary::storage {

class OverlayFileSystem final : public FileSystem {
 public:
  explicit OverlayFileSystem(FileSystem& below) : below_(below) {}

  Result<std::unique_ptr<File>> open(const std::string& path, OpenMode mode) override;
  bool exists(const std::string& path) override;
  Result<TimestampMs> modified_ms(const std::string& path) override;
  Result<uint64_t> file_id(const std::string& path) override;
  Result<uint64_t> size_of(const std::string& path) override;
  Status link(const std::string& from, const std::string& to) override;
  Status create_directories(const std::string& path) override;
  Result<std::vector<DirectoryEntry>> list(const std::string& path) override;
  Status rename(const std::string& from, const std::string& to) override;
  Status remove(const std::string& path) override;
  Status remove_all(const std::string& path) override;
  Status sync_directory(const std::string&) override { return {}; }
  Status sync_file_system(const std::string&) override { return {}; }
  Result<SpaceInfo> space(const std::string& path) override { return below_.space(path); }
  // Takes the lock of the file on disk, so that a running broker is noticed. If there is no such file,
  // nothing on disk is locked.
  Result<std::unique_ptr<FileLock>> lock(const std::string& path) override;

 private:
  bool is_hidden(const std::string& path) const;  // it or a directory above it was removed
  Status copy_up(const std::string& path);

  FileSystem& below_;
  MemoryFileSystem above_;
  std::set<std::string> removed_;
};

}  // namespace tributary::storage
