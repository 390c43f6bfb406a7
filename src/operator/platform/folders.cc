#include "tributary/platform/folders.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <set>
#include <sstream>

#include "folder_io.h"
#include "shorter_retention.h"
#include "tributary/base/text.h"
#include "tributary/crypto/hash.h"

namespace tributary::platform {
namespace {

namespace fs = std::filesystem;
using Action = FileChange::Action;

constexpr std::string_view kChecksumsFile = "config/platform.sha256";
constexpr std::string_view kAuthoritiesFile = "config/platform.authorities";

std::string checksum_of(std::string_view text) { return crypto::sha256_hex(text); }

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

// Returns each line behind the keys that it stands under. Leaves out comments, and files within the file.
std::vector<std::string> lines_with_keys(const std::string& text) {
  std::vector<std::string> lines;
  std::map<size_t, std::string> keys;  // by their indent
  for (const std::string& line : split(text, '\n')) {
    const size_t indent = line.find_first_not_of(' ');
    if (indent == std::string::npos || line[indent] == '#') continue;
    keys.erase(keys.lower_bound(indent), keys.end());
    keys[indent] = line.substr(indent);
    if (line.ends_with(':') || keys.begin()->second == "files:") continue;
    std::string& whole = lines.emplace_back();
    for (const auto& [depth, key] : keys) whole += (whole.empty() ? "" : " ") + key;
  }
  return lines;
}

std::vector<std::string> lines_only_in(const std::string& text, const std::string& other) {
  std::vector<std::string> lines = lines_with_keys(text), others = lines_with_keys(other);
  std::ranges::sort(others);
  std::erase_if(lines, [&](const std::string& line) { return std::ranges::binary_search(others, line); });
  return lines;
}

FileChange change_of(const File& file, const std::string& found, Action action) {
  if (action == Action::kUnchanged || action == Action::kCreated || !file.path.ends_with(".yaml"))
    return {file.path, action};
  return {file.path, action, lines_only_in(found, file.text), lines_only_in(file.text, found),
          find_shorter_retention(found, file.text)};
}

// One cluster goes and another comes. Under a new name it would get other secrets, volumes and mirrors.
bool may_be_renamed(const std::string& obsolete, const std::vector<File>& files,
                    const std::vector<FileChange>& changes, bool force) {
  const std::string id = cluster_id_in(obsolete);
  for (size_t i = 0; i < files.size() && !id.empty(); ++i) {
    const std::string new_id = changes[i].action == Action::kCreated ? cluster_id_in(files[i].text) : "";
    if (new_id == id || (!new_id.empty() && !force)) return true;
  }
  return false;
}

// Returns the checksums of the certificates in all trust stores.
Result<std::set<std::string>> authorities_in(const fs::path& secrets, const Description& description) {
  static const RE2 certificate("-----BEGIN[^-]*-----([^-]*)");
  std::set<std::string> checksums;
  for (const Cluster& cluster : description.clusters) {
    TRIBUTARY_ASSIGN(const std::string text, content_of(secrets / cluster.secret(kTruststoreVariable).path));
    re2::StringPiece rest(text);
    for (std::string body; RE2::FindAndConsume(&rest, certificate, &body);) {
      std::erase_if(body, [](char c) { return c == '\n' || c == '\r'; });
      checksums.insert(checksum_of(body));
    }
  }
  return checksums;
}

}  // namespace

std::string_view name_of(FileChange::Action action) {
  constexpr std::array kNames = {"unchanged", "created",       "updated",  "edited",
                                 "conflict",  "other-cluster", "obsolete", "left-behind"};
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
    changes.push_back(change_of(file, found, action_for(file, found, earlier[file.path], options.force)));
    checksums += fmt::format("{}  {}\n", checksum_of(file.text), file.path);
    earlier.erase(file.path);
  }
  for (const auto& [path, checksum] : earlier) {
    if (std::error_code unknown; !fs::exists(folder / path, unknown)) continue;
    const bool is_left =
        may_be_renamed(content_of(folder / path).value_or(""), files, changes, options.force);
    changes.push_back({path, is_left ? Action::kLeftBehind : Action::kObsolete});
    checksums += fmt::format("{}  {}\n", checksum, path);
  }
  const auto has = [&](Action action) {
    return std::ranges::count(changes, action, &FileChange::action) != 0;
  };
  if (options.dry_run || has(Action::kConflict) || has(Action::kOtherCluster) || has(Action::kLeftBehind))
    return changes;
  for (size_t i = 0; i < files.size(); ++i) {
    if (changes[i].action == Action::kCreated || changes[i].action == Action::kUpdated)
      TRIBUTARY_TRY(put_file(folder / files[i].path, files[i].text, kPublicMode));
  }
  TRIBUTARY_TRY(put_file(folder / kChecksumsFile, checksums, kPublicMode));
  return changes;
}

Status note_authorities(const fs::path& folder, const fs::path& secrets, const Description& description,
                        const WriteOptions& options) {
  if (description.secrets_folder.empty()) return {};
  TRIBUTARY_ASSIGN(const auto trusted, authorities_in(secrets, description));
  TRIBUTARY_ASSIGN(const std::string noted, content_of(folder / kAuthoritiesFile));
  const auto is_noted = [&](const std::string& checksum) {
    return noted.find(checksum) != std::string::npos;
  };
  if (!noted.empty() && !options.force && std::ranges::none_of(trusted, is_noted))
    return fail(
        Errc::kExists,
        fmt::format(
            "{} was rendered with different secrets than those in {}, and running brokers would reject "
            "these; use the platform's existing secrets directory, or give --force for a new platform",
            folder.string(), secrets.string()));
  if (options.dry_run || trusted.empty()) return {};
  return put_file(folder / kAuthoritiesFile, fmt::format("{}\n", fmt::join(trusted, "\n")), kPublicMode);
}

}  // namespace tributary::platform
