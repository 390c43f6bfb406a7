// What happens to the nodes of a ReplicationRun, whoever controls them.
#include <fmt/format.h>

#include "sim/replication/node.h"

namespace tributary::sim {

void ReplicationRun::play_local_faults() {
  const auto now = [this](uint64_t one_in) { return happens(random_, one_in); };
  if (now(profile_.full_disk)) fill_disk(any_node());
  if (now(profile_.slow_disk)) slow_disk(any_node());
  if (now(profile_.metadata_stall)) {
    seen(Seen::kMetadataStalls);
    any_node().stall_metadata_for(50 + static_cast<int64_t>(random_.below(700)));
  }
  if (now(profile_.clock_jump)) {
    seen(Seen::kClockJumps);
    any_node().jump_clock(static_cast<int64_t>(random_.below(6'000'000)) - 3'000'000);
  }
  if (now(profile_.no_descriptors)) run_out_of_descriptors(any_node());
  if (now(profile_.broken_disk)) {
    seen(Seen::kBrokenDisks);
    auto& disk = any_node().disk().memory();
    disk.fail_operations(disk.operations() + random_.below(12), 1 + random_.below(3), Errc::kIo);
  }
}

// ---- ends

void ReplicationRun::end(Node& node, bool power) {
  if (!node.up()) return;
  seen(power ? Seen::kPowerCuts : Seen::kKills);
  node.stop(power ? Node::End::kPower : Node::End::kKilled);
  on_crash(node, power);
}

// Everything fails from some call on; what that call was about is torn.
void ReplicationRun::cut_power_within_a_call(Node& node) {
  if (!node.up()) return;
  auto& disk = node.disk().memory();
  disk.crash_at(disk.operations() + 1 + random_.below(20));
}

// ---- disks

void ReplicationRun::fill_disk(Node& node) {
  auto& disk = node.disk().memory();
  seen(Seen::kFullDisks);
  trace(fmt::format("node {} has little room left", raw(node.self())));
  disk.limit_space(disk.used_space() + random_.below(3000));
  after(50 + static_cast<int64_t>(random_.below(500)), [&disk] { disk.limit_space(UINT64_MAX); });
}

// Calls are refused that say nothing of the disk.
void ReplicationRun::run_out_of_descriptors(Node& node) {
  auto& disk = node.disk().memory();
  seen(Seen::kNoDescriptors);
  trace(fmt::format("node {} has no descriptors left", raw(node.self())));
  disk.fail_operations(disk.operations() + random_.below(12), 1 + random_.below(3), Errc::kNoSpace);
}

void ReplicationRun::slow_disk(Node& node) {
  seen(Seen::kSlowDisks);
  node.slow_disk_for(100 + static_cast<int64_t>(random_.below(500)));
}

// ---- what the operator does

void ReplicationRun::delete_records() {
  Node& one = any_node();
  const size_t at = any_partition();
  const auto& leader = newest().partitions[at];
  if (!one.up() || one.is_paused() || one.find(at) == nullptr || !one.find(at)->is_leader()) return;
  if (leader.leader != one.self()) return;
  world_.check();  // to see them before they go
  if (one.up()) one.delete_records(at);
}

}  // namespace tributary::sim
