#include "tributary/ops/archive_hold.h"

#include "topics/declared_facts.h"
#include "tributary/archive/incarnation.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/random.h"
#include "tributary/link/hold.h"
#include "tributary/ops/configs.h"
#include "tributary/ops/links.h"

namespace tributary::ops {
namespace {

Result<link::HoldState> read_hold_state(Session& session) {
  const std::string reason(link::kHoldKey), kind(link::kHoldKindKey);
  TRIBUTARY_ASSIGN(auto values, read_config_values(session.cluster(), {ConfigResource::Type::kBroker, ""},
                                                   {reason, kind}));
  if (values[reason].empty()) return link::HoldState{};
  if (const auto number = parse_number<uint8_t>(values[kind]))
    return link::HoldState{link::HoldKind{*number}, values[reason]};
  return fail(Errc::kUnsupported, "the cluster awaits recovery, and its brokers are too old for this CLI");
}

Result<link::HoldState> await_decided_hold(Session& session) {
  for (const Deadline end = session.cluster().deadline();;) {
    TRIBUTARY_ASSIGN(link::HoldState hold, read_hold_state(session));
    if (hold.kind != link::HoldKind::kUndecided) return hold;
    if (!Cluster::pause(end)) return fail(Errc::kBusy, hold.reason);
  }
}

Result<std::string> read_highest_incarnation(Session& session) {
  TRIBUTARY_ASSIGN(const Metadata here, session.cluster().metadata(std::vector<std::string>{}));
  return archive::highest_incarnation(
      here.cluster_id, [&](const archive::ListRequest& request) { return list_archive(session, request); });
}

}  // namespace

Result<std::string> read_hold(Session& session) {
  TRIBUTARY_ASSIGN(link::HoldState hold, await_decided_hold(session));
  return std::move(hold.reason);
}

Result<bool> awaits_restore(Session& session) {
  TRIBUTARY_ASSIGN(const link::HoldState hold, await_decided_hold(session));
  if (hold.kind == link::HoldKind::kNone) return false;
  TRIBUTARY_ASSIGN(const auto settings, read_broker_defaults(session));
  if (settings.contains(link::kNoHoldKey) && hold.kind == link::HoldKind::kReplaced)
    return fail(Errc::kExists, "nothing is restored, because " + hold.reason);
  return true;
}

Result<bool> begin_hold(Session& session, const std::string& lost) {
  return change_records(session, "the recovery state",
                        {{ConfigOperation::kSet, std::string(link::kOrderedHoldKey), lost}});
}

// A hold that is not decided yet waits for the store, so that is not asked again.
Result<bool> end_hold(Session& session, bool dry_run) {
  std::vector<ConfigChange> changes{{ConfigOperation::kSet, std::string(link::kNoHoldKey), "true"},
                                    {ConfigOperation::kDelete, std::string(link::kOrderedHoldKey), {}},
                                    {ConfigOperation::kDelete, std::string(link::kCheckedArchivesKey), {}}};
  TRIBUTARY_ASSIGN(const link::HoldState hold, read_hold_state(session));
  if (hold.kind != link::HoldKind::kUndecided) {
    TRIBUTARY_ASSIGN(const std::string highest, read_highest_incarnation(session));
    changes.push_back({ConfigOperation::kSet, std::string(link::kIncarnationKey),
                       archive::next_incarnation(highest, Random::from_system().next())});
  }
  return change_records(session, "the recovery state", changes, dry_run);
}

Json to_json(const ResumedArchive& resumed) { return {{"was_held", resumed.was_held}}; }

Result<ResumedArchive> archive_resume(Session& session, const ArchiveResumeOptions& options) {
  TRIBUTARY_ASSIGN(const link::HoldState hold, read_hold_state(session));
  if (hold.kind == link::HoldKind::kNone) return ResumedArchive{};
  TRIBUTARY_ASSIGN(const bool has_ended, end_hold(session, options.dry_run));
  if (has_ended)
    session.report.note(fmt::format(
        "links, uploads and hourly files {}. Links copy the records that their sources still have again, so "
        "hourly files can contain duplicate rows; the archive keeps the lost topics as deleted topics",
        options.dry_run ? "would resume" : "resume"));
  return ResumedArchive{true};
}

}  // namespace tributary::ops
