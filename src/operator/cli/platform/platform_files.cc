#include <fmt/format.h>

#include "platform/platform_verbs.h"
#include "tributary/base/text.h"
#include "tributary/ops/text_file.h"
#include "tributary/platform/folders.h"

namespace tributary::cli {
namespace {

using platform::FileChange;
using FileAction = FileChange::Action;
using FileChanges = std::vector<FileChange>;

// The exit code of kIo would say that no broker was reached.
Error of_local_files(Error error) { return {Errc::kDenied, std::move(error.message)}; }

void show_file_changes(Output& out, const FileChanges& changes) {
  Table table({"FILE", "STATE"});
  Json json = Json::array();
  for (const auto& [path, action, removed, added, deletions] : changes) {
    if (action != FileAction::kUnchanged) table.add({path, std::string(name_of(action))});
    json.push_back({{"file", path}, {"state", name_of(action)}, {"removed", removed}, {"added", added}});
  }
  out.show(table, json);
  if (table.empty() && !out.json()) out.print("all files are up to date\n");
}

void show_changed_lines(Output& out, const FileChanges& changes) {
  for (const auto& [path, action, removed, added, deletions] : changes) {
    if (out.json() || action == FileAction::kEdited || (removed.empty() && added.empty())) continue;
    out.print(path + "\n");
    for (const std::string& line : removed) out.print(fmt::format("  - {}\n", printable(line)));
    for (const std::string& line : added) out.print(fmt::format("  + {}\n", printable(line)));
    out.print("\n");
  }
}

void warn_of_deletions(Report& report, const FileChanges& changes) {
  for (const FileChange& change : changes) {
    if (change.action != FileAction::kUpdated) continue;
    for (const std::string& text : change.deletions)
      report.note(printable(fmt::format("warning: {}: {}", change.path, text)));
  }
}

void report_files(Report& report, const FileChanges& changes, FileAction action, std::string_view text) {
  for (const FileChange& change : changes) {
    if (change.action == action) report.failure(change.path, text);
  }
}

void report_refusals(Report& report, const FileChanges& changes) {
  report_files(report, changes, FileAction::kConflict,
               "the file was edited by hand, and rendering would overwrite the edit; move the edit into the "
               "platform file, or use --force and then redo the edit");
  report_files(report, changes, FileAction::kOtherCluster,
               "the file has a different cluster.id, and brokers reject data from another cluster; put that "
               "ID into the platform file, or use --force if this is a new cluster");
  for (const FileChange& change : changes) {
    if (change.action != FileAction::kLeftBehind) continue;
    report.failure(change.path,
                   fmt::format("the platform file has a new cluster instead of this one. If you renamed the "
                               "cluster, add \"formerly: {}\" to it, so that it keeps its ID, secrets and "
                               "mirrors. If you removed the cluster, delete this file",
                               std::filesystem::path(change.path).stem().string()));
  }
}

void report_differences(Report& report, const FileChanges& changes) {
  report_files(report, changes, FileAction::kCreated, "the file is missing");
  report_files(report, changes, FileAction::kUpdated, "the file does not match the platform file");
  report_files(report, changes, FileAction::kEdited, "the file was edited by hand");
  report_files(report, changes, FileAction::kObsolete, "the platform file no longer generates this file");
}

Status report_secrets(Session& session, const PlatformOptions& options,
                      const platform::Description& description) {
  for (const auto& [path, fault] : platform::check_secrets(options.secrets, description, session.now()))
    session.report.failure(fmt::format("{}/{}", options.secrets, path), fault);
  if (!session.report.failed()) return {};
  return fail(Errc::kNotFound,
              "correct these secrets; 'tributary platform secrets' creates the missing ones, and with "
              "--renew reissues all certificates");
}

}  // namespace

Result<platform::Description> read_description(Session& session, const PlatformOptions& options) {
  TRIBUTARY_ASSIGN(const std::string text, read_text_file(options.file, decode_commented_text));
  auto description = platform::parse_description(options.file, text);
  if (description) {
    for (const auto& [where, cause] : description->warnings)
      session.report.note(printable(fmt::format("warning: {}: {}", where, cause)));
    return *std::move(description);
  }
  for (const auto& [where, cause] : description.error()) session.report.failure(where, cause);
  return fail(Errc::kInvalidArgument, "the platform file has errors; nothing was done");
}

Status platform_render(Session& session, const PlatformRenderOptions& options) {
  Report& report = session.report;
  TRIBUTARY_ASSIGN(const auto description, read_description(session, options));
  if (!options.secrets.empty()) TRIBUTARY_TRY(report_secrets(session, options, description));
  const auto files = platform::render(description);
  // Both passes check everything, because the folder may change between them.
  const auto write = [&](bool dry_run) -> Result<FileChanges> {
    const platform::WriteOptions how{.dry_run = dry_run, .force = options.force};
    if (!options.secrets.empty())
      TRIBUTARY_TRY(platform::note_authorities(options.directory, options.secrets, description, how));
    TRIBUTARY_ASSIGN(FileChanges found, platform::write_files(options.directory, files, how));
    if (dry_run) show_changed_lines(session.out, found);
    if (dry_run) warn_of_deletions(report, found);
    report_refusals(report, found);
    if (options.check) report_differences(report, found);
    if (report.failed()) return fail(Errc::kExists, "nothing was written");
    return found;
  };
  TRIBUTARY_ASSIGN(FileChanges changes, write(true).map_error(of_local_files));
  if (!options.check) {
    TRIBUTARY_ASSIGN(changes, write(false).map_error(of_local_files));
  }
  show_file_changes(session.out, changes);
  return {};
}

Status platform_secrets(Session& session, const PlatformSecretsOptions& options) {
  TRIBUTARY_ASSIGN(const auto description, read_description(session, options));
  if (!description.clusters.front().is_closed())
    return fail(Errc::kInvalidArgument, fmt::format("{} has \"secrets: none\"", options.file));
  std::error_code unknown;
  const bool is_new = !std::filesystem::exists(options.secrets, unknown) ||
                      std::filesystem::is_empty(options.secrets, unknown);
  TRIBUTARY_ASSIGN(const FileChanges changes,
                   platform::create_secrets(options.secrets, description, options.renew, session.now())
                       .map_error(of_local_files));
  Status checked = report_secrets(session, options, description);
  if (checked || !changes.empty()) show_file_changes(session.out, changes);
  if (is_new)
    session.report.note(
        "generated secrets for a new platform; if the platform is already running, delete them and use its "
        "existing secrets directory");
  return checked;
}

}  // namespace tributary::cli
