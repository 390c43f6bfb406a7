// Wraps another file system and limits how many of its files are open at once. A file that has not been used
// for a while is closed, and opened again by the next call on it. Users of a File do not notice this: it
// remains the same file when that is renamed or removed, and the next sync reports writes that failed. Any
// thread; a call on an open file takes no lock.
#pragma once
#include <functional>
#include <memory>
#include <string>

#include "tributary/storage/forwarding_file_system.h"

namespace tributary::broker {

class OpenFiles;

class BoundedFileSystem final : public storage::ForwardingFileSystem {
 public:
  // `below` must outlive this object. More than `limit` files are open only while all of them are in use.
  BoundedFileSystem(storage::FileSystem& below, size_t limit);

  // `run` must run work on another thread. Files are then closed before the limit is reached, so that opening
  // one hardly ever waits for the disk. Call this before anything else uses the file system.
  void set_background(std::function<void(std::function<void()>)> run);

  size_t limit() const;
  size_t open_files() const;
  uint64_t evictions() const;  // files closed to make room for others

  Result<std::unique_ptr<storage::File>> open(const std::string& path, storage::OpenMode mode) override;
  Status rename(const std::string& from, const std::string& to) override;
  Status remove(const std::string& path) override;
  Status remove_all(const std::string& path) override;

 private:
  std::shared_ptr<OpenFiles> files_;  // Files may outlive this object
};

}  // namespace tributary::broker
