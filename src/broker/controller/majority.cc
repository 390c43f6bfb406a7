#include "controller/majority.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace tributary::broker {
namespace {

enum class VoterFate { kRuns, kSilent, kShortLog, kNewDisk };

VoterFate fate_of(const quorum::Voter& voter, const std::vector<PeerAnswer>& answers) {
  const auto itself = std::ranges::find_if(
      answers, [&](const PeerAnswer& one) { return one.node.directory_id == voter.directory_id; });
  if (itself != answers.end()) return itself->has_short_log ? VoterFate::kShortLog : VoterFate::kRuns;
  const bool is_replaced = std::ranges::any_of(answers, [&](const PeerAnswer& one) {
    const bool at_its_address = !voter.endpoints.empty() && is_same_address(one.asked, voter.endpoints[0]);
    return one.node.id == voter.id || (one.node.id == kNoNode && at_its_address);
  });
  return is_replaced ? VoterFate::kNewDisk : VoterFate::kSilent;
}

std::string describe_fate(const quorum::Voter& voter, VoterFate fate) {
  const int32_t id = raw(voter.id);
  if (fate == VoterFate::kShortLog)
    return fmt::format("voter {} has lost records of the metadata log, or is running on a copy of its data",
                       id);
  if (fate == VoterFate::kNewDisk)
    return fmt::format("voter {} has lost its disk and is running on an empty disk", id);
  if (voter.endpoints.empty()) return fmt::format("voter {} is unresponsive", id);
  return fmt::format("voter {} is unresponsive at {}", id,
                     join_address(voter.endpoints[0].host, voter.endpoints[0].port));
}

}  // namespace

MajorityVerdict judge_majority(const std::vector<quorum::Voter>& voters,
                               const std::vector<PeerAnswer>& answers) {
  if (voters.empty()) {
    for (const PeerAnswer& answer : answers) {
      if (!answer.lost_majority.empty()) return {true, answer.lost_majority};
    }
    return {false,
            "this node has no metadata yet, and has not found an active controller; start the other "
            "controllers, and check that none of them has the same node.id as this node. If all controllers "
            "have lost their disks, rebuild the quorum on a broker; see docs/operate/recovery.md"};
  }
  std::vector<std::string> causes;
  size_t lost = 0;
  bool has_new_disk = false;
  for (const quorum::Voter& voter : voters) {
    const VoterFate fate = fate_of(voter, answers);
    if (fate != VoterFate::kRuns) causes.push_back(describe_fate(voter, fate));
    lost += fate == VoterFate::kShortLog || fate == VoterFate::kNewDisk ? 1 : 0;
    has_new_disk |= fate == VoterFate::kNewDisk;
  }
  // Voters with short logs still elect one that has a whole log, if all of them run.
  if (voters.size() - lost <= voters.size() / 2 && has_new_disk) {
    return {true,
            fmt::format("the controllers have lost their majority: {}. Put the original disks back, or "
                        "rebuild the quorum with tributaryd --rebuild-quorum; see docs/operate/recovery.md",
                        fmt::join(causes, ", "))};
  }
  if (causes.empty()) {
    return {false,
            "there is no active controller, although all voters respond; look for delays and for full or "
            "slow disks in their logs, and check the network between them"};
  }
  return {
      false,
      fmt::format("there is no active controller: {}. Start the unresponsive voters; if they are permanently "
                  "lost, or if all are running and this persists, see docs/operate/recovery.md",
                  fmt::join(causes, ", "))};
}

}  // namespace tributary::broker
