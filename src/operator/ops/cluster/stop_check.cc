#include "cluster/stop_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>

#include "cluster/problems.h"
#include "tributary/base/text.h"

namespace tributary::ops {
namespace {

// These say what a new connection or a new process would meet, not what the node does now.
bool is_about_the_future(const Problem& problem) {
  return problem.kind == kPeerConnection || problem.kind == kStartCheck;
}

std::set<int32_t> reliable_brokers(const Survey& survey, int32_t node) {
  const auto holds_up = [](const Problem& problem) {
    return problem.severity == Severity::kUnhealthy && !is_about_the_future(problem);
  };
  std::set<int32_t> reliable;
  for (const RegisteredBroker& broker : survey.brokers) {
    const NodeReport& report = survey.report_of(broker.id);
    if (broker.alive && survey.reports.contains(broker.id) && !survey.silent_brokers.contains(broker.id) &&
        !report.is_other_node && std::ranges::none_of(report.problems, holds_up))
      reliable.insert(broker.id);
  }
  for (const LogDir& log_dir : survey.log_dirs) {
    if (log_dir.full()) reliable.erase(log_dir.broker);
  }
  for (const int32_t broker : survey.failed_coordinators) reliable.erase(broker);
  // The next active controller would fence a broker that does not reach it.
  for (const NetworkCut& cut : survey.cuts) {
    if (cut.to_controller && cut.to != node && survey.controller == node) reliable.erase(cut.from);
  }
  return reliable;
}

// Of two replicas that do not reach each other, only one stays in sync.
void drop_cut_replicas(const std::vector<NetworkCut>& cuts, std::vector<int32_t>& isr) {
  for (const NetworkCut& cut : cuts) {
    if (!cut.to_controller && std::ranges::count(isr, cut.to) > 0) std::erase(isr, cut.from);
  }
}

// A replica that is not in sync counts, too: a partition that suffers already may be waiting for it.
void check_replicas(const Survey& survey, int32_t node, StopCheck& check) {
  const std::set<int32_t> reliable = reliable_brokers(survey, node);
  std::set<int32_t> doubted;
  for (const TopicInfo& topic : survey.metadata.topics) {
    for (PartitionInfo partition : topic.partitions) {
      if (std::ranges::count(partition.replicas, node) == 0) continue;
      std::erase(partition.isr, node);
      const std::vector<int32_t> others = partition.isr;
      std::erase_if(partition.isr, [&](int32_t other) { return !reliable.contains(other); });
      drop_cut_replicas(survey.cuts, partition.isr);
      if (partition.isr.empty()) partition.leader = -1;
      const PartitionState state = state_of(partition, needed_by(topic, survey.needed));
      if (state < PartitionState::kUnderMinIsr) continue;
      check.partitions.push_back({topic.name, partition.index, state});
      for (const int32_t other : others) {
        if (std::ranges::count(partition.isr, other) == 0) doubted.insert(other);
      }
    }
  }
  const auto add = [&](PartitionState state, std::string_view what) {
    const auto first = std::ranges::find(check.partitions, state, &PartitionHealth::state);
    if (first == check.partitions.end()) return;
    check.reasons.push_back(fmt::format("{} partition(s) would {}, such as {}-{}",
                                        std::ranges::count(check.partitions, state, &PartitionHealth::state),
                                        what, first->topic, first->partition));
  };
  add(PartitionState::kLeaderless, "have no leader");
  add(PartitionState::kUnderMinIsr, "reject writes with acks=all");
  if (doubted.empty()) return;
  check.reasons.push_back(fmt::format(
      "the replicas on these brokers do not count, because they are not healthy: {}; see: tributary cluster "
      "health",
      join(std::vector(doubted.begin(), doubted.end()), ",")));
}

void check_majority(const Survey& survey, int32_t node, StopCheck& check) {
  const auto& voters = survey.voters;
  const auto own = std::ranges::find(voters, node, &Voter::id);
  if (own == voters.end() || has_majority_without(survey, node, voters.size())) return;
  check.reasons.push_back(
      fmt::format("without this node, fewer than {} of the {} voter(s) would be available, and no controller "
                  "would be active",
                  voters.size() / 2 + 1, voters.size()));
  for (const Voter& voter : voters) {
    if (voter.id == node || voter.state == Voter::State::kWorking) continue;
    check.voters.push_back(voter);
    check.reasons.push_back(fault_of(voter, survey));
  }
}

bool concerns(const Problem& refusal, int32_t node) {
  return refusal.node == node || refusal.subject.ends_with(fmt::format(" {}", node));
}

// New leaders need new connections. Of those between two nodes, one is enough to name.
std::vector<std::string> refusals_of(const Survey& survey,
                                     const std::function<bool(const Problem&)>& counts) {
  constexpr size_t kMostNamed = 3;
  std::vector<std::string> texts;
  for (const auto& [id, report] : survey.reports) {
    const auto first = std::ranges::find_if(report.problems, [&](const Problem& problem) {
      return problem.kind == kPeerConnection && counts(problem);
    });
    if (first != report.problems.end() && texts.size() < kMostNamed) texts.push_back(first->text);
  }
  return texts;
}

// Another node loads changed stores by itself within a second, so its files count too.
void add_start_faults(const Survey& survey, int32_t node, std::vector<std::string>& reasons) {
  for (const auto& [id, report] : survey.reports) {
    for (const Problem& problem : report.problems) {
      const bool is_fault = problem.kind == kStartCheck && problem.is_unhealthy();
      const bool is_doubt = problem.kind == kStartCheck || problem.kind == kStartNotChecked;
      if (is_fault || (is_doubt && id == node))
        reasons.push_back(fmt::format("node {}: {}", id, problem.text));
    }
  }
  const auto voter = std::ranges::find(survey.voters, node, &Voter::id);
  const bool votes = voter != survey.voters.end() && voter->state == Voter::State::kWorking;
  if (const auto silent = survey.silent_controllers.find(node);
      votes && silent != survey.silent_controllers.end())
    reasons.push_back(fmt::format(
        "cannot check from here whether the node can restart ({}). Use --controller-config if its listener "
        "needs different credentials, or query a broker's admin port; --no-start-check skips this check",
        silent->second));
  if (const auto silent = survey.silent_brokers.find(node);
      survey.reports.contains(node) && silent != survey.silent_brokers.end())
    reasons.push_back(fmt::format(
        "the node has not reported whether it can restart ({}); --no-start-check skips this check",
        silent->second));
}

}  // namespace

StopCheck check_stop(const Survey& survey, int32_t node) {
  StopCheck check;
  check.reasons = refusals_of(survey, [&](const Problem& refusal) { return !concerns(refusal, node); });
  if (!survey.controller_fault.empty()) {
    check.reasons.push_back(fmt::format("no other broker could take over: there is no active controller ({})",
                                        survey.controller_fault));
  }
  const RegisteredBroker* broker = survey.find_broker(node);
  if (broker != nullptr && broker->alive) check_replicas(survey, node, check);
  check_majority(survey, node, check);
  if (check.reasons.empty()) return check;
  for (const Problem& cut : explain_cuts(survey.cuts)) check.reasons.push_back(cut.text);
  return check;
}

StopCheck check_restart(const Survey& survey, int32_t node) {
  StopCheck check = check_stop(survey, node);
  std::vector<std::string> reasons =
      refusals_of(survey, [&](const Problem& refusal) { return concerns(refusal, node); });
  add_start_faults(survey, node, reasons);
  check.reasons.insert(check.reasons.begin(), reasons.begin(), reasons.end());
  return check;
}

}  // namespace tributary::ops
