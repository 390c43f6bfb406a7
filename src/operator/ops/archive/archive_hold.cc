#include "tributary/ops/archive_hold.h"

#include "tributary/link/hold.h"
#include "tributary/ops/configs.h"
#include "tributary/ops/links.h"

namespace tributary::ops {
namespace {

Result<std::string> read_reason_of_hold(Session& session) {
  return read_config(session.cluster(), {ConfigResource::Type::kBroker, ""}, std::string(link::kHoldKey));
}

}  // namespace

Result<std::string> read_hold(Session& session) {
  for (const Deadline end = session.cluster().deadline();;) {
    TRIBUTARY_ASSIGN(std::string reason, read_reason_of_hold(session));
    if (!reason.starts_with(link::kUndecided)) return reason;
    if (!Cluster::pause(end)) return fail(Errc::kBusy, reason);
  }
}

Result<bool> end_hold(Session& session, bool dry_run) {
  return change_records(session, "the hold", {{ConfigOperation::kSet, std::string(link::kNoHoldKey), "true"}},
                        dry_run);
}

Json to_json(const ResumedArchive& resumed) { return {{"was_held", resumed.was_held}}; }

Result<ResumedArchive> archive_resume(Session& session, const ArchiveResumeOptions& options) {
  TRIBUTARY_ASSIGN(const std::string reason, read_reason_of_hold(session));
  if (reason.empty()) return ResumedArchive{};
  TRIBUTARY_ASSIGN(const bool has_ended, end_hold(session, options.dry_run));
  if (has_ended)
    session.report.note(fmt::format(
        "links, uploads and hourly files {} on. Links copy again what their sources still have, so "
        "hourly files can get second rows; the archive keeps the lost topics as deleted ones",
        options.dry_run ? "would go" : "go"));
  return ResumedArchive{true};
}

}  // namespace tributary::ops
