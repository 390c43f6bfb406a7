#include "cluster/problems.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "tributary/base/text.h"

namespace tributary::ops {
namespace {

using Problems = std::vector<Problem>;

void add_voter_problems(const Survey& survey, Problems& problems) {
  for (const Voter& voter : survey.voters) {
    const auto silent = survey.silent_controllers.find(voter.id);
    if (voter.state != Voter::State::kWorking) {
      problems.push_back({voter.id, "voter_not_working", Severity::kUnhealthy, fault_of(voter, survey)});
    } else if (silent != survey.silent_controllers.end()) {
      problems.push_back(
          {voter.id, "controller_not_asked", Severity::kWarning,
           fmt::format(
               "controller {} is a voter, but its health cannot be checked from here ({}); see its log and "
               "its metrics. If its listener needs different credentials, use --controller-config",
               voter.id, silent->second)});
    }
  }
}

// Such voters fetch, but only one of them can be asked for its vote. A successor may have the address of a
// voter that is lost.
void add_shared_voter_addresses(const Survey& survey, Problems& problems) {
  for (const auto& [address, ids] : survey.voters_at) {
    std::vector<int32_t> working;
    for (const Voter& voter : survey.voters) {
      if (voter.state == Voter::State::kWorking && std::ranges::count(ids, voter.id) > 0)
        working.push_back(voter.id);
    }
    if (working.size() < 2) continue;
    problems.push_back(
        {working.back(), "wrong_address", Severity::kUnhealthy,
         fmt::format("the voters {} advertise the same address, {}, so an election may fail. Give each "
                     "its own address in advertised.listeners, and restart it",
                     join(working, ","), address)});
  }
}

void add_clock_skew(const Survey& survey, Problems& problems) {
  std::map<int32_t, ClockOffset> clocks;
  for (const auto& [node, report] : survey.reports)
    if (report.clock_offset) clocks.emplace(node, *report.clock_offset);
  if (clocks.empty()) return;
  const auto ahead = std::ranges::max_element(clocks, {}, [](auto& one) { return one.second.least_ms; });
  const auto behind = std::ranges::min_element(clocks, {}, [](auto& one) { return one.second.most_ms; });
  if (ahead->second.least_ms <= behind->second.most_ms + kClockToleranceMs) return;
  problems.push_back({kWholeCluster, "clock_skew", Severity::kWarning,
                      fmt::format("the clock of broker {} is at least {} ms ahead of that of broker {}. With "
                                  "more than {} ms, a transactional application can skip input after a "
                                  "recovery from the archive. Synchronize the clocks, for example with NTP",
                                  ahead->first, ahead->second.least_ms - behind->second.most_ms,
                                  behind->first, kClockToleranceMs)});
}

// The cluster goes on with fewer voters than it should have, as long as one of them may fail.
void add_missing_voters(const Survey& survey, Problems& problems) {
  constexpr size_t kFewestWithReserve = 3;
  const size_t voters = survey.voters.size();
  size_t wanted = 0;
  for (const Voter& voter : survey.voters)
    wanted = std::max(wanted, survey.report_of(voter.id).quorum_size.value_or(0));
  if (voters >= wanted) return;
  problems.push_back(
      {kWholeCluster, "too_few_voters",
       voters < kFewestWithReserve ? Severity::kUnhealthy : Severity::kWarning,
       fmt::format("the quorum has {} of {} voters. A node with the controller role becomes a voter when it "
                   "has caught up: start one, or restart one that was removed. To keep fewer voters, list "
                   "only those in controller.quorum.bootstrap.servers and restart them",
                   voters, wanted)});
}

std::set<int32_t> brokers_with_replicas(const Metadata& metadata) {
  std::set<int32_t> brokers;
  for (const TopicInfo& topic : metadata.topics) {
    for (const PartitionInfo& partition : topic.partitions)
      brokers.insert(partition.replicas.begin(), partition.replicas.end());
  }
  return brokers;
}

// Returns a broker that runs at the address of the lost one, or else an empty one in its rack; or null.
const RegisteredBroker* successor_of(const RegisteredBroker& lost, const Survey& survey,
                                     const std::set<int32_t>& with_replicas) {
  const RegisteredBroker* empty = nullptr;
  for (const RegisteredBroker& broker : survey.brokers) {
    if (!broker.alive || std::ranges::count(survey.drained, broker.id) > 0) continue;
    if (!lost.address.host.empty() && broker.address.to_string() == lost.address.to_string()) return &broker;
    if (broker.rack == lost.rack && !with_replicas.contains(broker.id)) empty = &broker;
  }
  return empty;
}

std::string advice_for_offline(const RegisteredBroker& broker, const Survey& survey,
                               const std::set<int32_t>& with_replicas) {
  if (!with_replicas.contains(broker.id))
    return fmt::format("It has no replicas. Start it, or run: tributary broker decommission {}", broker.id);
  if (const RegisteredBroker* successor = successor_of(broker, survey, with_replicas)) {
    return fmt::format("Start it; if it is lost, let broker {1} take over: tributary broker replace {0} {1}",
                       broker.id, successor->id);
  }
  return fmt::format(
      "Start it; if it is lost, start an empty broker in its rack, or run: tributary broker decommission {}",
      broker.id);
}

void add_broker_problems(const Survey& survey, Problems& problems) {
  const std::set<int32_t> with_replicas = brokers_with_replicas(survey.metadata);
  for (const RegisteredBroker& broker : survey.brokers) {
    // Such a broker runs, and says itself what it waits for.
    if (std::ranges::count(survey.report_of(broker.id).problems, "outdated_peers", &Problem::kind) > 0)
      continue;
    if (!broker.alive && !survey.report_of(broker.id).is_broker.value_or(true)) {
      problems.push_back(
          {broker.id, "broker_offline", Severity::kWarning,
           fmt::format("node {0} is running without the broker role. Add the role to its process.roles and "
                       "restart it, or run: tributary broker decommission {0}",
                       broker.id)});
    } else if (!broker.alive) {
      problems.push_back({broker.id, "broker_offline", Severity::kWarning,
                          fmt::format("broker {} is not running, or cannot reach the controllers. {}",
                                      broker.id, advice_for_offline(broker, survey, with_replicas))});
    } else if (survey.report_of(broker.id).is_other_node) {
      problems.push_back({broker.id, "wrong_address", Severity::kUnhealthy,
                          fmt::format("another broker responds at {}, the address that broker {} advertises. "
                                      "Give each broker its own advertised.listeners, and restart it",
                                      broker.address.to_string(), broker.id)});
    }
  }
}

// The active controller's setting counts. If it cannot be asked, the brokers most likely have the same.
size_t default_factor_of(const Survey& survey) {
  const NodeReport& controller = survey.report_of(survey.controller.value_or(kWholeCluster));
  if (controller.default_replication_factor) return *controller.default_replication_factor;
  for (const auto& [node, report] : survey.reports) {
    if (report.default_replication_factor) return *report.default_replication_factor;
  }
  return 1;
}

void add_missing_brokers(const Survey& survey, Problems& problems) {
  const size_t factor = default_factor_of(survey), brokers = survey.brokers.size();
  if (brokers < factor) {
    problems.push_back(
        {kWholeCluster, "too_few_brokers", Severity::kUnhealthy,
         fmt::format(
             "default.replication.factor is {}, but the cluster has {} broker(s), so topics with this "
             "default cannot be created. Start more brokers, or lower the setting",
             factor, brokers)});
  } else if (const auto running = std::ranges::count_if(survey.brokers, &RegisteredBroker::alive);
             survey.metadata.topics.empty() && std::cmp_less(running, factor)) {
    // No partition shows yet that brokers are missing.
    problems.push_back(
        {kWholeCluster, "too_few_brokers", Severity::kUnhealthy,
         fmt::format("default.replication.factor is {}, but only {} broker(s) are running. Start the others",
                     factor, running)});
  } else if (brokers - survey.drained.size() < factor) {
    problems.push_back(
        {kWholeCluster, "too_many_drained", Severity::kWarning,
         fmt::format("topics with {} replicas, the default, cannot be created while these brokers are "
                     "drained: {}. When the maintenance is finished, run: tributary broker undrain {}",
                     factor, join(survey.drained, ","), survey.drained.front())});
  }
}

}  // namespace

std::string fault_of(const Voter& voter, const Survey& survey) {
  switch (voter.state) {
    case Voter::State::kWorking:
      return "";
    case Voter::State::kBehind:
      return fmt::format("voter {} lags behind the metadata log. If it stays behind, check its log and disk",
                         voter.id);
    case Voter::State::kNewDisk:
      return fmt::format(
          "node {} is running with a new disk, so it is not a voter yet. It becomes a voter when it has "
          "caught up; do not stop another controller until then",
          voter.id);
    case Voter::State::kNoRole:
      return fmt::format(
          "voter {0} is running without the controller role, so it does not vote. Add the role to its "
          "process.roles and restart it, or run: tributary quorum remove {0}",
          voter.id);
    case Voter::State::kSilent:
      return fmt::format(
          "voter {0}{1} is not fetching the metadata log. Start it; if it is permanently lost, run: "
          "tributary quorum remove {0}",
          voter.id,
          survey.find_broker(voter.id) == nullptr ? ", which is not a broker in this cluster," : "");
  }
  return "";
}

std::string find_cause(const Survey& survey, const std::vector<Problem>& problems) {
  if (const auto refusal = std::ranges::find(problems, kPeerConnection, &Problem::kind);
      refusal != problems.end())
    return refusal->text;
  const std::set<int32_t> with_replicas = brokers_with_replicas(survey.metadata);
  std::vector<int32_t> down;
  for (const RegisteredBroker& broker : survey.brokers) {
    const bool is_silent = !broker.alive || survey.silent_brokers.contains(broker.id);
    const bool is_missed = with_replicas.contains(broker.id) || !survey.controller_fault.empty() ||
                           std::ranges::count(survey.voters, broker.id, &Voter::id) > 0;
    if (is_silent && is_missed && !survey.reports.contains(broker.id)) down.push_back(broker.id);
  }
  if (down.empty()) return "";
  return down.size() == 1 ? fmt::format("broker {} does not respond", down.front())
                          : fmt::format("the brokers {} do not respond", join(down, ","));
}

std::vector<Problem> explain_cuts(const std::vector<NetworkCut>& cuts) {
  Problems problems;
  std::set<std::pair<int32_t, int32_t>> named;
  for (const NetworkCut& cut : cuts) {
    if (!named.emplace(std::min(cut.from, cut.to), std::max(cut.from, cut.to)).second) continue;
    problems.push_back(
        {cut.from, "network_cut", Severity::kUnhealthy,
         fmt::format("node {} cannot connect to {} {} at {}{}", cut.from,
                     cut.to_controller ? "controller" : "broker", cut.to, cut.address,
                     cut.cause.empty() ? ". Check the network between them in both directions"
                                       : fmt::format(" ({}). See the logs of both nodes", cut.cause)),
         cut.address});
  }
  return problems;
}

std::vector<Problem> find_problems(const Survey& survey) {
  Problems problems;
  for (const auto& [node, report] : survey.reports)
    problems.insert(problems.end(), report.problems.begin(), report.problems.end());
  std::ranges::move(explain_cuts(survey.cuts), std::back_inserter(problems));
  add_voter_problems(survey, problems);
  add_shared_voter_addresses(survey, problems);
  add_missing_voters(survey, problems);
  add_broker_problems(survey, problems);
  add_missing_brokers(survey, problems);
  add_clock_skew(survey, problems);
  const auto urgency = [](const Problem& one) {
    return one.kind == kPeerConnection ? 0 : one.is_unhealthy() ? 1 : 2;
  };
  Problems sorted;
  for (const int next : {0, 1, 2})
    std::ranges::copy_if(problems, std::back_inserter(sorted),
                         [&](const Problem& one) { return urgency(one) == next; });
  return sorted;
}

}  // namespace tributary::ops
