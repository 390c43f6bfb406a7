#include "sim/controller/process.h"

#include "core/control/controller/snapshot_records.h"
#include "sim/controller/run.h"

namespace tributary::sim {

ControllerProcess::ControllerProcess(ControllerRun& run, QuorumNode& node, uint64_t seed)
    : run_(run), node_(node), id_(node.id()), random_(seed) {}

void ControllerProcess::open(quorum::RaftNode& raft) {
  control::QuorumControllerOptions options;
  options.node_id = id_;
  options.cluster_id = "cluster";
  options.values = run_.values();
  options.replace_after_ms = run_.setup().replace_after_ms;
  options.random = &random_;
  options.on_note = [this](const std::string& note) {
    if (note.find("takes over the replicas") != std::string::npos)
      run_.seen(ControllerSeen::kBrokersReplaced);
    run_.trace(fmt::format("node {}: {}", raw(id_), note));
  };
  controller_ = std::make_unique<control::QuorumController>(std::move(options), raft);
}

void ControllerProcess::run(quorum::Moment now) {
  follow_leadership(now);
  controller_->tick(now);
  controller_->check_invariants();
  for (const auto& broker : controller_->take_suspects(now)) run_.call_at(node_, *broker);
}

void ControllerProcess::follow_leadership(quorum::Moment now) {
  const bool leads = leader_.leader == id_;
  if (controller_->is_active() && (!leads || leader_.epoch != active_epoch_)) controller_->deactivate();
  if (!leads || controller_->is_active()) return;
  if (!follower_.publish()) return run_.fail(fmt::format("node {} has no image to lead with", raw(id_)));
  active_epoch_ = leader_.epoch;
  run_.seen(ControllerSeen::kActivations);
  controller_->activate(follower_.image(), follower_.in_transaction(), now);
}

uint64_t ControllerProcess::digest() const { return run_.history().number_of(follower_.image()); }

Status ControllerProcess::write_snapshot(const std::function<Status(ByteView)>& take) const {
  return control::write_image(*follower_.image(), take);
}

Status ControllerProcess::on_snapshot(const quorum::SnapshotContent& snapshot) {
  run_.seen(ControllerSeen::kSnapshots);
  TRIBUTARY_TRY(follower_.on_snapshot(snapshot));
  return follower_.publish();
}

Status ControllerProcess::on_commit(const quorum::CommittedBatch& batch) {
  TRIBUTARY_TRY(follower_.on_commit(batch));
  TRIBUTARY_TRY(follower_.publish());
  run_.history().add(follower_.image());
  if (controller_) controller_->on_commit(batch.last_offset);
  return {};
}

Status ControllerProcess::on_leader(quorum::LeaderAndEpoch leader) {
  leader_ = leader;
  return {};
}

}  // namespace tributary::sim
