// From a new group epoch to a target assignment, and each member's way to its target.
#include "modern/modern_group.h"

namespace tributary::group {

bool ModernGroup::follow_cluster() {
  const int64_t revision = environment_.revisions().cluster;
  if (std::exchange(cluster_revision_, revision) == revision) return false;
  settings_ = environment_.settings(type_, id_);
  return true;
}

void ModernGroup::raise_epoch() {
  if (epoch_ < INT32_MAX) ++epoch_;
  probe_.of(type_).rebalances.add_unshared();
  write_epoch();
}

// A large assignment takes several batches, and the log may end after any of them. So all losses are written
// before any gain, which keeps each slot in at most one target, and the epoch comes last.
void ModernGroup::assign_if_due() {
  if (target_epoch_ >= epoch_) return;
  const TimestampMs now = environment_.wall_ms();
  if (now >= assigned_at_ && now - settings_.assignment_interval_ms < assigned_at_) return;
  std::vector<ModernMember*> all;
  all.reserve(members_.size());
  for (const auto& [id, member] : members_) all.push_back(member.get());
  std::vector<Slots> targets = assign(all);
  for (size_t i = 0; i < all.size(); ++i) {
    if (std::ranges::includes(targets[i], all[i]->target)) continue;
    end_change();
    set_target(*all[i], both(all[i]->target, targets[i]));
  }
  for (size_t i = 0; i < all.size(); ++i) {
    if (targets[i] == all[i]->target) continue;
    end_change();
    set_target(*all[i], std::move(targets[i]));
  }
  target_epoch_ = epoch_;
  assigned_at_ = now;
  reconciled_ = 0;
  write_target_epoch();
  end_change();
}

bool ModernGroup::is_reconciled(const ModernMember& member) const {
  return member.progress.state == MemberState::kStable && member.progress.epoch == target_epoch_;
}

// A slot is active in one member. A process of Streams has a task in one role, since it has one directory for
// it.
bool ModernGroup::is_held(const Slot& slot, const ModernMember& wanting) const {
  for (const Role role : {Role::kActive, Role::kStandby, Role::kWarmup}) {
    const bool is_exclusive = role == Role::kActive && slot.role == Role::kActive;
    for (auto [at, end] = holders_.equal_range({slot.source, slot.partition, role}); at != end; ++at) {
      if (at->second == &wanting) continue;
      if (is_exclusive || at->second->profile.process_id == wanting.profile.process_id) return true;
    }
  }
  return false;
}

bool ModernGroup::reconcile(ModernMember& member, const Slots& target, const Owned& owned) {
  const auto still_owns = [&](const Slots& slots) { return !(owned ? both(slots, *owned) : slots).empty(); };
  const Progress& now = member.progress;
  if (still_owns(now.revoking)) return false;
  Progress next{now.epoch, now.epoch, MemberState::kUnrevoked, both(now.assigned, target),
                without(now.assigned, target)};
  if (!still_owns(next.revoking)) {
    Slots gained = without(target, next.assigned);
    const bool waits = std::erase_if(gained, [&](const Slot& slot) { return is_held(slot, member); }) > 0;
    for (Slot& slot : gained) slot.since = target_epoch_;
    next = {target_epoch_, now.epoch, waits ? MemberState::kUnreleased : MemberState::kStable,
            either(next.assigned, gained)};
  }
  const bool changes = next.assigned != now.assigned;
  if (!changes && next.epoch == now.epoch && next.state == now.state) return false;
  member.rebalance_deadline_ms = kNoDeadline;
  if (next.state == MemberState::kUnrevoked) begin_rebalance_timeout(member);
  set_progress(member, std::move(next));
  return changes;
}

// A member that waits for slots asks sooner, or it would get them a whole interval after they were given up.
// A millisecond for each waiting member keeps these heartbeats at about a thousand a second.
int32_t ModernGroup::heartbeat_interval_ms(const ModernMember& member) const {
  if (member.progress.state != MemberState::kUnreleased && member.awaited_epoch <= target_epoch_)
    return settings_.heartbeat_interval_ms;
  const int64_t waiting = unreleased_ + epoch_ - target_epoch_;
  return static_cast<int32_t>(
      std::min<int64_t>(std::max<int64_t>(waiting, kSoonestHeartbeatMs), settings_.heartbeat_interval_ms));
}

}  // namespace tributary::group
