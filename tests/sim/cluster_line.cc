#include "cluster_line.h"

namespace tributary::sim {

void ClusterLine::deliver(QuorumNode& to, const SimWorld::Event& serve) {
  if (run_.is_lost(from_, to)) return;
  const bool straggles = !run_.is_healing() && run_.happens(straggling_);
  const auto held_up = static_cast<int64_t>(straggles ? run_.random().below(kLongestStraggleMs) : 0);
  run_.after(run_.latency() + held_up, [this, &to, serve] { when_awake(to, serve); });
}

void ClusterLine::finish(uint64_t number, const SimWorld::Event& take) {
  when_awake(from_, [this, number, take] {
    if (awaited_ != number) return;
    awaited_.reset();
    take();
  });
}

void ClusterLine::when_awake(QuorumNode& node, const SimWorld::Event& event) {
  if (!node.is_paused()) return event();
  run_.after(10, [this, &node, event] { when_awake(node, event); });
}

}  // namespace tributary::sim
