#include "tributary/audit/audit.h"

#include <future>

#include "stages.h"
#include "tributary/base/time_text.h"
#include "tributary/client/interrupt.h"
#include "tributary/ops/links.h"

namespace tributary::audit {
namespace {

using ops::Json;

struct Job {
  const Place* target;
  const Place* source;  // null: the job has the hourly files of the target
  Audit audit = {};
  std::set<std::string> into = {};
};

void do_job(Job& job, const Scope& scope) {
  job.audit = job.source != nullptr ? audit_link(*job.source, *job.target, scope, job.into)
                                    : audit_hourly_files(*job.target, scope);
}

void do_side_by_side(std::vector<Job>& jobs, const std::function<void(Job&)>& work) {
  constexpr size_t kMostThreads = 64;  // so that the deadlines of silent clusters run at the same time
  std::atomic<size_t> next = 0;
  std::vector<std::future<void>> threads(std::min(jobs.size(), kMostThreads));
  for (auto& thread : threads) {
    thread = std::async(std::launch::async, [&] {
      for (size_t i = next++; i < jobs.size() && client::Interrupt::signal() == 0; i = next++) work(jobs[i]);
    });
  }
  for (auto& thread : threads) thread.get();
}

Json count_findings(const std::vector<Finding>& findings, const std::function<bool(const Finding&)>& counts) {
  std::map<Kind, int64_t> sums;
  for (const Finding& finding : findings) {
    if (!counts(finding)) continue;
    sums[finding.kind] += finding.kind == Kind::kUnchecked
                              ? 1
                              : finding.records.value_or(std::max<int64_t>(finding.offsets.size(), 1));
  }
  return {{"missing", sums[Kind::kMissing]},
          {"doubled", sums[Kind::kDoubled]},
          {"unchecked", sums[Kind::kUnchecked]}};
}

// A link's summary includes the hourly files of the topics that it writes to.
void store_summary(Job& job, const Scope& scope, const std::vector<Finding>& findings) {
  if (job.source == nullptr) return;
  ops::Session session;
  session.open(job.target->access);
  session.cluster() = session.cluster().with_timeout(std::chrono::seconds(5));
  Json summary = count_findings(findings, [&](const Finding& finding) {
    const Subject& subject = finding.subject;
    if (subject.target != job.target->name) return false;
    return finding.stage == Stage::kHourly ? subject.topic.empty() || job.into.contains(subject.topic)
                                           : subject.link == job.source->name;
  });
  summary.update({{"time_ms", session.now()},
                  {"from_ms", ops::or_null(scope.from)},
                  {"to_ms", ops::or_null(scope.until)},
                  {"deep", scope.is_deep}});
  const auto stored =
      session.cluster()
          .metadata(std::vector<std::string>{})
          .and_then([&](const client::Metadata& found) -> Result<bool> {
            if (found.cluster_id != job.target->id)
              return fail(Errc::kExists, "a different cluster is running at its address");
            const ops::ConfigChange change{ops::ConfigOperation::kSet, ops::audit_key(job.source->name),
                                           json_text(summary)};
            return ops::change_records(session, job.source->name, {change});
          });
  if (stored.value_or(false)) return;
  job.audit.notes.push_back(
      fmt::format("the console of {} will not show the result for link {}: {}", job.target->name,
                  job.source->name, stored ? session.report.remarks().front().text : stored.error().message));
}

// Windows and hours cut ranges.
void append_joined(std::vector<Finding>& all, Finding next) {
  Finding* last = all.empty() ? nullptr : &all.back();
  const bool goes_on = last != nullptr && !last->offsets.empty() &&
                       last->offsets.until == next.offsets.from && last->kind == next.kind &&
                       last->reason == next.reason && last->subject == next.subject;
  if (!goes_on) return all.push_back(std::move(next));
  last->offsets.until = std::max(next.offsets.until, last->offsets.until);
  last->records =
      last->records && next.records ? std::optional(*last->records + *next.records) : std::nullopt;
}

Json place_json(const Subject& subject, const Range& offsets) {
  const auto text = [](const std::string& value) { return value.empty() ? Json() : Json(value); };
  return {{"target", subject.target},
          {"link", text(subject.link)},
          {"flow", text(subject.flow)},
          {"cluster", text(subject.cluster)},
          {"cluster_id", text(subject.cluster_id)},
          {"topic", text(subject.topic)},
          {"topic_id", ops::null_if_zero(subject.topic_id)},
          {"partition", ops::null_if_negative(subject.partition)},
          {"into", text(subject.into)},
          {"first_offset", offsets.empty() ? Json() : Json(offsets.from)},
          {"last_offset", offsets.empty() ? Json() : Json(offsets.until - 1)}};
}

Json tally_json(const Tally& tally, const Json& own) {
  Json json = place_json(tally.subject, tally.offsets);
  json["hour"] = to_rfc3339(tally.hour);
  json["offsets"] = tally.offsets.size();
  json.update(own);
  json["records"] = ops::or_null(tally.records);
  json["found"] = ops::or_null(tally.found);
  return json;
}

}  // namespace

std::string_view name_of(Kind kind) {
  return kind == Kind::kMissing ? "missing" : kind == Kind::kDoubled ? "doubled" : "unchecked";
}

std::string_view name_of(Stage stage) {
  return stage == Stage::kLink ? "link" : stage == Stage::kCentre ? "centre" : "hourly";
}

Result<Audit> run_audit(const std::vector<Place>& places, const Scope& scope) {
  std::vector<Job> jobs;
  for (const Place& target : places) {
    for (const Place& source : places) {
      if (target.links.contains(source.name)) jobs.push_back({&target, &source});
    }
  }
  for (const Place& place : places) jobs.push_back({&place, nullptr});
  do_side_by_side(jobs, [&](Job& job) { do_job(job, scope); });
  if (client::Interrupt::signal() != 0) return fail(Errc::kCancelled, "interrupted");

  Audit all;
  for (Job& job : jobs) {
    for (Finding& finding : job.audit.findings) append_joined(all.findings, std::move(finding));
    std::ranges::move(job.audit.flows, std::back_inserter(all.flows));
    std::ranges::move(job.audit.files, std::back_inserter(all.files));
    all.lag += job.audit.lag;
  }
  do_side_by_side(jobs, [&](Job& job) { store_summary(job, scope, all.findings); });
  for (Job& job : jobs) std::ranges::move(job.audit.notes, std::back_inserter(all.notes));
  return all;
}

Json to_json(const Audit& audit) {
  Json json = {{"clean", audit.findings.empty()}};
  json.update(count_findings(audit.findings, [](const Finding&) { return true; }));
  json.update({{"lag", audit.lag},
               {"findings", Json::array()},
               {"flows", Json::array()},
               {"hourly_files", Json::array()}});
  for (const Finding& finding : audit.findings) {
    Json& one = json["findings"].emplace_back(
        Json{{"kind", name_of(finding.kind)}, {"stage", name_of(finding.stage)}});
    one.update(place_json(finding.subject, finding.offsets));
    one.update({{"records", ops::or_null(finding.records)}, {"reason", finding.reason}});
  }
  for (const Tally& tally : audit.flows)
    json["flows"].push_back(tally_json(tally, {{"read", tally.passed},
                                               {"missed", tally.missed},
                                               {"kept", ops::or_null(tally.kept)},
                                               {"held", ops::or_null(tally.held)}}));
  for (const Tally& tally : audit.files)
    json["hourly_files"].push_back(tally_json(tally, {{"filed", tally.passed}, {"files", tally.files}}));
  return json;
}

}  // namespace tributary::audit
