#include <fmt/format.h>

#include "fs/segment_name.h"
#include "tributary/base/parse_number.h"
#include "tributary/storage/log_directory.h"
#include "tributary/storage/truncated_records.h"

namespace tributary::storage {

namespace {
constexpr std::string_view kStraySuffix = "-stray";
constexpr std::string_view kTruncatedPrefix = "truncated-";
}  // namespace

std::optional<TopicPartition> parse_partition_directory(std::string_view name) {
  const size_t dash = name.rfind('-');
  if (dash == std::string_view::npos || dash == 0) return std::nullopt;
  const std::string_view digits = name.substr(dash + 1);
  const auto partition = parse_number<int32_t>(digits);
  if (!partition || *partition < 0 || (digits.size() > 1 && digits.front() == '0')) return std::nullopt;
  return TopicPartition{std::string(name.substr(0, dash)), *partition};
}

std::string renamed_directory(const TopicPartition& name, std::string_view unique, std::string_view what) {
  static constexpr size_t kLongestName = 255;
  const std::string suffix = fmt::format("-{}.{}{}", name.partition, unique, what);
  return name.topic.substr(0, kLongestName - suffix.size()) + suffix;
}

Result<std::string> set_aside(FileSystem& fs, const std::string& directory, const TopicPartition& name,
                              const Uuid& unique) {
  const std::string parent = parent_path(directory);
  std::string path = join_path(parent, renamed_directory(name, unique.to_string(), kStraySuffix));
  TRIBUTARY_TRY(fs.rename(directory, path));
  TRIBUTARY_TRY(fs.sync_directory(parent));
  return path;
}

std::string truncated_folder_of(const Log& log, TimestampMs now) {
  return join_path(parent_path(log.directory()),
                   renamed_directory(log.name(), fmt::format("{}{}", kTruncatedPrefix, now), kStraySuffix));
}

std::optional<TruncatedFolder> parse_truncated_folder(std::string_view name) {
  const size_t dot = name.rfind('.');
  if (dot == std::string_view::npos) return std::nullopt;
  std::string_view time = name.substr(dot + 1);
  if (!time.starts_with(kTruncatedPrefix)) return std::nullopt;
  time.remove_prefix(kTruncatedPrefix.size());
  if (!time.ends_with(kStraySuffix)) return std::nullopt;
  time.remove_suffix(kStraySuffix.size());
  const auto partition = parse_partition_directory(name.substr(0, dot));
  const auto created_ms = parse_number<TimestampMs>(time);
  if (!partition || !created_ms || *created_ms < 0) return std::nullopt;
  return TruncatedFolder{*partition, *created_ms};
}

std::string LogDirectory::partition_path(const TopicPartition& name) const {
  return join_path(path_, fmt::format("{}-{}", name.topic, name.partition));
}

}  // namespace tributary::storage
