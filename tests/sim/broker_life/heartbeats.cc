// The part of the controllers that answers heartbeats and AlterPartition.
#include <algorithm>

#include "sim/broker_life/controller.h"

namespace tributary::sim {

using wire::ErrorCode;

namespace {

bool contains(const std::vector<Uuid>& ids, const Uuid& id) {
  return std::ranges::find(ids, id) != ids.end();
}

}  // namespace

LifeController::Control LifeController::current(NodeId id) const {
  const Soft& soft = soft_.at(id);
  if (soft.shutdown_at >= 0) return Control::kControlledShutdown;
  return soft.fenced ? Control::kFenced : Control::kUnfenced;
}

bool LifeController::leads(NodeId id) const {
  return std::ranges::any_of(partitions_.now().partitions,
                             [&](const auto& partition) { return partition.leader == id; });
}

Offset LifeController::lowest_active() const {
  Offset lowest = INT64_MAX;
  for (const auto& [id, soft] : soft_) {
    if (!soft.fenced && soft.shutdown_at < 0) lowest = std::min(lowest, soft.applied);
  }
  return lowest;
}

LifeController::Control LifeController::next_of_fenced(const RegisteredBroker& broker,
                                                       const wire::BrokerHeartbeatRequest& request) {
  if (request.want_shut_down) {
    counts_.hit(broker.in_controlled_shutdown ? Life::kGrantsAgain : Life::kShutdownFencedBefore);
    return Control::kShutdownNow;
  }
  if (request.want_fence) return Control::kFenced;
  const bool caught_up = request.current_metadata_offset >= broker.record;
  if (!caught_up) counts_.hit(Life::kNotCaughtUp);
  return caught_up || planted_ == Planted::kUnfencesBehind ? Control::kUnfenced : Control::kFenced;
}

LifeController::Control LifeController::next(NodeId id, const RegisteredBroker& broker,
                                             const wire::BrokerHeartbeatRequest& request) {
  switch (current(id)) {
    case Control::kFenced:
      return next_of_fenced(broker, request);
    case Control::kUnfenced:
      if (request.want_fence) return request.want_shut_down ? Control::kShutdownNow : Control::kFenced;
      if (!request.want_shut_down) return Control::kUnfenced;
      if (leads(id)) return Control::kControlledShutdown;
      counts_.hit(Life::kGrantsAtOnce);
      return Control::kShutdownNow;
    case Control::kControlledShutdown:
    case Control::kShutdownNow:
      break;
  }
  const bool granted = !leads(id) && soft_.at(id).shutdown_at <= lowest_active();
  if (!granted) counts_.hit(Life::kSlowGrants);
  return granted ? Control::kShutdownNow : Control::kControlledShutdown;
}

void LifeController::fence(NodeId id, RegisteredBroker& broker, Batch& batch) {
  ++batch.records;
  if (planted_ != Planted::kFencedLeads) batch.records += count_changes([&] { partitions_.fence(id); });
  batch.changes_registration = true;
  broker.fenced = true;
}

void LifeController::enter(NodeId id, RegisteredBroker& broker, Control state, Batch& batch) {
  switch (state) {
    case Control::kFenced:
    case Control::kShutdownNow:
      return fence(id, broker, batch);
    case Control::kUnfenced:
      broker.fenced = false;
      batch.changes_registration = true;
      ++batch.records;
      if (broker.in_controlled_shutdown) return;  // which only another process leaves
      batch.records += count_changes([&] { partitions_.unfence(id, broker.partitions_epoch); });
      return;
    case Control::kControlledShutdown:
      batch.changes_registration |= !broker.in_controlled_shutdown;
      batch.records += broker.in_controlled_shutdown ? 0 : 1;
      broker.in_controlled_shutdown = true;
      batch.records += count_changes([&] { partitions_.fence(id); });
      return;
  }
}

void LifeController::set_offline(RegisteredBroker& broker, const std::vector<Uuid>& offline, Batch& batch) {
  const size_t gone =
      std::erase_if(broker.directories, [&](const Uuid& id) { return contains(offline, id); });
  if (gone == 0) return;
  const bool first = told_offline_.emplace(broker.incarnation, offline.front()).second;
  counts_.hit(first ? Life::kOfflineTold : Life::kOfflineToldAgain);
  batch.changes_registration = true;
  ++batch.records;
}

void LifeController::set_cordoned(RegisteredBroker& broker, const std::optional<std::vector<Uuid>>& cordoned,
                                  Batch& batch) {
  if (!cordoned || *cordoned == broker.cordoned) return;
  counts_.hit(Life::kCordonsTold);
  broker.cordoned = *cordoned;
  batch.changes_registration = true;
  ++batch.records;
}

wire::BrokerHeartbeatResponse LifeController::beat(const wire::BrokerHeartbeatRequest& request) {
  wire::BrokerHeartbeatResponse answer;
  const NodeId id{request.broker_id};
  RegisteredBroker* broker = find(id, request.broker_epoch);
  if (broker == nullptr) {
    answer.error_code = ErrorCode::kStaleBrokerEpoch;
    return answer;
  }
  Batch batch;
  const Control before = current(id), after = next(id, *broker, request);
  if (before != after) enter(id, *broker, after, batch);
  answer.is_fenced = after == Control::kFenced || after == Control::kShutdownNow;
  answer.should_shut_down = after == Control::kShutdownNow;
  answer.is_caught_up = request.current_metadata_offset >= broker->record;
  touch(id, answer.is_fenced, request.current_metadata_offset);
  set_offline(*broker, request.offline_log_dirs, batch);
  set_cordoned(*broker, request.cordoned_log_dirs, batch);
  if (batch.records > 0) commit(batch.records);
  if (batch.changes_registration) replay(id, broker->fenced);
  // The end of the batch that it was in first.
  Soft& soft = soft_[id];
  if (after == Control::kControlledShutdown && soft.shutdown_at < 0) soft.shutdown_at = next_offset_ - 1;
  return answer;
}

wire::BrokerHeartbeatResponse LifeController::refuse_beat(const wire::BrokerHeartbeatRequest& request) {
  wire::BrokerHeartbeatResponse answer;
  answer.error_code = ErrorCode::kRequestTimedOut;
  const NodeId id{request.broker_id};
  if (const RegisteredBroker* broker = find(id, request.broker_epoch))
    touch(id, broker->fenced, request.current_metadata_offset);
  return answer;
}

// Members are checked where SimController checks them, so their epochs become its own.
std::pair<ErrorCode, replica::PartitionRegistration> LifeController::alter_partition(
    NodeId from, int64_t epoch, size_t at, replica::IsrProposal proposal) {
  const RegisteredBroker* leader = find(from, epoch);
  if (leader == nullptr) return {ErrorCode::kStaleBrokerEpoch, {}};
  constexpr int64_t kNoEpoch = -2;
  for (replica::IsrMember& member : proposal.isr) {
    const auto known = brokers_.find(member.id);
    const bool eligible = known != brokers_.end() && known->second.active() &&
                          (member.broker_epoch == -1 || member.broker_epoch == known->second.epoch);
    member.broker_epoch = eligible ? known->second.partitions_epoch : kNoEpoch;
  }
  const size_t before = partitions_.now().partitions[at].state.isr.size();
  auto answer = partitions_.alter_partition(from, leader->partitions_epoch, at, proposal);
  if (answer.first == ErrorCode::kIneligibleReplica) counts_.hit(Life::kIneligible);
  if (answer.first != ErrorCode::kNone) counts_.hit(Life::kRefusedProposals);
  if (log_.back().partitions == partitions_.log().size() - 1) return answer;
  const size_t after = partitions_.now().partitions[at].state.isr.size();
  counts_.hit(after > before ? Life::kExpands : Life::kShrinks);
  commit(1);
  return answer;
}

}  // namespace tributary::sim
