#include "tributary/archive/lineage.h"

#include <algorithm>

namespace tributary::archive {

Lineage::Lineage(const Epochs& epochs, LeaderEpoch leader) : leader_(leader) {
  if (leader == kNewestEpoch) leader_ = epochs.empty() ? LeaderEpoch{0} : epochs.rbegin()->first;
  // The epochs of the leader's log: each ends where the next begins.
  Offset until = INT64_MAX;
  shared_[leader_] = {until, leader_};
  for (auto at = epochs.find(leader_); at != epochs.end(); at = epochs.find(at->second.previous)) {
    until = std::min(until, at->second.offset);
    shared_[at->second.previous] = {until, at->second.previous};
  }
  // The others branch off from one of those.
  for (const auto& [epoch, start] : epochs) {
    const Shared before = shared_with(start.previous);
    shared_.try_emplace(epoch, Shared{std::min(before.until, start.offset), before.epoch});
  }
}

Lineage::Shared Lineage::shared_with(LeaderEpoch other) const {
  const auto known = shared_.find(other);
  return known == shared_.end() ? Shared{INT64_MAX, other} : known->second;
}

std::map<LeaderEpoch, Offset> Lineage::epoch_ends() const {
  std::map<LeaderEpoch, Offset> ends;
  for (const auto& [epoch, shared] : shared_)
    if (epoch < leader_ && shared.epoch == epoch) ends.emplace(epoch, shared.until);
  return ends;
}

}  // namespace tributary::archive
