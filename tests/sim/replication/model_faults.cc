// What happens to the processes and the network of a ReplicationRun, and what its controller makes of it.
#include <fmt/format.h>

#include <algorithm>

#include "sim/replication/node.h"

namespace tributary::sim {

void ReplicationRun::play_faults() {
  const auto now = [this](uint64_t one_in) { return happens(random_, one_in); };
  if (now(profile_.move_leader)) {
    controller_.move_leader(any_partition(), random_);
    if (random_.one_in(4)) any_node().stall_metadata_for(100 + static_cast<int64_t>(random_.below(300)));
  }
  if (now(profile_.reassignment)) move_replicas();
  if (now(profile_.deletion)) delete_records();
  if (now(profile_.kill)) kill(any_node());
  if (profile_.synced && now(profile_.power_of_all)) {
    for (auto& node : nodes_) end(*node, true);
  }
  if (!profile_.synced && now(profile_.machine_lost)) lose_machine(any_node());
  if (profile_.synced && now(profile_.kill)) cut_power_within_a_call(any_node());
  if (now(profile_.clean_stop)) stop_cleanly(any_node());
  if (now(profile_.fenced_alive)) fence_alive(any_node());
  if (now(profile_.link_cut)) cut_link();
  if (now(profile_.pause)) pause(any_node());
  play_local_faults();
}

// ---- ends and starts

void ReplicationRun::kill(Node& node) {
  const bool power = profile_.synced && !random_.one_in(3);
  if (node.up()) end(node, power);
}

void ReplicationRun::on_crash(Node& node, bool) {
  after(30 + static_cast<int64_t>(random_.below(60)), [this, id = node.self(), epoch = node.broker_epoch()] {
    if (this->node(id).broker_epoch() == epoch) controller_.fence(id);
  });
  restart(node, 300);
}

void ReplicationRun::restart(Node& node, int64_t within) {
  after(5 + static_cast<int64_t>(random_.below(static_cast<uint64_t>(within))), [&node] {
    if (!node.up()) node.start();
  });
}

// Of a topic that does not sync, one machine at a time may be lost: what was acknowledged is on all others in
// sync, as long as one of those is left that may lead.
bool ReplicationRun::may_lose(const Node& node) const {
  return std::ranges::all_of(controller_.now().partitions, [&](const PartitionRevision& partition) {
    const auto& state = partition.state;
    const bool all = state.isr.size() == state.replicas.size() && state.isr.size() > 1;
    return !partition.is_replica(node.self()) || all;
  });
}

void ReplicationRun::lose_machine(Node& node) {
  if (!node.up() || !may_lose(node)) return;
  seen(Seen::kMachinesLost);
  node.stop(Node::End::kPower);
  controller_.fence(node.self());
  restart(node, 100);
}

void ReplicationRun::stop_cleanly(Node& node) {
  if (!node.up() || node.is_stopping()) return;
  node.begin_stop();
  controller_.fence(node.self());
  to_node(node, 5 + static_cast<int64_t>(random_.below(40)), [this, &node, mine = node.incarnation()] {
    if (!node.up() || node.incarnation() != mine) return;
    seen(Seen::kCleanStops);
    node.stop(Node::End::kClean);
    restart(node, 200);
  });
}

// Its heartbeats do not arrive.
void ReplicationRun::fence_alive(Node& node) {
  if (!node.up() || node.is_stopping()) return;
  controller_.fence(node.self());
  seen(Seen::kFencedAlive);
  after(30 + static_cast<int64_t>(random_.below(100)), [this, &node, mine = node.incarnation()] {
    if (node.up() && node.incarnation() == mine && !node.is_stopping())
      controller_.unfence(node.self(), node.broker_epoch());
  });
}

void ReplicationRun::pause(Node& node) {
  if (!node.up() || node.is_paused()) return;
  const auto length = 20 + static_cast<int64_t>(random_.below(600));
  seen(Seen::kPauses);
  trace(fmt::format("node {} stops for {} ms", raw(node.self()), length));
  node.pause_for(length);
  after(100, [this, &node, mine = node.incarnation()] {
    if (node.is_paused() && node.incarnation() == mine) controller_.fence(node.self());
  });
}

// ---- links and moves

void ReplicationRun::cut_link() {
  const NodeId from = any_node().self(), to = any_node().self();
  seen(Seen::kLinksCut);
  trace(fmt::format("node {} does not reach {}", raw(from), raw(to)));
  cut_until_[{from, to}] = now_ + 20 + static_cast<int64_t>(random_.below(400));
}

void ReplicationRun::move_replicas() {
  const size_t at = any_partition();
  if (random_.one_in(5)) return controller_.cancel_reassignment(at);
  controller_.reassign(at, random_);
  const auto& now = controller_.now().partitions[at];
  trace(fmt::format("partition {} moves: {} replicas, {} new, {} to go", at, now.state.replicas.size(),
                    now.adding.size(), now.removing.size()));
}

}  // namespace tributary::sim
