#include "partitions/kept_logs.h"

#include <fmt/format.h>

#include "tributary/storage/log_directory.h"

namespace tributary::broker {
namespace {

constexpr std::string_view kKeptInfix = ".unarchived-", kKeptSuffix = "-stray";

}  // namespace

std::string KeptLog::folder_beside(std::string_view path) const {
  return fmt::format("{}{:.200}-{}{}{}{}", path.substr(0, path.rfind('/') + 1), name.topic, name.partition,
                     kKeptInfix, topic_id.to_string(), kKeptSuffix);
}

std::optional<KeptLog> KeptLog::parse(std::string_view folder) {
  folder.remove_prefix(folder.rfind('/') + 1);
  const size_t infix = folder.rfind(kKeptInfix);
  if (infix == std::string_view::npos) return std::nullopt;
  const std::string_view rest = folder.substr(infix + kKeptInfix.size());
  if (!rest.ends_with(kKeptSuffix)) return std::nullopt;
  const auto name = storage::parse_partition_directory(folder.substr(0, infix));
  const auto id = Uuid::parse(rest.substr(0, rest.size() - kKeptSuffix.size()));
  return name && id ? std::optional(KeptLog{*name, *id}) : std::nullopt;
}

std::string as_stray_folder(const std::string& kept) {
  return std::string(kept).replace(kept.rfind(kKeptInfix), kKeptInfix.size(), ".");
}

std::string as_deleted_folder(const std::string& kept) {
  const std::string stray = as_stray_folder(kept);
  return stray.substr(0, stray.size() - kKeptSuffix.size()) + "-delete";
}

}  // namespace tributary::broker
