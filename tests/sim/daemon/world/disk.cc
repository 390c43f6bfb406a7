#include "world/disk.h"

#include <sys/socket.h>

#include <numeric>

namespace tributary::sim::daemon {
namespace {

using storage::File, storage::OpenMode, storage::ReadMode, storage::Residency;

constexpr uint64_t kDiskBytes = uint64_t{100} << 30;

Status check(const Disk& disk, const std::string& path) {
  return disk.has_failed ? Status(fail(Errc::kIo, path + ": Input/output error")) : Status();
}

Status begin_change(Disk& disk, const std::string& path) {
  os::may_yield();
  if (disk.before_change) disk.before_change(path);
  disk.count_change();
  return check(disk, path);
}

class DiskFile final : public File {
 public:
  DiskFile(Disk& disk, std::unique_ptr<File> below, std::string path)
      : disk_(disk), below_(std::move(below)), path_(std::move(path)) {}

  Result<size_t> read_at(uint64_t position, MutableBytes buffer, ReadMode mode) const override {
    const bool waits = mode == ReadMode::kBlocking && residency(0, 0) == Residency::kNotCached;
    waits ? disk_.await_sync() : os::may_yield();
    TRIBUTARY_TRY(check(disk_, path_));
    return below_->read_at(position, buffer, mode);
  }
  Status write_at(uint64_t position, std::span<const ByteView> pieces) override {
    TRIBUTARY_TRY(begin_change(disk_, path_));
    return below_->write_at(position, pieces);
  }
  Status truncate(uint64_t size) override {
    TRIBUTARY_TRY(begin_change(disk_, path_));
    return disk_.allocated(path_) > 0 ? disk_.allocate(path_, size) : below_->truncate(size);
  }
  Status allocate(uint64_t size) override { return disk_.allocate(path_, size); }
  Status sync() override {
    disk_.await_sync();
    TRIBUTARY_TRY(begin_change(disk_, path_));
    return below_->sync();
  }
  void start_writeback(uint64_t, uint64_t) override {}
  Status finish_writeback() override { return check(disk_, path_); }
  Result<uint64_t> size() const override {
    return below_->size().map([this](uint64_t written) { return std::max(written, disk_.allocated(path_)); });
  }
  Residency residency(uint64_t position, uint64_t size) const override {
    return below_->residency(position, size);
  }
  void drop_cached(uint64_t position, uint64_t size) const override { below_->drop_cached(position, size); }
  Result<size_t> send_to(int socket, uint64_t position, size_t size) const override {
    std::vector<uint8_t> bytes(size);
    TRIBUTARY_ASSIGN(const size_t count, read_at(position, bytes, ReadMode::kBlocking));
    if (count == 0) return fail(Errc::kCorruption, path_ + " ends early");
    const ssize_t sent = ::send(socket, bytes.data(), count, MSG_DONTWAIT);
    if (sent < 0 && errno != EAGAIN) return fail(Errc::kIo, "sendfile " + path_);
    return static_cast<size_t>(std::max<ssize_t>(sent, 0));
  }

 private:
  Disk& disk_;
  const std::unique_ptr<File> below_;
  const std::string path_;
};

class MachineFiles final : public storage::FileSystem {
 public:
  explicit MachineFiles(Disks& disks) : disks_(disks) {}

  Result<std::unique_ptr<File>> open(const std::string& path, OpenMode mode) override {
    Disk& disk = disk_with(disks_, path);
    TRIBUTARY_TRY(mode == OpenMode::kRead ? check(disk, path) : begin_change(disk, path));
    TRIBUTARY_ASSIGN(auto file, disk.memory().open(path, mode));
    return std::make_unique<DiskFile>(disk, std::move(file), path);
  }
  bool exists(const std::string& path) override { return disk_with(disks_, path).files().exists(path); }
  Result<TimestampMs> modified_ms(const std::string& path) override {
    return look(&SimDisk::modified_ms, path);
  }
  Result<uint64_t> file_id(const std::string& path) override {
    return look(&SimDisk::file_id, path).map([&](uint64_t id) {
      return disk_with(disks_, path).first_file_id() + id;
    });
  }
  Result<uint64_t> size_of(const std::string& path) override { return look(&SimDisk::size_of, path); }
  Result<std::vector<storage::DirectoryEntry>> list(const std::string& path) override {
    return look(&SimDisk::list, path);
  }
  Result<std::unique_ptr<storage::FileLock>> lock(const std::string& path) override {
    return look(&SimDisk::lock, path);
  }
  Result<storage::SpaceInfo> space(const std::string& path) override {
    return disk_with(disks_, path).space();
  }

