#include "cluster/quorum_health.h"

#include <utility>

#include "shard/health_problems.h"

namespace tributary::broker {
namespace {

// By Kind. Health sees a silent voter by itself, so that is no problem of this node.
constexpr std::array<std::string_view, 6> kQuorumProblems{"lost_majority", "short_metadata_log",
                                                          "no_controller", "voter_without_role",
                                                          "no_vote",       "slow_metadata_disk"};

}  // namespace

void QuorumHealth::set(Kind kind, std::string text) {
  const auto index = static_cast<size_t>(kind);
  {
    const Lock lock(mutex_);
    if (texts_[index] == text) return;
    texts_[index] = text;
  }
  if (problems_ == nullptr || kind == Kind::kSilentVoter) return;
  if (text.empty()) return problems_->clear(kQuorumProblems[index]);
  using Severity = HealthProblem::Severity;
  problems_->raise({std::string(kQuorumProblems[index]), "", std::move(text),
                    kind == Kind::kSlowDisk ? Severity::kWarning : Severity::kUnhealthy});
}

std::string QuorumHealth::text(Kind kind) const {
  const Lock lock(mutex_);
  return texts_[static_cast<size_t>(kind)];
}

std::string QuorumHealth::hindrance() const {
  for (const Kind kind :
       {Kind::kLostMajority, Kind::kShortLog, Kind::kNoController, Kind::kNoControllerRole, Kind::kNoVote}) {
    if (std::string found = text(kind); !found.empty()) return found;
  }
  return "";
}

std::string QuorumHealth::missing_controller() const {
  const std::string lost = text(Kind::kLostMajority);
  return lost.empty() ? text(Kind::kNoController) : lost;
}

}  // namespace tributary::broker
