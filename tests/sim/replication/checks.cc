// What must hold of a ReplicationRun, at all times and once all faults are healed.
#include <fmt/format.h>

#include <cstdio>

#include "sim/replication/node.h"

namespace tributary::sim {

void ReplicationRun::observe_all() {
  for (auto& node : nodes_) {
    if (node->up() && node->is_down_in_call()) {
      seen(Seen::kCutsWithinCalls);
      end(*node, true);
    }
    for (size_t at = 0; at < profile_.partitions && !failed_ && node->up(); ++at) observe(*node, at);
  }
}

// After an unclean election a follower shows what was committed before, until its leader has told it
// otherwise; and who leads by one shows what it was told as a follower and may not have synced.
void ReplicationRun::observe(Node& node, size_t at) {
  const replica::Partition* partition = node.find(at);
  if (partition == nullptr || node.disk().is_broken()) return;
  const Offset visible = partition->high_watermark();
  const auto& log = partition->log();
  Node::Shown& shown = node.shown[at];
  const auto who = [&] { return fmt::format("node {}: partition {}", raw(node.self()), at); };
  if (visible > log.end_offset() || visible < log.start_offset())
    return fail(fmt::format("{}: high watermark {} is outside of {} to {}", who(), visible,
                            log.start_offset(), log.end_offset()));
  // A copy without records may yet begin within its source's first batch.
  const bool empty = log.start_offset() == log.end_offset();
  const bool has_shown = !std::exchange(shown.empty, empty) || !empty;
  if (partition->is_leader() && shown.epoch == partition->leader_epoch() && has_shown &&
      visible < shown.high_watermark)
    return fail(
        fmt::format("{}: high watermark went back from {} to {}", who(), shown.high_watermark, visible));
  if (trace_ > 0 && visible != shown.high_watermark)
    trace(fmt::format("{} shows up to {} of {}", who(), visible, log.end_offset()));
  const bool unclean = profile_.unclean || !newest().partitions[at].unclean.empty();
  if (unclean && shown.epoch != partition->leader_epoch()) shown.checked = visible;
  shown.epoch = partition->leader_epoch();
  shown.high_watermark = visible;
  if (visible <= shown.checked || (unclean && !partition->is_leader())) return;
  const Content content = node.content(at, shown.checked, visible);
  const Offset from = std::max(shown.checked, log.start_offset());
  if (const auto differs = history_[at].show(shown.epoch, content, from, visible))
    return fail(
        fmt::format("{} has something else below its high watermark {}, at {}", who(), visible, *differs));
  shown.checked = visible;
  check_in_sync(at);
}

// All that the leader has committed is on every replica that might lead in its place.
void ReplicationRun::check_in_sync(size_t at) {
  const PartitionRevision& now = newest().partitions[at];
  if (now.leader == kNoNode || !node(now.leader).up()) return;
  const auto* leader = node(now.leader).find(at);
  if (leader == nullptr || !leader->is_leader() || leader->leader_epoch() != now.state.leader_epoch) return;
  if (leader->high_watermark() == leader->log().start_offset()) return;
  for (const NodeId id : now.state.isr) {
    const auto* replica = node(id).up() ? node(id).find(at) : nullptr;
    const auto active = newest().active.find(id);
    if (replica == nullptr || active == newest().active.end()) continue;
    if (active->second != node(id).broker_epoch()) continue;
    if (replica->log().end_offset() < leader->high_watermark())
      return fail(fmt::format("partition {}: node {} is in sync up to {}, its leader shows {}", at, raw(id),
                              replica->log().end_offset(), leader->high_watermark()));
  }
}

void ReplicationRun::check_leader(Node& node, size_t at) {
  if (node.disk().is_broken()) return;
  const Content has = node.content(at, 0, INT64_MAX);
  const LeaderEpoch epoch = node.find(at)->leader_epoch();
  // What it has not synced it may lose again.
  const Offset sure = profile_.synced ? node.find(at)->log().recovery_point() : INT64_MAX;
  history_[at].lead_after_unclean(newest().partitions[at].unclean_before(epoch), node.content(at, 0, sure));
  if (const auto missing = history_[at].missing(epoch, has))
    fail(fmt::format("node {} leads partition {} without what was acknowledged at {}", raw(node.self()), at,
                     *missing));
}

// ---- the end

// From a client that tries again: what the controller was asked for before all was healed may come late, and
// a process whose disk was broken may end then.
void ReplicationRun::check_takes_records(size_t at) {
  const auto leader = [&]() -> Node* {
    const NodeId id = newest().partitions[at].leader;
    return id != kNoNode && node(id).up() && node(id).find(at) != nullptr ? &node(id) : nullptr;
  };
  check_leader(*leader(), at);
  const uint64_t before = counts_.of(Seen::kAcknowledged);
  const int64_t begin = now_;
  for (; now_ < begin + 2000 && counts_.of(Seen::kAcknowledged) == before && !failed_; world_.turn()) {
    if (Node* leads = leader(); leads != nullptr && (now_ - begin) % 200 == 0)
      leads->append(at, replica::Acks::kAll);
  }
  if (counts_.of(Seen::kAcknowledged) == before && !failed_) fail("a healed partition takes no records");
}

bool ReplicationRun::alike() {
  for (auto& node : nodes_) {
    if (!node->up() || !node->is_current()) return false;
  }
  for (size_t at = 0; at < profile_.partitions; ++at) {
    if (!alike(at)) return false;
  }
  return true;
}

bool ReplicationRun::alike(size_t at) {
  const PartitionRevision& now = newest().partitions[at];
  if (now.leader == kNoNode || now.state.isr.size() < now.state.replicas.size() || now.is_moving())
    return false;
  auto* leader = node(now.leader).find(at);
  if (leader == nullptr || !leader->is_leader()) return false;
  for (const NodeId id : now.state.replicas) {
    const auto* replica = node(id).find(at);
    if (replica == nullptr || replica->high_watermark() != replica->log().end_offset()) return false;
    // Where a log begins its leader tells while there is something to tell, and a leader may begin before it;
    // what was deleted may come back with a crash.
    const Offset start =
        std::max({replica->log().start_offset(), leader->log().start_offset(), history_[at].deleted_below()});
    if (node(id).content(at, start, INT64_MAX) != node(now.leader).content(at, start, INT64_MAX))
      return false;
  }
  return true;
}

void ReplicationRun::describe() {
  for (size_t at = 0; at < profile_.partitions; ++at) describe(at);
}

void ReplicationRun::describe(size_t at) {
  const PartitionRevision& now = newest().partitions[at];
  std::string text =
      fmt::format("partition {}: leader {} epoch {}, {} replicas, {} in sync, {} coming, {} going\n", at,
                  raw(now.leader), raw(now.state.leader_epoch), now.state.replicas.size(),
                  now.state.isr.size(), now.adding.size(), now.removing.size());
  for (auto& node : nodes_) {
    const auto* partition = node->up() ? node->find(at) : nullptr;
    text += fmt::format("  node {}: {}, metadata {}", raw(node->self()), node->up() ? "up" : "down",
                        node->up() && node->is_current() ? "current" : "behind");
    if (partition != nullptr) {
      const auto& log = partition->log();
      text += fmt::format(
          ", epoch {} {}, log from {} to {}, synced to {}, high watermark {}", raw(partition->leader_epoch()),
          partition->is_leader() ? "leads" : fmt::format("follows {}", raw(partition->leader())),
          log.start_offset(), log.end_offset(), log.recovery_point(), partition->high_watermark());
    }
    for (const auto& [base, print] : partition != nullptr ? node->content(at, 0, INT64_MAX) : Content{})
      text += fmt::format(" {}:{:04x}", base, print.hash & 0xffff);
    text += "\n";
  }
  std::fputs(text.c_str(), stderr);
}

}  // namespace tributary::sim
