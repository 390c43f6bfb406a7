#include <fmt/format.h>

#include <future>

#include "platform/apply_table.h"
#include "platform/platform_sessions.h"
#include "platform/platform_verbs.h"
#include "tributary/client/interrupt.h"
#include "tributary/ops/described.h"

namespace tributary::cli {
namespace {

struct AppliedCluster {
  const platform::Cluster* described;
  Login login;
  platform::Expected expected;
  std::vector<AppliedDifference> differences = {};
  std::vector<std::string> failures = {}, notes = {};
};

Status apply_in_session(Session& session, AppliedCluster& cluster, bool dry_run) {
  TRIBUTARY_TRY(session.open());
  TRIBUTARY_ASSIGN(const Metadata metadata, session.cluster().metadata(std::vector<std::string>{}));
  TRIBUTARY_TRY(check_cluster_id(metadata, *cluster.described));
  TRIBUTARY_ASSIGN(cluster.differences, apply_description(session, cluster.expected, dry_run));
  if (session.report.early_end()) return tl::unexpected(*session.report.early_end());
  return {};
}

void apply_to_cluster(const GlobalOptions& options, AppliedCluster& cluster, bool dry_run) {
  Session session;
  session.report.pass_to(nullptr);
  aim_at(session, options, *cluster.described, cluster.login);
  cluster.differences.clear();
  cluster.failures.clear();
  cluster.notes.clear();
  const Status applied = apply_in_session(session, cluster, dry_run);
  for (const Remark& remark : session.report.remarks()) {
    (remark.is_failure ? cluster.failures : cluster.notes).push_back(remark.text);
  }
  if (!applied) cluster.failures.push_back(applied.error().message);
}

// Only the clusters in which the dry run has found something are asked again.
Status apply_to_all(const GlobalOptions& options, std::vector<AppliedCluster>& clusters, bool dry_run) {
  std::vector<std::future<void>> asked;
  for (AppliedCluster& cluster : clusters) {
    if (dry_run || !cluster.differences.empty())
      asked.push_back(
          std::async(std::launch::async, [&, one = &cluster] { apply_to_cluster(options, *one, dry_run); }));
  }
  for (auto& answer : asked) answer.get();
  if (Interrupt::signal() != 0)
    return fail(Errc::kCancelled, "interrupted; run the command again to apply the remaining changes");
  return {};
}

void print_platform_differences(Output& out, const std::vector<AppliedCluster>& clusters) {
  Table table({"CLUSTER", "TYPE", "NAME", "FIELD", "ACTUAL", "DESCRIBED", "STATUS"});
  for (const AppliedCluster& cluster : clusters) {
    for (const AppliedDifference& one : cluster.differences) {
      std::vector<std::string> row = applied_cells(one);
      row.insert(row.begin(), cluster.described->title);
      table.add(std::move(row));
    }
  }
  if (!table.empty()) out.print(table.to_string() + "\n");
  out.flush();
}

std::string applied_summary(const AppliedCluster& cluster, bool dry_run) {
  if (cluster.differences.empty()) return cluster.failures.empty() ? "nothing to change" : "not compared";
  const auto done = std::ranges::count_if(cluster.differences, [](const AppliedDifference& one) {
    return one.status == "CREATED" || one.status == "CHANGED" || one.status.starts_with("WOULD-");
  });
  return fmt::format("{} of {} differences {}", done, cluster.differences.size(),
                     dry_run ? "would be applied" : "applied");
}

}  // namespace

Status platform_apply(Session& session, const PlatformApplyOptions& options) {
  TRIBUTARY_ASSIGN(const auto description, read_description(session, options));
  TRIBUTARY_ASSIGN(const auto logins, platform_logins(session, description, options.secrets));
  std::vector<AppliedCluster> clusters;
  clusters.reserve(logins.size());
  for (const platform::Cluster& cluster : description.clusters)
    clusters.push_back(
        {&cluster, logins[clusters.size()], expected_of(description, cluster, options.secrets)});
  TRIBUTARY_TRY(apply_to_all(session.options, clusters, true));
  const Status applied = options.dry_run ? Status{} : apply_to_all(session.options, clusters, false);
  if (!session.out.json()) print_platform_differences(session.out, clusters);
  TRIBUTARY_TRY(applied);
  Table table({"CLUSTER", "RESULT"});
  Json json = Json::array();
  for (const AppliedCluster& cluster : clusters) {
    table.add({cluster.described->title, applied_summary(cluster, options.dry_run)});
    json.push_back({{"name", cluster.described->title},
                    {"differences", to_json(cluster.differences)},
                    {"failures", cluster.failures}});
  }
  session.out.show(table, json);
  for (const AppliedCluster& cluster : clusters) {
    for (const std::string& note : cluster.notes)
      session.report.note(fmt::format("{}: {}", cluster.described->title, note));
    for (const std::string& failure : cluster.failures)
      session.report.failure(cluster.described->title, failure);
  }
  return {};
}

}  // namespace tributary::cli
