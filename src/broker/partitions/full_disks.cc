#include "partitions/full_disks.h"

#include "cluster/node_directories.h"
#include "partitions/kept_logs.h"
#include "partitions/log_dir_failures.h"
#include "partitions/partition_manager.h"
#include "partitions/reserving_file_system.h"

namespace tributary::broker {
namespace {

constexpr std::chrono::seconds kDiskLookEvery{1};
constexpr std::string_view kDiskFull = "disk_full";

}  // namespace

FullDisks::FullDisks(PartitionService& service, DiskReserves& reserves, const NodeDirectories& directories)
    : service_(service), timer_(service.node.control) {
  for (size_t i = 0; i < directories.logs.size(); ++i)
    disks_.push_back({&reserves.of(directories.logs[i]->path()), directories.ids[i]});
  if (directories.metadata) disks_.push_back({&reserves.of(directories.metadata_path), std::nullopt});
  release_slack();
}

void FullDisks::start() {
  release_slack();  // the logs may have used it
  refill();
}

// The cache of the consumer groups is usually on one of these disks, and needs space to open.
void FullDisks::release_slack() {
  for (const Disk& disk : disks_) disk.reserve->release_slack();
}

void FullDisks::begin_shutdown() {
  for (const Disk& disk : disks_) disk.reserve->begin_shutdown();
}

bool FullDisks::is_full(size_t directory) const { return disks_[directory].reserve->is_full(); }

bool FullDisks::has_room(const storage::Log& log) const {
  return std::ranges::none_of(disks_, [&](const Disk& disk) {
    return disk.reserve->is_full() && disk.reserve->contains(log.directory());
  });
}

bool FullDisks::is_filling(std::string_view path) const {
  return std::ranges::any_of(
      disks_, [&](const Disk& disk) { return disk.reserve->is_filling() && disk.reserve->contains(path); });
}

// What is kept for the archive must give way before writes are rejected.
bool FullDisks::is_short_of_space() const {
  const bool has_archive = service_.manager->keeper() != nullptr;
  return std::ranges::any_of(disks_, [&](const Disk& disk) {
    return disk.id && (has_archive ? disk.reserve->is_filling() : disk.reserve->is_full());
  });
}

void FullDisks::remove_after(int64_t delay_ms, std::function<void()> removal) {
  const auto timer = removals_.emplace(removals_.end(), node_.control);
  const std::chrono::milliseconds delay(is_short_of_space() ? 0 : delay_ms);
  timer->after(delay, [this, timer, removal = std::move(removal)] {
    removals_.erase(timer);
    removal();
  });
}

void FullDisks::refill() {
  net::post(node_.disk_pool, [this] {
    for (size_t i = 0; i < disks_.size(); ++i) {
      if (disks_[i].id && service_.log_dir_failures->has_failed(i)) continue;
      if (service_.log_dir_failures->confirm_present(disks_[i].reserve->directory()))
        disks_[i].reserve->refill();
    }
    net::post(node_.control, [this] { look(); });
  });
}

// The controller hears of a disk at the second look. By then the followers have the last records, and
// retention may have made room.
void FullDisks::look() {
  std::vector<Uuid> full;
  for (Disk& disk : disks_) {
    const bool is_full = disk.reserve->is_full();
    if (is_full && disk.was_full && disk.id) full.push_back(*disk.id);
    if (std::exchange(disk.was_full, is_full) != is_full) report(disk, is_full);
  }
  if (std::exchange(told_, full) != full) service_.cluster.member->set_full_directories(full);
  if (is_short_of_space()) {
    for (auto& timer : removals_) timer.hurry();
    service_.manager->apply_retention();
    if (LogKeeper* keeper = service_.manager->keeper()) keeper->make_room();
  }
  timer_.after(kDiskLookEvery, [this] { refill(); });
}

void FullDisks::report(const Disk& disk, bool is_full) {
  const std::string& directory = disk.reserve->directory();
  if (!is_full) {
    spdlog::info("the disk of {} has space again", directory);
    return node_.problems.clear(kDiskFull, directory);
  }
  const std::string_view next_step =
      disk.id ? "writes are rejected; delete other files, enlarge the disk, or free space with `tributary "
                "topic trim-prefix`, `tributary topic delete` or a lower retention.ms"
              : "the metadata log is using the reserved space; delete other files or enlarge the disk";
  node_.problems.raise(
      {std::string(kDiskFull), directory, fmt::format("the disk of {} is full: {}", directory, next_step)});
}

}  // namespace tributary::broker
