#include "tributary/replica/standing.h"

#include <algorithm>
#include <utility>

namespace tributary::replica {

void Survey::note_answer(NodeId id, bool has_answered, int64_t now_ms) {
  if (has_answered) return forget(id);
  unheard_since_ms_.try_emplace(id, now_ms);
}

bool Survey::note_fenced(NodeId id, Offset offset) {
  if (offset < fenced_at_) return false;
  informed_ = id;
  return std::exchange(fenced_at_, offset) != offset;
}

void Survey::note_no_news(NodeId id) {
  if (informed_ == id) informed_ = kNoNode;
}

Standing Survey::standing(int64_t now_ms) const {
  constexpr int64_t kSilentAfterMs = 2000;
  Standing standing{fenced_at_, {}, {}};
  for (const auto& [id, since_ms] : unheard_since_ms_) {
    standing.unheard.push_back(id);
    if (now_ms - since_ms >= kSilentAfterMs) standing.silent.push_back(id);
  }
  return standing;
}

bool could_take_over(const std::vector<NodeId>& unknown, const InSyncReplicas& replicas, int min_isr) {
  size_t count = 0;
  // Below min.insync.replicas, replicas outside the ISR are eligible too.
  bool electable = replicas.is_under_min(min_isr);
  for (const NodeId id : replicas.state().replicas) {
    if (std::ranges::find(unknown, id) == unknown.end()) continue;
    ++count;
    electable |= replicas.is_member(id);
  }
  return electable && count >= replicas.effective_min(min_isr);
}

}  // namespace tributary::replica
