#include "tributary/platform/folders.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <sstream>

#include "folder_io.h"
#include "tributary/cloud/digest.h"

namespace tributary::platform {
namespace {

namespace fs = std::filesystem;
using Action = FileChange::Action;

constexpr std::string_view kChecksumsFile = "config/platform.sha256";

std::string checksum_of(std::string_view text) { return cloud::sha256_hex(as_bytes(text)); }

// The file has the format of sha256sum.
Result<std::map<std::string, std::string>> read_checksums(const fs::path& folder) {
  TRIBUTARY_ASSIGN(const std::string text, content_of(folder / kChecksumsFile));
  std::map<std::string, std::string> checksums;
  std::istringstream lines(text);
  for (std::string checksum, path; lines >> checksum >> path;) checksums[path] = checksum;
  return checksums;
}

std::string cluster_id_in(const std::string& text) {
  static const RE2 line(R"((?m)^cluster\.id: '?([\w-]+))");
  std::string id;
  RE2::PartialMatch(text, line, &id);
  return id;
}

Action action_for(const File& file, const std::string& found, const std::string& last_checksum, bool force) {
  if (found == file.text) return Action::kUnchanged;
  if (found.empty()) return Action::kCreated;
  if (force) return Action::kUpdated;
  if (const std::string id = cluster_id_in(found); !id.empty() && id != cluster_id_in(file.text))
    return Action::kOtherCluster;
  if (checksum_of(found) == last_checksum) return Action::kUpdated;
  return checksum_of(file.text) == last_checksum ? Action::kEdited : Action::kConflict;
}

}  // namespace

std::string_view name_of(FileChange::Action action) {
  constexpr std::array kNames = {"unchanged", "created",       "updated", "edited",
                                 "conflict",  "other-cluster", "obsolete"};
  return kNames.at(static_cast<size_t>(action));
}

Result<std::vector<FileChange>> write_files(const fs::path& folder, const std::vector<File>& files,
                                            const WriteOptions& options) {
  TRIBUTARY_ASSIGN(const Descriptor lock, options.dry_run ? Descriptor() : lock_directory(folder));
  TRIBUTARY_ASSIGN(auto earlier, read_checksums(folder));
  std::vector<FileChange> changes;
  std::string checksums;
  for (const File& file : files) {
    TRIBUTARY_ASSIGN(const std::string found, content_of(folder / file.path));
    changes.push_back({file.path, action_for(file, found, earlier[file.path], options.force)});
    checksums += fmt::format("{}  {}\n", checksum_of(file.text), file.path);
    earlier.erase(file.path);
  }
  for (const auto& [path, checksum] : earlier) {
    if (std::error_code unknown; !fs::exists(folder / path, unknown)) continue;
    changes.push_back({path, Action::kObsolete});
    checksums += fmt::format("{}  {}\n", checksum, path);
  }
  const auto has = [&](Action action) {
    return std::ranges::count(changes, action, &FileChange::action) != 0;
  };
  if (options.dry_run || has(Action::kConflict) || has(Action::kOtherCluster)) return changes;
  for (size_t i = 0; i < files.size(); ++i) {
    if (changes[i].action == Action::kCreated || changes[i].action == Action::kUpdated)
      TRIBUTARY_TRY(put_file(folder / files[i].path, files[i].text, kPublicMode));
  }
  TRIBUTARY_TRY(put_file(folder / kChecksumsFile, checksums, kPublicMode));
  return changes;
}

}  // namespace tributary::platform
