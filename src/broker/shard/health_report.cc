#include "shard/health_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "tributary/base/clock.h"
#include "tributary/config/resolve.h"

namespace tributary::broker {
namespace {

constexpr size_t kMostListedOfKind = 10;
constexpr size_t kLongestProblemText = 2000;
constexpr int8_t kBrokerResource = 4;

std::string_view severity_name(HealthProblem::Severity severity) {
  return severity == HealthProblem::Severity::kWarning ? "warning" : "unhealthy";
}

using ProblemGroups = std::map<std::pair<std::string, HealthProblem::Severity>, std::vector<HealthProblem>>;

ProblemGroups by_kind_and_severity(const HealthProblems& problems) {
  ProblemGroups groups;
  for (HealthProblem& problem : problems.list())
    groups[{problem.kind, problem.severity}].push_back(std::move(problem));
  return groups;
}

std::string problem_json(const HealthProblem& problem) {
  return to_text(
      reports::HealthEntry{.kind = problem.kind,
                           .severity = std::string(severity_name(problem.severity)),
                           .subject = problem.subject.substr(0, kLongestProblemText),
                           .text = problem.text.substr(0, kLongestProblemText),
                           .allows_restarts = problem.severity == HealthProblem::Severity::kAttention});
}

auto find_own_resource(auto& resources, NodeId self) {
  return std::ranges::find_if(resources, [name = std::to_string(raw(self))](const auto& resource) {
    return resource.resource_type == kBrokerResource && resource.resource_name == name;
  });
}

}  // namespace

bool asks_for_report(const wire::DescribeConfigsRequest& request, std::string_view key, NodeId self) {
  const auto asked = find_own_resource(request.resources, self);
  return asked != request.resources.end() && asked->configuration_keys &&
         std::ranges::count(*asked->configuration_keys, key) > 0;
}

void add_report(std::string_view key, const reports::Parts& parts, NodeId self, wire::Arena& arena,
                wire::DescribeConfigsResponse& response) {
  const auto own = find_own_resource(response.results, self);
  if (own == response.results.end()) return;
  for (const std::string& part : parts)
    own->configs.push_back({.name = key, .value = arena.keep(part), .read_only = true});
}

reports::Parts health_report(const HealthProblems& problems, const config::Values& values,
                             Offset metadata_offset) {
  std::vector entries = {to_text(reports::HealthEntry{TRIBUTARY_VERSION, metadata_offset})};
  entries.push_back(to_text(reports::HealthEntry{.clock_ms = SystemClock().wall_ms()}));
  if (config::is_cluster_controller(values))
    entries.push_back(to_text(reports::HealthEntry{.quorum_size = config::quorum_size(values)}));
  for (const auto& [key, group] : by_kind_and_severity(problems)) {
    const size_t listed = std::min(group.size(), kMostListedOfKind);
    for (size_t i = 0; i < listed; ++i) entries.push_back(problem_json(group[i]));
    if (listed == group.size()) continue;
    const std::string more =
        fmt::format("{} more of this kind; the node's log lists them", group.size() - listed);
    entries.push_back(problem_json({key.first, "", more, key.second}));
  }
  return entries;
}

void collect_health(MetricSink& sink, const HealthProblems& problems) {
  for (const auto& [key, group] : by_kind_and_severity(problems)) {
    sink.gauge("tributary_health_problems",
               "Current health problems of this node; its log and tributary cluster health describe them.",
               {{"kind", key.first}, {"severity", severity_name(key.second)}},
               static_cast<double>(group.size()));
  }
}

std::string first_problem(const HealthProblems& problems, std::string_view kind) {
  for (HealthProblem& problem : problems.list()) {
    if (problem.kind == kind) return std::move(problem.text);
  }
  return "";
}

void replace_problems(HealthProblems& problems, std::string_view kind, std::vector<HealthProblem> found) {
  std::set<std::string> subjects;
  for (HealthProblem& problem : found) {
    subjects.insert(problem.subject);
    problems.raise(std::move(problem));
  }
  for (const HealthProblem& problem : problems.list()) {
    if (problem.kind == kind && !subjects.contains(problem.subject)) problems.clear(kind, problem.subject);
  }
}

}  // namespace tributary::broker
