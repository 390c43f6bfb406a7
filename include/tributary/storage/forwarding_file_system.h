// Passes every call on to another file system. A wrapper derives from it and overrides the calls that it
// changes.
#pragma once
#include "tributary/storage/file_system.h"

namespace tributary::storage {

class ForwardingFileSystem : public FileSystem {
 public:
  // `below` must outlive this object.
  explicit ForwardingFileSystem(FileSystem& below) : below_(below) {}

  Result<std::unique_ptr<File>> open(const std::string& path, OpenMode mode) override {
    return below_.open(path, mode);
  }
  bool exists(const std::string& path) override { return below_.exists(path); }
  Result<TimestampMs> modified_ms(const std::string& path) override { return below_.modified_ms(path); }
  Result<uint64_t> file_id(const std::string& path) override { return below_.file_id(path); }
  Result<uint64_t> size_of(const std::string& path) override { return below_.size_of(path); }
  Status link(const std::string& from, const std::string& to) override { return below_.link(from, to); }
  Status create_directories(const std::string& path) override { return below_.create_directories(path); }
  Result<std::vector<DirectoryEntry>> list(const std::string& path) override { return below_.list(path); }
  Status rename(const std::string& from, const std::string& to) override { return below_.rename(from, to); }
  Status remove(const std::string& path) override { return below_.remove(path); }
  Status remove_all(const std::string& path) override { return below_.remove_all(path); }
  Status sync_directory(const std::string& path) override { return below_.sync_directory(path); }
  Status sync_file_system(const std::string& path) override { return below_.sync_file_system(path); }
  void give_up(const std::string& path, const Error& why) override { below_.give_up(path, why); }
  Result<SpaceInfo> space(const std::string& path) override { return below_.space(path); }
  Result<std::unique_ptr<FileLock>> lock(const std::string& path) override { return below_.lock(path); }

 protected:
  FileSystem& below() const { return below_; }

 private:
  FileSystem& below_;
};

}  // namespace tributary::storage