  Status link(const std::string& from, const std::string& to) override {
    return change(&SimDisk::link, from, to);
  }
  Status rename(const std::string& from, const std::string& to) override {
    return change(&SimDisk::rename, from, to);
  }
  Status create_directories(const std::string& path) override {
    return change(&SimDisk::create_directories, path);
  }
  Status remove_all(const std::string& path) override { return change(&SimDisk::remove_all, path); }
  Status remove(const std::string& path) override {
    TRIBUTARY_TRY(change(&SimDisk::remove, path));
    return disk_with(disks_, path).allocate(path, 0);
  }
  Status sync_directory(const std::string& path) override {
    disk_with(disks_, path).await_sync();
    return change(&SimDisk::sync_directory, path);
  }
  Status sync_file_system(const std::string& path) override {
    disk_with(disks_, path).await_sync();
    return change(&SimDisk::sync_file_system, path);
  }

 private:
  template <typename Value>
  Result<Value> look(Result<Value> (SimDisk::*call)(const std::string&), const std::string& path) {
    Disk& disk = disk_with(disks_, path);
    TRIBUTARY_TRY(check(disk, path));
    return (disk.files().*call)(path);
  }
  template <typename Call, typename... More>
  Status change(Call call, const std::string& path, const More&... more) {
    Disk& disk = disk_with(disks_, path);
    TRIBUTARY_TRY(begin_change(disk, path));
    return (disk.files().*call)(path, more...);
  }

  Disks& disks_;
};

}  // namespace

std::vector<std::string> Disk::find(const std::string& directory) {
  std::vector<std::string> paths;
  for (const auto& entry : memory().list(directory).value_or(std::vector<storage::DirectoryEntry>())) {
    const std::string path = directory + "/" + entry.name;
    for (std::string& one : entry.is_directory ? find(path) : std::vector{path})
      paths.push_back(std::move(one));
  }
  return paths;
}

void Disk::replace() {
  files_ = std::make_unique<SimDisk>();
  for (const char* mount : {"/disk0", "/disk1"}) static_cast<void>(memory().create_directories(mount));
  static_cast<void>(memory().sync_directory("/"));
  allocated_.clear();
  room_.reset();
  has_failed = false;
  first_file_id_ = os::chance().next() >> 8;
}

uint64_t Disk::all_allocated() const {
  return std::accumulate(allocated_.begin(), allocated_.end(), uint64_t{0},
                         [](uint64_t sum, const auto& one) { return sum + one.second; });
}

void Disk::set_full(bool is_full) {
  room_ = is_full ? std::optional(memory().used_space() + all_allocated()) : std::nullopt;
  memory().limit_space(room_ ? *room_ - all_allocated() : UINT64_MAX);
}

storage::SpaceInfo Disk::space() {
  if (!room_) return {kDiskBytes, kDiskBytes / 2};
  return {kDiskBytes, *room_ - std::min(*room_, memory().used_space() + all_allocated())};
}

uint64_t Disk::allocated(const std::string& path) const {
  const auto found = allocated_.find(path);
  return found == allocated_.end() ? 0 : found->second;
}

Status Disk::allocate(const std::string& path, uint64_t size) {
  if (size > allocated(path) + space().usable_bytes) return fail(Errc::kNoSpace, "no space: " + path);
  allocated_.erase(path);
  if (size > 0) allocated_[path] = size;
  if (room_) memory().limit_space(*room_ - all_allocated());
  return {};
}

void Disk::await_sync() const { os::sleep(std::max(least_sync_time, os::between(sync_time / 2, sync_time))); }

void Disk::count_change() {
  if (countdown > 0 && --countdown == 0) on_countdown();
}

Disks& disks_of(const os::Machine& machine) {
  static std::map<uint32_t, Disks> all;
  return all[machine.address];
}

Disk& disk_with(Disks& disks, std::string_view path) {
  return disks[path.starts_with("/disk0") ? 0 : path.starts_with("/disk1") ? 1 : 2];
}

}  // namespace tributary::sim::daemon

// The linker takes this one, and leaves that of the room `storage` out.
std::unique_ptr<tributary::storage::FileSystem> tributary::storage::make_posix_file_system() {
  return std::make_unique<sim::daemon::MachineFiles>(
      sim::daemon::disks_of(sim::os::current_process().machine));
}
