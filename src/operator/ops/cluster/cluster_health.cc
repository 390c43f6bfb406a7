#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "cluster/elections.h"
#include "cluster/imbalance.h"
#include "cluster/problems.h"
#include "tributary/base/time_text.h"
#include "tributary/ops/cluster_verbs.h"
#include "tributary/ops/wait_notes.h"

namespace tributary::ops {
namespace {

struct Health : Survey {
  std::vector<int32_t> offline_brokers = {};
  std::vector<PartitionHealth> partitions = {};  // only those that are not healthy
  Racks racks = {};
  std::vector<Problem> problems = {};

  size_t count(PartitionState state) const {
    return static_cast<size_t>(std::ranges::count(partitions, state, &PartitionHealth::state));
  }
  size_t full() const { return static_cast<size_t>(std::ranges::count_if(log_dirs, &LogDir::full)); }
  size_t offline() const { return static_cast<size_t>(std::ranges::count(log_dirs, false, &LogDir::online)); }
};

Json bytes_json(int64_t bytes) { return bytes < 0 ? Json(nullptr) : Json(bytes); }

// Lists the cause, and then what clients notice, the worst first.
std::string faults_of(const Health& health) {
  std::vector<std::string> faults;
  if (!health.controller_fault.empty())
    faults.push_back(fmt::format("no active controller ({})", health.controller_fault));
  const auto add = [&](size_t count, std::string_view what) {
    if (count > 0) faults.push_back(fmt::format("{}: {}", what, count));
  };
  add(health.count(PartitionState::kLeaderless), "partitions without a leader");
  add(health.count(PartitionState::kUnderMinIsr), "partitions that reject writes with acks=all");
  add(health.full(), "full log directories");
  add(health.offline(), "offline log directories");
  add(health.failed_coordinators.size(), "brokers that cannot serve their consumer groups or transactions");
  add(health.count(PartitionState::kUnderReplicated), "under-replicated partitions");
  const auto problems = static_cast<size_t>(std::ranges::count_if(health.problems, &Problem::is_unhealthy));
  if (faults.empty() && problems == 0) return "";
  const std::string cause = find_cause(health, health.problems);
  if (problems > 0 && health.problems.front().text == cause) {
    add(problems - 1, "other problems");
  } else if (problems > 0) {
    const std::string first = text_of(health.problems.front());
    faults.push_back(problems == 1 ? first : fmt::format("{} problems, such as: {}", problems, first));
  }
  if (!cause.empty()) faults.insert(faults.begin(), cause);
  return fmt::format("{}", fmt::join(faults, ", "));
}

Result<Health> check(Session& session) {
  TRIBUTARY_ASSIGN(Survey survey, take_survey(session.cluster(), VoterProof::kAnswer));
  Health health{std::move(survey)};
  health.partitions = check_partitions(health.metadata, health.needed);
  health.racks = check_racks(health.metadata, health.brokers, health.needed);
  health.problems = find_problems(health);
  std::ranges::move(find_imbalance(session.cluster(), health), std::back_inserter(health.problems));
  if (health.controller) {
    // Without a preview, the partitions are still listed as leaderless.
    const auto previews = preview_elections(session.cluster(), leaderless_partitions(health.metadata));
    const auto causes = explain_missing_leaders(previews.value_or(ElectionPreviews()));
    health.problems.insert(health.problems.begin(), causes.begin(), causes.end());
  }
  for (const RegisteredBroker& broker : health.brokers) {
    if (!broker.alive) health.offline_brokers.push_back(broker.id);
  }
  return health;
}

bool is_healthy(const Result<Health>& health) {
  return health && faults_of(*health).empty() && health->silent_brokers.empty();
}

std::string awaited(const Result<Health>& health) {
  if (!health) return health.error().message;
  if (health->silent_brokers.empty()) return faults_of(*health);
  const auto& [broker, reason] = *health->silent_brokers.begin();
  return fmt::format("broker {}: {}", broker, reason);
}

// Checks again until all is well. Brokers that start or stop meanwhile may be out of reach.
Result<Health> wait_for_health(Session& session, std::chrono::milliseconds at_most, bool brokers_only) {
  const Deadline end = std::chrono::steady_clock::now() + at_most;
  for (WaitNotes notes(session.report);;) {
    auto health = check(session);
    for (Problem& problem : health&& brokers_only ? std::span(health->problems) : std::span<Problem>())
      if (problem.severity == Severity::kAttention) problem.severity = Severity::kWarning;
    if (is_healthy(health) || (!health && is_final(health.error())) || !Cluster::pause(end)) return health;
    notes.say("waiting: " + awaited(health));
  }
}

}  // namespace

std::string_view severity_of(const Problem& problem) {
  return problem.is_unhealthy() ? "UNHEALTHY" : "WARNING";
}

std::string text_of(const Problem& problem) {
  return problem.node == kWholeCluster ? problem.text
                                       : fmt::format("node {}: {}", problem.node, problem.text);
}

std::string_view state_of(const LogDir& log_dir) {
  if (!log_dir.online) return "OFFLINE";
  return log_dir.full() ? "FULL" : "ONLINE";
}

Json to_json(const HealthCheck& health) {
  Json json = {{"healthy", health.is_healthy},
               {"brokers", health.brokers},
               {"controller", health.controller ? Json(*health.controller) : Json(nullptr)},
               {"partitions", Json::array()},
               {"offline_brokers", health.offline_brokers},
               {"failed_coordinators", health.failed_coordinators},
               {"lost_racks", health.racks.lost},
               {"spare_racks", health.racks.spare ? Json(*health.racks.spare) : Json(nullptr)},
               {"log_dirs", Json::array()},
               {"voters", Json::array()},
               {"problems", Json::array()},
               {"unresponsive_brokers", Json::array()}};
  for (const auto& [broker, reason] : health.unresponsive_brokers)
    json["unresponsive_brokers"].push_back({{"broker", broker}, {"reason", reason}});
  for (const VoterHealth& voter : health.voters)
    json["voters"].push_back({{"id", voter.id}, {"working", voter.is_working}});
  for (const Problem& problem : health.problems) {
    json["problems"].push_back({{"node", problem.node == kWholeCluster ? Json(nullptr) : Json(problem.node)},
                                {"kind", problem.kind},
                                {"severity", severity_of(problem)},
                                {"subject", problem.subject.empty() ? Json(nullptr) : Json(problem.subject)},
                                {"text", problem.text}});
  }
  for (const PartitionHealth& partition : health.partitions) {
    json["partitions"].push_back({{"topic", partition.topic},
                                  {"partition", partition.partition},
                                  {"state", name_of(partition.state)}});
  }
  for (const LogDir& log_dir : health.log_dirs) {
    json["log_dirs"].push_back({{"broker", log_dir.broker},
                                {"path", log_dir.path},
                                {"state", state_of(log_dir)},
                                {"total_bytes", bytes_json(log_dir.total_bytes)},
                                {"usable_bytes", bytes_json(log_dir.usable_bytes)}});
  }
  return json;
}

Result<HealthSummary> summarize_health(Session& session) {
  const auto health = check(session);
  if (!health) return tl::unexpected(health.error());
  HealthSummary summary{health->metadata, health->racks.spare, awaited(health)};
  for (const Problem& problem : health->problems) {
    if (!problem.is_unhealthy()) summary.warnings.push_back(text_of(problem));
    if (problem.kind == "password_differs") summary.differing_passwords.push_back(text_of(problem));
  }
  return summary;
}

Result<HealthCheck> cluster_health(Session& session, const ClusterHealthOptions& options) {
  std::chrono::milliseconds wait{0};
  if (!options.wait.empty()) {
    TRIBUTARY_ASSIGN(wait, parse_duration(options.wait));
  }
  const auto health = wait_for_health(session, wait, options.brokers_only);
  if (!health) return tl::unexpected(health.error());
  session.report.begin_footnotes();
  for (const auto& [broker, reason] : health->silent_brokers)
    session.report.failure(fmt::format("broker {}", broker), reason);
  if (const std::string faults = faults_of(*health); !faults.empty())
    session.report.failure("cluster", faults);
  std::vector<VoterHealth> voters;
  for (const Voter& voter : health->voters)
    voters.push_back({voter.id, voter.state == Voter::State::kWorking});
  return HealthCheck{.is_healthy = is_healthy(health),
                     .brokers = health->metadata.brokers.size(),
                     .controller = health->controller,
                     .offline_brokers = health->offline_brokers,
                     .failed_coordinators = health->failed_coordinators,
                     .racks = health->racks,
                     .partitions = health->partitions,
                     .log_dirs = health->log_dirs,
                     .voters = std::move(voters),
                     .problems = health->problems,
                     .unresponsive_brokers = health->silent_brokers};
}

}  // namespace tributary::ops
