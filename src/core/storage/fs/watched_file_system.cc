#include "tributary/storage/watched_file_system.h"

namespace tributary::storage {

namespace {

template <typename T>
Result<T> watched(const IoErrorObserver& observer, const std::string& path, Result<T> result) {
  if (!result && is_disk_failure(result.error())) observer(path, result.error());
  return result;
}

class WatchedFile final : public File {
 public:
  WatchedFile(std::unique_ptr<File> below, std::string path, std::shared_ptr<const IoErrorObserver> observer)
      : below_(std::move(below)), path_(std::move(path)), observer_(std::move(observer)) {}

  Result<size_t> read_at(uint64_t position, MutableBytes buffer, ReadMode mode) const override {
    return told(below_->read_at(position, buffer, mode));
  }
  Status write_at(uint64_t position, std::span<const ByteView> pieces) override {
    return told(below_->write_at(position, pieces));
  }
  Status truncate(uint64_t size) override { return told(below_->truncate(size)); }
  Status sync() override { return told(below_->sync()); }
  void start_writeback(uint64_t position, uint64_t size) override { below_->start_writeback(position, size); }
  Status finish_writeback() override { return told(below_->finish_writeback()); }
  Result<uint64_t> size() const override { return told(below_->size()); }
  Residency residency(uint64_t position, uint64_t size) const override {
    return below_->residency(position, size);
  }
  void drop_cached(uint64_t position, uint64_t size) const override { below_->drop_cached(position, size); }
  // Not reported, because the socket may have failed and not the disk.
  Result<size_t> send_to(int socket, uint64_t position, size_t size) const override {
    return below_->send_to(socket, position, size);
  }

 private:
  template <typename T>
  Result<T> told(Result<T> result) const {
    return watched(*observer_, path_, std::move(result));
  }

  const std::unique_ptr<File> below_;
  const std::string path_;
  const std::shared_ptr<const IoErrorObserver> observer_;
};

class WatchedFileSystem final : public FileSystem {
 public:
  WatchedFileSystem(std::unique_ptr<FileSystem> below, IoErrorObserver observer)
      : below_(std::move(below)), observer_(std::make_shared<const IoErrorObserver>(std::move(observer))) {}

  Result<std::unique_ptr<File>> open(const std::string& path, OpenMode mode) override {
    auto file = told(path, below_->open(path, mode));
    if (!file) return file;
    return std::make_unique<WatchedFile>(std::move(*file), path, observer_);
  }
  bool exists(const std::string& path) override { return below_->exists(path); }
  Result<TimestampMs> modified_ms(const std::string& path) override {
    return told(path, below_->modified_ms(path));
  }
  Result<uint64_t> file_id(const std::string& path) override { return told(path, below_->file_id(path)); }
  Result<uint64_t> size_of(const std::string& path) override { return told(path, below_->size_of(path)); }
  Status link(const std::string& from, const std::string& to) override {
    return told(from, below_->link(from, to));
  }
  Status create_directories(const std::string& path) override {
    return told(path, below_->create_directories(path));
  }
  Result<std::vector<DirectoryEntry>> list(const std::string& path) override {
    return told(path, below_->list(path));
  }
  Status rename(const std::string& from, const std::string& to) override {
    return told(from, below_->rename(from, to));
  }
  Status remove(const std::string& path) override { return told(path, below_->remove(path)); }
  Status remove_all(const std::string& path) override { return below_->remove_all(path); }
  Status sync_directory(const std::string& path) override { return told(path, below_->sync_directory(path)); }
  Status sync_file_system(const std::string& path) override {
    return told(path, below_->sync_file_system(path));
  }
  void give_up(const std::string& path, const Error& why) override { (*observer_)(path, why); }
  // Not reported, because no data depends on it.
  Result<SpaceInfo> space(const std::string& path) override { return below_->space(path); }
  Result<std::unique_ptr<FileLock>> lock(const std::string& path) override {
    return told(path, below_->lock(path));
  }

 private:
  template <typename T>
  Result<T> told(const std::string& path, Result<T> result) const {
    return watched(*observer_, path, std::move(result));
  }

  const std::unique_ptr<FileSystem> below_;
  const std::shared_ptr<const IoErrorObserver> observer_;
};

}  // namespace

std::unique_ptr<FileSystem> watch(std::unique_ptr<FileSystem> below, IoErrorObserver observer) {
  return std::make_unique<WatchedFileSystem>(std::move(below), std::move(observer));
}

}  // namespace tributary::storage
