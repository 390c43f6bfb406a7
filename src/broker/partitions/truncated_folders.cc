#include "partitions/truncated_folders.h"

#include "partitions/log_dir_failures.h"
#include "partitions/partition_manager.h"
#include "shard/health_report.h"
#include "tributary/control/topic_names.h"
#include "tributary/storage/truncated_records.h"

namespace tributary::broker {

namespace {

constexpr std::string_view kTruncatedRecords = "truncated_records";

HealthProblem truncated_records_problem(const std::string& path, const storage::TopicPartition& name) {
  const std::string advice =
      control::is_internal_topic(name.topic)
          ? "delete the folder, because its records contain outdated internal state"
          : fmt::format(
                "send them again with `tributary topic resend {}` on this machine, or delete the folder",
                path);
  return {std::string(kTruncatedRecords), path,
          fmt::format("{} has records of {}-{} that the leader does not have; {}", path, name.topic,
                      name.partition, advice),
          HealthProblem::Severity::kWarning};
}

}  // namespace

void TruncatedFolders::check() {
  std::vector<std::string> paths;
  const auto& directories = service_.manager->directories();
  for (size_t i = 0; i < directories.size(); ++i) {
    if (!service_.log_dir_failures->has_failed(i)) paths.push_back(directories[i]->path());
  }
  const int64_t retention_ms = node_.values->get_long("log.truncated.retention.ms");
  net::post(node_.disk_pool,
            [this, paths = std::move(paths), retention_ms] { check_now(paths, retention_ms); });
}

void TruncatedFolders::check_now(const std::vector<std::string>& directories, int64_t retention_ms) {
  const Lock lock(mutex_);
  storage::FileSystem& fs = service_.manager->file_system();
  std::vector<HealthProblem> found;
  for (const std::string& directory : directories) {
    for (const auto& entry : fs.list(directory).value_or(std::vector<storage::DirectoryEntry>())) {
      const auto folder = storage::parse_truncated_folder(entry.name);
      if (!folder) continue;
      const std::string path = fmt::format("{}/{}", directory, entry.name);
      const bool has_expired =
          retention_ms >= 0 && node_.clock.wall_ms() - folder->created_ms >= retention_ms;
      if (has_expired && fs.remove_all(path)) {
        spdlog::warn("deleted {}: it is older than log.truncated.retention.ms", path);
        continue;
      }
      found.push_back(truncated_records_problem(path, folder->partition));
    }
  }
  replace_problems(node_.problems, kTruncatedRecords, std::move(found));
}

}  // namespace tributary::broker
