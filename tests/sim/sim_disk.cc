#include "sim/sim_disk.h"

#include "tributary/base/assert.h"

namespace tributary::sim {

using storage::File;
using storage::OpenMode;
using storage::ReadMode;

class SimDisk::SimFile final : public File {
 public:
  SimFile(SimDisk& disk, std::unique_ptr<File> below, std::string path)
      : disk_(disk), below_(std::move(below)), path_(std::move(path)) {}

  Result<size_t> read_at(uint64_t position, MutableBytes buffer, ReadMode mode) const override {
    return disk_.noted(below_->read_at(position, buffer, mode));
  }
  Status write_at(uint64_t position, std::span<const ByteView> pieces) override {
    return disk_.noted(below_->write_at(position, pieces));
  }
  Status truncate(uint64_t size) override { return disk_.noted(below_->truncate(size)); }
  Status sync() override { return disk_.sync(*below_, path_); }
  void start_writeback(uint64_t position, uint64_t size) override { below_->start_writeback(position, size); }
  Result<uint64_t> size() const override { return disk_.noted(below_->size()); }

 private:
  SimDisk& disk_;
  const std::unique_ptr<File> below_;
  const std::string path_;
};

Result<std::unique_ptr<File>> SimDisk::open(const std::string& path, OpenMode mode) {
  auto file = noted(below_.open(path, mode));
  if (!file) return file;
  return std::make_unique<SimFile>(*this, std::move(*file), path);
}

Status SimDisk::sync(File& file, const std::string& path) {
  if (forgotten_.contains(path)) return {};
  Status done = file.sync();
  if (!done) {
    done.error().code = Errc::kIo;  // whatever the reason
    broken_ = true;
    forgotten_.insert(path);
    ++failed_syncs_;
  }
  return done;
}

Status SimDisk::create_directories(const std::string& path) { return noted(below_.create_directories(path)); }
Result<std::vector<storage::DirectoryEntry>> SimDisk::list(const std::string& path) {
  return noted(below_.list(path));
}
// A directory takes along what was done in it, and what is made under its name afterwards is another one: for
// the file system below both are one name, so that it is told of the change even where that fails.
Status SimDisk::rename(const std::string& from, const std::string& to) {
  const bool directory = below_.list(from).has_value();
  if (directory) TRIBUTARY_TRY(noted(below_.sync_directory(from)));
  TRIBUTARY_TRY(noted(below_.rename(from, to)));
  if (!directory) return {};
  const std::string parent = from.substr(0, from.rfind('/'));
  Status synced = noted(below_.sync_directory(parent));
  for (Status again = synced; !again && !below_.is_down();) again = below_.sync_directory(parent);
  return synced;
}
Status SimDisk::remove(const std::string& path) { return noted(below_.remove(path)); }
Status SimDisk::remove_all(const std::string& path) { return noted(below_.remove_all(path)); }
Status SimDisk::sync_directory(const std::string& path) { return noted(below_.sync_directory(path)); }
Status SimDisk::sync_file_system(const std::string& path) { return noted(below_.sync_file_system(path)); }
Result<std::unique_ptr<storage::FileLock>> SimDisk::lock(const std::string& path) {
  return noted(below_.lock(path));
}

SimDisk::Backup SimDisk::back_up(const std::string& directory) {
  Backup backup;
  for (const auto& entry : below_.list(directory).value_or(std::vector<storage::DirectoryEntry>())) {
    const std::string path = directory + "/" + entry.name;
    if (entry.is_directory) {
      backup.merge(back_up(path));
    } else {
      backup[path] = storage::read_file(below_, path).value();
    }
  }
  return backup;
}

void SimDisk::restore(const std::string& directory, const Backup& backup) {
  below_.limit_space(UINT64_MAX);
  below_.fail_operations(0, 0, Errc::kIo);
  below_.crash_at(UINT64_MAX);
  bool done = below_.remove_all(directory) && below_.create_directories(directory);
  for (const auto& [path, content] : backup) {
    done = done && below_.create_directories(path.substr(0, path.rfind('/'))) &&
           storage::write_file_atomically(below_, path, content);
  }
  TRIBUTARY_ASSERT(done && below_.sync_file_system("/"), "a healed disk takes no backup");
}

void SimDisk::repair() {
  broken_ = false;
  forgotten_.clear();
}

}  // namespace tributary::sim
