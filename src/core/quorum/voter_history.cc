#include "voter_history.h"

#include <algorithm>

namespace tributary::quorum {

void VoterHistory::begin(Offset end, VoterSet set) {
  sets_.assign(1, {end, std::move(set)});
  read_to_ = end;
}

Status VoterHistory::follow(const MetadataStore& store) {
  const Offset end = store.log().end_offset();
  while (sets_.size() > 1 && sets_.back().from > end) sets_.pop_back();
  const Offset from = std::min(read_to_, end);
  read_to_ = end;
  return store.read_batches(from, end, [this](const wire::BatchView& batch) -> Status {
    if (!batch.is_control()) return {};
    TRIBUTARY_ASSIGN(ControlBatch control, read_control_batch(batch));
    if (!control.kraft_version && !control.voters) return {};
    VoterSet set = latest();
    if (control.kraft_version) set.kraft_version = *control.kraft_version;
    if (control.voters) set.voters = std::move(control.voters);
    sets_.push_back({batch.next_offset(), std::move(set)});
    return {};
  });
}

void VoterHistory::forget_before(Offset offset) {
  while (sets_.size() > 1 && sets_[1].from <= offset) sets_.erase(sets_.begin());
}

const VoterSet& VoterHistory::at(Offset end) const {
  auto entry = sets_.rbegin();
  while (entry->from > end && std::next(entry) != sets_.rend()) ++entry;
  return entry->set;
}

bool VoterHistory::may_hold(const VoterKey& voter, Offset committed) const {
  for (auto entry = sets_.rbegin(); entry != sets_.rend(); ++entry) {
    const auto& voters = entry->set.voters;
    if (voters && std::ranges::find(*voters, voter, key_of) != voters->end()) return true;
    if (entry->from <= committed) return false;
  }
  return false;
}

}  // namespace tributary::quorum
