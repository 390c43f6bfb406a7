#include <fmt/format.h>

#include "platform_verbs.h"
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
  for (const auto& [path, action] : changes) {
    if (action != FileAction::kUnchanged) table.add({path, std::string(name_of(action))});
    json.push_back({{"file", path}, {"state", name_of(action)}});
  }
  out.show(table, json);
  if (table.empty() && !out.json()) out.print("all files are up to date\n");
}

void report_files(Report& report, const FileChanges& changes, FileAction action, std::string_view text) {
  for (const FileChange& change : changes) {
    if (change.action == action) report.failure(change.path, text);
  }
}

void report_differences(Report& report, const FileChanges& changes) {
  report_files(report, changes, FileAction::kCreated, "it is missing");
  report_files(report, changes, FileAction::kUpdated, "it differs from the description");
  report_files(report, changes, FileAction::kEdited, "it was edited by hand");
  report_files(report, changes, FileAction::kObsolete, "the description no longer has it");
}

Status report_secrets(Session& session, const PlatformOptions& options,
                      const platform::Description& description) {
  for (const auto& [path, fault] : platform::check_secrets(options.secrets, description, session.now()))
    session.report.failure(fmt::format("{}/{}", options.secrets, path), fault);
  if (!session.report.failed()) return {};
  return fail(Errc::kNotFound,
              "correct these secrets; 'tributary platform secrets' creates those that are missing, and with "
              "--renew all certificates");
}

}  // namespace

Result<platform::Description> read_description(Session& session, const PlatformOptions& options) {
  TRIBUTARY_ASSIGN(const std::string text, read_text_file(options.file));
  auto description = platform::parse_description(options.file, text);
  if (description) return *std::move(description);
  for (const auto& [where, cause] : description.error()) session.report.failure(where, cause);
  return fail(Errc::kInvalidArgument, "the description has errors; nothing was done");
}

Status platform_render(Session& session, const PlatformRenderOptions& options) {
  Report& report = session.report;
  TRIBUTARY_ASSIGN(const auto description, read_description(session, options));
  if (!options.secrets.empty()) TRIBUTARY_TRY(report_secrets(session, options, description));
  TRIBUTARY_ASSIGN(const FileChanges changes,
                   platform::write_files(options.directory, platform::render(description),
                                         {.dry_run = options.check, .force = options.force})
                       .map_error(of_local_files));
  report_files(
      report, changes, FileAction::kConflict,
      "it was edited by hand, and the description changes it; move the edit into the description, or "
      "repeat it after --force");
  report_files(report, changes, FileAction::kOtherCluster,
               "it has another cluster.id, and brokers refuse the data of another cluster; write that id "
               "into the description, or give --force for a new cluster");
  if (options.check) report_differences(report, changes);
  if (report.failed()) return fail(Errc::kExists, "nothing was written");
  show_file_changes(session.out, changes);
  return {};
}

Status platform_secrets(Session& session, const PlatformSecretsOptions& options) {
  TRIBUTARY_ASSIGN(const auto description, read_description(session, options));
  if (!description.clusters.front().is_closed())
    return fail(Errc::kInvalidArgument, fmt::format("{} has \"secrets: none\"", options.file));
  TRIBUTARY_ASSIGN(const FileChanges changes,
                   platform::create_secrets(options.secrets, description, options.renew, session.now())
                       .map_error(of_local_files));
  Status checked = report_secrets(session, options, description);
  if (checked || !changes.empty()) show_file_changes(session.out, changes);
  return checked;
}

}  // namespace tributary::cli
