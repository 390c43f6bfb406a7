#include "sim/replication/run.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/replication/node.h"

namespace tributary::sim {

ReplicationRun::ReplicationRun(SimWorld& world, const Profile& profile)
    : world_(world),
      random_(world.random),
      now_(world.now),
      healing_(world.healing),
      failed_(world.failed),
      trace_(world.trace_level),
      profile_(profile),
      controller_({profile.nodes, profile.partitions, static_cast<size_t>(profile.min_isr),
                   profile.eligible_leaders, profile.unclean},
                  counts_),
      history_(profile_.partitions) {
  for (int i = 1; i <= profile_.nodes; ++i) nodes_.push_back(std::make_unique<Node>(*this, NodeId{i}));
  world.add(*this);
}

ReplicationRun::~ReplicationRun() = default;

void ReplicationRun::fail(const std::string& why) { world_.fail(why); }

void ReplicationRun::trace(const std::string& what) const { world_.trace(what); }

// ---- time

// A process that is paused finds what came meanwhile when it goes on.
void ReplicationRun::to_node(Node& node, int64_t delay, Event event) {
  after(delay, [this, &node, event = std::move(event)] {
    node.is_paused() ? to_node(node, node.wakes_in(), event) : event();
  });
}

void ReplicationRun::live() {
  for (auto& node : nodes_) {
    if (node->up() && !node->is_paused()) node->tick();
  }
  if (healing_) return;
  if (random_.one_in(2)) produce();
  play_faults();
}

void ReplicationRun::check() {
  observe_all();
  trace_metadata();
}

void ReplicationRun::trace_metadata() {
  const auto ids = [](const std::vector<NodeId>& nodes) {
    std::vector<int> numbers;
    numbers.reserve(nodes.size());
    for (const NodeId id : nodes) numbers.push_back(raw(id));
    return fmt::format("{}", fmt::join(numbers, " "));
  };
  for (; trace_ > 0 && traced_ + 1 < revisions().size(); ++traced_) {
    const auto& before = revisions()[traced_].partitions;
    const auto& after = revisions()[traced_ + 1].partitions;
    for (size_t at = 0; at < after.size(); ++at) {
      const auto& state = after[at].state;
      if (state.partition_epoch == before[at].state.partition_epoch) continue;
      trace(fmt::format("controller: partition {} led by {} in epoch {}{}, in sync {} of {}, eligible {}", at,
                        raw(after[at].leader), raw(state.leader_epoch),
                        after[at].unclean != before[at].unclean ? " (unclean)" : "", ids(state.isr),
                        ids(state.replicas), ids(after[at].eligible)));
    }
  }
}

// ---- messages

int64_t ReplicationRun::message_latency() {
  const bool late = !healing_ && happens(random_, profile_.late);
  if (!late) return latency();
  seen(Seen::kLateRequests);
  return latency() + static_cast<int64_t>(random_.below(500));
}

bool ReplicationRun::lost(NodeId from, NodeId to) {
  const bool gone = cut_until_[{from, to}] > now_ || (!healing_ && happens(random_, profile_.lost));
  if (gone) seen(Seen::kMessagesLost);
  return gone;
}

// To whoever takes itself for the leader.
void ReplicationRun::produce() {
  Node& node = any_node();
  const size_t at = any_partition();
  if (!node.up() || node.is_paused() || node.find(at) == nullptr || !node.find(at)->is_leader()) return;
  node.append(at, random_.one_in(3) ? replica::Acks::kLeader : replica::Acks::kAll);
}

}  // namespace tributary::sim
