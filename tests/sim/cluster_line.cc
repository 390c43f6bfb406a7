#include "cluster_line.h"

namespace tributary::sim {

void ClusterLine::deliver(uint64_t number, QuorumNode& to, const SimWorld::Event& serve) {
  if (run_.is_lost(from_, to)) return;
  const auto arrive = [this, number, serve] {
    if (number < served_) return;
    served_ = number;
    serve();
  };
  run_.after(run_.latency(), [this, &to, arrive] { when_awake(to, arrive); });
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
