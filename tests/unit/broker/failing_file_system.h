// The machine's file system, of which a part can be made to fail as a broken disk does, or a full one: every
// call on what lies below a path is answered with kIo, or kNoSpace. Or its reads are slow: nothing is in the
// page cache, and who waits for the disk waits until it is let go. Or its syncs are.
#pragma once
#include <condition_variable>
#include <memory>
#include <mutex>
#include <string>

#include "tributary/broker/broker.h"
#include "tributary/storage/file_system.h"

namespace tributary::broker::test {

class BrokenDisk {
 public:
  void breaks(std::string path, Errc how = Errc::kIo) {
    const std::lock_guard lock(mutex_);
    path_ = std::move(path);
    how_ = how;
  }
  Status check(const std::string& path) const {
    const std::lock_guard lock(mutex_);
    if (path_.empty() || !path.starts_with(path_)) return {};
    return fail(how_, "broken disk under " + path);
  }

  void holds_reads(std::string path) {
    const std::lock_guard lock(mutex_);
    slow_path_ = std::move(path);
  }
  void holds_syncs(std::string path) {
    const std::lock_guard lock(mutex_);
    slow_syncs_ = std::move(path);
  }
  void await_reader() { await_one_of(readers_); }
  void await_sync() { await_one_of(syncs_); }
  void let_go() {
    holds_reads("");
    holds_syncs("");
    changed_.notify_all();
  }
  Status read(const std::string& path, storage::ReadMode mode) const {
    TRIBUTARY_TRY(check(path));
    std::unique_lock lock(mutex_);
    if (slow_path_.empty() || !path.starts_with(slow_path_)) return {};
    if (mode == storage::ReadMode::kCached) return fail(Errc::kWouldBlock, "not cached: " + path);
    ++readers_;
    changed_.notify_all();
    changed_.wait(lock, [this] { return slow_path_.empty(); });
    return {};
  }
  Status sync(const std::string& path) const {
    TRIBUTARY_TRY(check(path));
    std::unique_lock lock(mutex_);
    if (slow_syncs_.empty() || !path.starts_with(slow_syncs_)) return {};
    ++syncs_;
    changed_.notify_all();
    changed_.wait(lock, [this] { return slow_syncs_.empty(); });
    return {};
  }

 private:
  void await_one_of(const int& waiting) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return waiting > 0; });
  }

  mutable std::mutex mutex_;
  mutable std::condition_variable changed_;
  mutable int readers_ = 0;
  mutable int syncs_ = 0;
  std::string slow_path_;
  std::string slow_syncs_;
  std::string path_;
  Errc how_ = Errc::kIo;
};

class FailingFileSystem final : public storage::FileSystem {
 public:
  FailingFileSystem(std::unique_ptr<FileSystem> below, const BrokenDisk& disk)
      : below_(std::move(below)), disk_(disk) {}

  Result<std::unique_ptr<storage::File>> open(const std::string& path, storage::OpenMode mode) override {
    TRIBUTARY_TRY(disk_.check(path));
    TRIBUTARY_ASSIGN(auto file, below_->open(path, mode));
    return std::make_unique<FailingFile>(std::move(file), path, disk_);
  }
  bool exists(const std::string& path) override { return below_->exists(path); }
  Result<TimestampMs> modified_ms(const std::string& path) override { return below_->modified_ms(path); }
  Result<uint64_t> file_id(const std::string& path) override { return below_->file_id(path); }
  Result<uint64_t> size_of(const std::string& path) override { return below_->size_of(path); }
  Status link(const std::string& from, const std::string& to) override { return below_->link(from, to); }
  Status create_directories(const std::string& path) override {
    TRIBUTARY_TRY(disk_.check(path));
    return below_->create_directories(path);
  }
  Result<std::vector<storage::DirectoryEntry>> list(const std::string& path) override {
    TRIBUTARY_TRY(disk_.check(path));
    return below_->list(path);
  }
  Status rename(const std::string& from, const std::string& to) override {
    TRIBUTARY_TRY(disk_.check(from));
    return below_->rename(from, to);
  }
  Status remove(const std::string& path) override {
    TRIBUTARY_TRY(disk_.check(path));
    return below_->remove(path);
  }
  Status remove_all(const std::string& path) override {
    TRIBUTARY_TRY(disk_.check(path));
    return below_->remove_all(path);
  }
  Status sync_directory(const std::string& path) override {
    TRIBUTARY_TRY(disk_.check(path));
    return below_->sync_directory(path);
  }
  Status sync_file_system(const std::string& path) override {
    TRIBUTARY_TRY(disk_.check(path));
    return below_->sync_file_system(path);
  }
  Result<storage::SpaceInfo> space(const std::string& path) override { return below_->space(path); }
  Result<std::unique_ptr<storage::FileLock>> lock(const std::string& path) override {
    TRIBUTARY_TRY(disk_.check(path));
    return below_->lock(path);
  }

 private:
  class FailingFile final : public storage::File {
   public:
    FailingFile(std::unique_ptr<File> below, std::string path, const BrokenDisk& disk)
        : below_(std::move(below)), path_(std::move(path)), disk_(disk) {}
    Result<size_t> read_at(uint64_t position, MutableBytes buffer, storage::ReadMode mode) const override {
      TRIBUTARY_TRY(disk_.read(path_, mode));
      return below_->read_at(position, buffer, mode);
    }
    Status write_at(uint64_t position, std::span<const ByteView> pieces) override {
      TRIBUTARY_TRY(disk_.check(path_));
      return below_->write_at(position, pieces);
    }
    Status truncate(uint64_t size) override {
      TRIBUTARY_TRY(disk_.check(path_));
      return below_->truncate(size);
    }
    Status sync() override {
      TRIBUTARY_TRY(disk_.sync(path_));
      return below_->sync();
    }
    void start_writeback(uint64_t position, uint64_t size) override {
      below_->start_writeback(position, size);
    }
    Result<uint64_t> size() const override { return below_->size(); }

   private:
    std::unique_ptr<File> below_;
    std::string path_;
    const BrokenDisk& disk_;
  };

  std::unique_ptr<FileSystem> below_;
  const BrokenDisk& disk_;
};

// What has a broker run on it.
inline auto on(const BrokenDisk& disk) {
  return [&disk](BrokerOptions& options) {
    options.make_file_system = [&disk] {
      return std::make_unique<FailingFileSystem>(storage::make_posix_file_system(), disk);
    };
  };
}

}  // namespace tributary::broker::test
