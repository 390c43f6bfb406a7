// The disks of machines. A daemon gets them in place of the system's files: /disk0 and /disk1 are two of
// them, and a third has all other paths.
#pragma once
#include <deque>

#include "os/scheduler.h"
#include "sim/sim_disk.h"

namespace tributary::sim::daemon {

class Disk {
 public:
  Disk() { replace(); }

  SimDisk& files() { return *files_; }
  storage::MemoryFileSystem& memory() { return files_->memory(); }
  std::vector<std::string> find(const std::string& directory);  // all files below it

  void replace();  // by an empty one
  // Another program takes all free space, or gives it back.
  void set_full(bool is_full);
  storage::SpaceInfo space();
  // Space that a file has taken without writing.
  uint64_t allocated(const std::string& path) const;
  Status allocate(const std::string& path, uint64_t size);
  uint64_t first_file_id() const { return first_file_id_; }

  // These two are called before an operation.
  void await_sync() const;
  void count_change();

  static constexpr os::Nanos kUsualSyncTime = 2 * os::kMillisecond;
  os::Nanos sync_time = kUsualSyncTime;
  os::Nanos least_sync_time = 0;
  bool has_failed = false;
  std::function<void(const std::string& path)> before_change;  // may wait
  // `on_countdown` is called in place of the change that many changes from now.
  uint64_t countdown = 0;
  std::function<void()> on_countdown;

 private:
  uint64_t all_allocated() const;

  std::unique_ptr<SimDisk> files_;
  std::map<std::string, uint64_t> allocated_;
  std::optional<uint64_t> room_;  // for this daemon, on a full disk
  uint64_t first_file_id_ = 0;
};

using Disks = std::array<Disk, 3>;
Disks& disks_of(const os::Machine& machine);
Disk& disk_with(Disks& disks, std::string_view path);

}  // namespace tributary::sim::daemon
