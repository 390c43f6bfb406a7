#include "controller/join_plan.h"

#include <fmt/format.h>

#include <algorithm>

namespace tributary::broker {
namespace {

// A voter that has fetched within this time is alive.
constexpr int64_t kAliveMs = 10'000;
// The silence after which a new disk takes the seat of the old one. Voters fetch at least twice a second. Two
// processes cannot listen at one address, unless they advertise the wrong one.
constexpr int64_t kGoneFromAddressMs = 1000;
constexpr int64_t kGoneMs = 3000;
// How long a free seat is left to the racks that have fewer voters.
constexpr int64_t kHeadStartMs = 10'000;

}  // namespace

JoinPlan::Step JoinPlan::decide(const Quorum& quorum, const Racks& racks, int64_t now_ms,
                                NodeId at_own_address) {
  const std::vector<Voter>& voters = quorum.current_voters;
  if (std::exchange(epoch_, quorum.leader_epoch) != quorum.leader_epoch) epoch_seen_ms_ = now_ms;
  // The leader's own entry has its present time.
  int64_t leader_now = 0;
  for (const Voter& voter : voters) leader_now = std::max(leader_now, voter.last_fetch_timestamp);
  clock_lead_ms_ = leader_now - now_ms;
  const auto own = std::ranges::find(voters, raw(options_.self.id), &Voter::replica_id);
  const bool votes = own != voters.end() && own->replica_directory_id == options_.self.directory_id;
  if (own != voters.end() && !votes)
    return replace_own_disk(voters, *own, at_own_address == options_.self.id, now_ms);
  // A wiped node without node.id has got a new id.
  const auto former = std::ranges::find(voters, raw(at_own_address), &Voter::replica_id);
  if (!votes && former != voters.end() && options_.replace_after_ms > 0)
    return replace_own_disk(voters, *former, true, now_ms);
  if (!votes && voters.size() < options_.voters) return take_free_seat(voters, racks, now_ms);
  free_since_ms_.reset();
  // If there are too many, a new voter has come in the place of a lost one, which the voters remove.
  const bool too_many = voters.size() > options_.voters;
  return votes == too_many ? replace_lost(voters, too_many, racks, now_ms) : Step{};
}

// A new leader does not know when the voters fetched last. So their silence begins with its first
// description.
int64_t JoinPlan::silent_since(const Voter& voter) const {
  return voter.last_fetch_timestamp < 0 ? epoch_seen_ms_ : voter.last_fetch_timestamp - clock_lead_ms_;
}

bool JoinPlan::is_heard(const Voter& voter) const {
  return voter.last_fetch_timestamp >= 0 && silent_since(voter) >= started_ms_;
}

NodeId JoinPlan::unheard_voter(const Quorum& quorum) const {
  for (const Voter& voter : quorum.current_voters) {
    if (!is_heard(voter)) return NodeId{voter.replica_id};
  }
  return kNoNode;
}

// The voter is this node before it lost its disk, or another node with the same id. Such a rival keeps its
// seat while it restarts, like any other voter.
JoinPlan::Step JoinPlan::replace_own_disk(const std::vector<Voter>& voters, const Voter& old,
                                          bool has_own_address, int64_t now_ms) {
  const int64_t since = silent_since(old);
  has_met_rival_ = has_met_rival_ || (old.last_fetch_timestamp >= 0 && since > started_ms_);
  int64_t due = since + (has_own_address ? kGoneFromAddressMs : kGoneMs);
  if (has_met_rival_)
    due = options_.replace_after_ms > 0 ? since + std::max(options_.replace_after_ms, kAliveMs) : INT64_MAX;
  // The leader may not have noticed yet that other voters have ended together with the old disk.
  const auto running =
      std::ranges::count_if(voters, [&](const Voter& one) { return &one != &old && is_heard(one); });
  if (static_cast<size_t>(running) <= (voters.size() - 1) / 2)
    due = std::max(due, now_ms + kGoneFromAddressMs / 4);
  if (now_ms >= due) return {.changes = {Change::kRemove, Change::kAdd}, .old = old};
  // A rival is seen only if the leader is asked while it runs.
  Step step{.again_ms = has_met_rival_ ? due : std::min(due, now_ms + kGoneFromAddressMs / 4)};
  if (has_met_rival_)
    step.note = fmt::format("another node with node.id {} is already a voter", old.replica_id);
  return step;
}

JoinPlan::Step JoinPlan::take_free_seat(const std::vector<Voter>& voters, const Racks& racks,
                                        int64_t now_ms) {
  if (!free_since_ms_) free_since_ms_ = now_ms;
  const int64_t due = *free_since_ms_ + (others_come_first(voters, nullptr, racks) ? kHeadStartMs : 0);
  if (now_ms < due) return {.again_ms = due};
  return {.changes = {Change::kAdd}};
}

// The new voter comes first, so that the quorum never gets smaller.
JoinPlan::Step JoinPlan::replace_lost(const std::vector<Voter>& voters, bool too_many, const Racks& racks,
                                      int64_t now_ms) const {
  Step step;
  if (options_.replace_after_ms <= 0) return step;
  const int64_t delay = std::max(options_.replace_after_ms, kAliveMs);
  for (const Voter& voter : voters) {
    const bool waits = !too_many && others_come_first(voters, &voter, racks);
    const int64_t due = silent_since(voter) + (waits ? 2 * delay : delay);
    if (due >= step.again_ms) continue;
    step.again_ms = due;
    step.old = voter;
  }
  if (now_ms < step.again_ms) return {.again_ms = step.again_ms};
  step.changes = too_many ? std::vector{Change::kRemove} : std::vector{Change::kAdd, Change::kRemove};
  return step;
}

// Returns true if another rack has fewer voters than this node's. Then a seat there survives more failures.
bool JoinPlan::others_come_first(const std::vector<Voter>& voters, const Voter* lost,
                                 const Racks& racks) const {
  if (options_.rack.empty()) return false;
  std::map<std::string_view, int> seats;
  for (const auto& [node, rack] : racks) seats.try_emplace(rack, 0);
  for (const Voter& voter : voters) {
    const auto rack = racks.find(voter.replica_id);
    if (&voter != lost && rack != racks.end()) ++seats[rack->second];
  }
  const int own = seats[options_.rack];
  return std::ranges::any_of(seats, [own](const auto& rack) { return rack.second < own; });
}

}  // namespace tributary::broker
