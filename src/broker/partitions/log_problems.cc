#include "partitions/log_problems.h"

#include <fmt/format.h>

#include "partitions/kept_logs.h"
#include "partitions/log_dir_failures.h"
#include "partitions/partition_manager.h"
#include "shard/ask_shard.h"
#include "shard/health_report.h"
#include "tributary/base/time_text.h"
#include "tributary/storage/truncated_records.h"

namespace tributary::broker {
namespace {

constexpr const char* kFutureTimestamp = "future_timestamp";
constexpr const char* kStrayLogs = "stray_logs";

// Clocks differ a little. What counts is a record that doubles the retention, or adds more than an hour.
std::optional<HealthProblem> future_timestamp_in(const storage::Log& log, TimestampMs now) {
  constexpr int64_t kMinuteMs = 60'000;
  constexpr TimestampMs kEndOf9999 = 253'402'300'799'999;  // later times have no such text
  const storage::LogConfig& config = log.config();
  if (!config.delete_policy || config.retention_ms < 0) return std::nullopt;
  const TimestampMs newest = log.max_timestamp_so_far();
  if (newest <= now + std::clamp(config.retention_ms, kMinuteMs, 60 * kMinuteMs)) return std::nullopt;
  const auto& [topic, index] = log.name();
  return HealthProblem{
      kFutureTimestamp, fmt::format("{}-{}", topic, index),
      fmt::format(
          "{0}-{1} has a record with a timestamp in the future ({2}), so retention by time deletes neither "
          "its segment nor later ones. Correct the producer's clock, and set retention.bytes, or delete the "
          "records up to that record: tributary topic trim-prefix {0} -p {1} -o OFFSET",
          topic, index, to_rfc3339(std::min(newest, kEndOf9999))),
      HealthProblem::Severity::kWarning};
}

std::vector<HealthProblem> future_timestamps_on(Shard& shard) {
  const TimestampMs now = shard.node().clock.wall_ms();
  std::vector<HealthProblem> found;
  shard.for_each_partition([&](replica::Partition& partition) {
    if (auto problem = future_timestamp_in(partition.log(), now)) found.push_back(std::move(*problem));
  });
  return found;
}

std::vector<storage::DirectoryEntry> entries_of(storage::FileSystem& fs, const std::string& folder) {
  return fs.list(folder).value_or(std::vector<storage::DirectoryEntry>());
}

// Returns 0 if it has no records.
uint64_t size_of_folder(storage::FileSystem& fs, const std::string& folder) {
  uint64_t bytes = 0;
  bool has_records = false;
  for (const auto& entry : entries_of(fs, folder)) {
    const uint64_t size = entry.is_directory ? 0 : fs.size_of(folder + "/" + entry.name).value_or(0);
    bytes += size;
    has_records |= size > 0 && entry.name.ends_with(".log");
  }
  return has_records ? bytes : 0;
}

}  // namespace

void find_future_timestamps(PartitionService& service) {
  ask_shards(service.node, future_timestamps_on, [&service](auto& by_shard) {
    std::vector<HealthProblem> all;
    for (auto& some : by_shard) std::ranges::move(some, std::back_inserter(all));
    replace_problems(service.node.problems, kFutureTimestamp, std::move(all));
  });
}

void StrayLogs::find() {
  if (is_busy_.exchange(true)) return;
  std::vector<std::string> log_dirs;
  const auto& directories = service_.manager->directories();
  for (size_t i = 0; i < directories.size(); ++i) {
    if (!service_.log_dir_failures->has_failed(i)) log_dirs.push_back(directories[i]->path());
  }
  net::post(node_.disk_pool, [self = shared_from_this(), log_dirs = std::move(log_dirs)] {
    self->measure(log_dirs);
    self->is_busy_ = false;
  });
}

// An operator may be deleting a folder just now. Errors are not those of the disk then, so this does not use
// the file system that the logs use.
void StrayLogs::measure(const std::vector<std::string>& log_dirs) {
  const auto fs = storage::make_posix_file_system();
  const std::map<std::string, uint64_t> known = std::exchange(sizes_, {});
  std::vector<HealthProblem> found;
  for (const std::string& log_dir : log_dirs) {
    uint64_t folders = 0, bytes = 0;
    for (const auto& entry : entries_of(*fs, log_dir)) {
      if (!entry.name.ends_with("-stray") || storage::parse_truncated_folder(entry.name)) continue;
      if (service_.manager->keeper() != nullptr && KeptLog::parse(entry.name)) continue;
      const std::string path = log_dir + "/" + entry.name;
      const auto size = known.find(path);
      const uint64_t taken = size == known.end() ? size_of_folder(*fs, path) : size->second;
      if (taken == 0) continue;
      bytes += sizes_[path] = taken;
      ++folders;
    }
    if (folders == 0) continue;
    found.push_back({kStrayLogs, log_dir,
                     fmt::format("{} folder(s) {}/*-stray use {:.1f} MiB. They hold logs that the cluster no "
                                 "longer assigns to this broker, such as replicas that were moved or deleted "
                                 "while it was down. They are not deleted automatically. If you do not need "
                                 "their records, you can delete them while the broker is running",
                                 folders, log_dir, static_cast<double>(bytes) / (1 << 20)),
                     HealthProblem::Severity::kWarning});
  }
  replace_problems(node_.problems, kStrayLogs, std::move(found));
}

}  // namespace tributary::broker
