#include "tributary/replica/standing.h"

#include <algorithm>

namespace tributary::replica {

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
