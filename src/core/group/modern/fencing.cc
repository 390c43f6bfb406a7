// Who counts as a member: ids, epochs and deadlines.
#include <fmt/format.h>

#include "modern/modern_group.h"

namespace tributary::group {

Checked<ModernMember*> ModernGroup::identify(std::string_view id,
                                             const std::optional<std::string_view>& instance_id) const {
  ModernMember* member = instance_id ? find_static(instance_id) : find(id);
  if (member == nullptr)
    return refusal(ErrorCode::kUnknownMemberId,
                   fmt::format("Group {} has no member {}.", id_, instance_id.value_or(id)));
  if (member->id == id) return member;
  return refusal(ErrorCode::kFencedInstanceId,
                 fmt::format("Member {} has taken over the instance id {}.", member->id, *instance_id));
}

Checked<ModernMember*> ModernGroup::succeed(ModernMember& earlier, std::string_view id, bool is_classic) {
  ModernMember* known = find(id);
  const bool is_released = is_classic || earlier.profile.classic || earlier.progress.epoch == kAwayEpoch;
  if (known == &earlier && !is_released) return known;  // it was fenced, or has missed the response
  if (!is_released || (known != nullptr && known != &earlier)) {
    return refusal(ErrorCode::kUnreleasedInstanceId,
                   fmt::format("Member {} at {} still has the instance id {}.", earlier.id,
                               earlier.profile.client_host, *earlier.profile.instance_id));
  }
  ModernMember estate = earlier;
  estate.progress.epoch = estate.progress.previous_epoch = kJoinEpoch;
  erase(earlier);
  ModernMember& heir = add(id, std::move(estate.profile), std::move(estate.progress));
  set_target(heir, std::move(estate.target));
  return &heir;
}

Checked<void> ModernGroup::let_go(std::string_view id, const std::optional<std::string_view>& instance_id,
                                  int32_t epoch) {
  const auto found = identify(id, instance_id);
  TRIBUTARY_CHECKED(found);
  if (ModernMember* member = *found; epoch == kLeaveEpoch) {
    remove({&member, 1});
  } else {
    Progress away = member->progress;
    away.epoch = kAwayEpoch;
    away.revoking.clear();
    for (Slot& slot : away.assigned) slot.since = 0;
    member->rebalance_deadline_ms = kNoDeadline;
    set_progress(*member, std::move(away));
  }
  return {};
}

Checked<void> ModernGroup::check_room(int32_t limit) const {
  if (std::ssize(members_) < limit) return {};
  return refusal(ErrorCode::kGroupMaxSizeReached,
                 fmt::format("Group {} is full: group.{}.max.size is {}.", id_, type_name(type_), limit));
}

// A member with the previous epoch has missed a response. That is harmless if it owns nothing that it has
// lost.
Checked<void> ModernGroup::check_epoch(const ModernMember& member, int32_t epoch, const Owned& owned) {
  const Progress& known = member.progress;
  if (epoch == known.epoch) return {};
  if (epoch < known.epoch && epoch == known.previous_epoch && owned &&
      std::ranges::includes(known.assigned, *owned))
    return {};
  return refusal(
      ErrorCode::kFencedMemberEpoch,
      fmt::format("The member's epoch is {}, not {}. It has to give up its assignment and join again.",
                  known.epoch, epoch));
}

ErrorCode ModernGroup::check_commit(const RequestInfo& info, const wire::OffsetCommitRequest& request) const {
  constexpr int16_t kMemberEpochSince = 9;
  const int32_t epoch = request.generation_id_or_member_epoch;
  if (epoch < 0 && members_.empty()) return ErrorCode::kNone;
  // Producers before KIP-447 do not name their consumer.
  if (info.transaction && epoch == -1 && request.member_id.empty() && !request.group_instance_id)
    return ErrorCode::kNone;
  const ModernMember* member = find(request.member_id);
  if (member == nullptr) return ErrorCode::kUnknownMemberId;
  const bool knows_epochs = !member->profile.classic && info.version >= kMemberEpochSince;
  if (!knows_epochs && !member->profile.classic && !info.transaction) return ErrorCode::kUnsupportedVersion;
  if (epoch == member->progress.epoch || (epoch < member->progress.epoch && held_since(*member, request)))
    return ErrorCode::kNone;
  return knows_epochs ? ErrorCode::kStaleMemberEpoch : ErrorCode::kIllegalGeneration;
}

// An older epoch is good for partitions that the member has had ever since (KIP-1251).
bool ModernGroup::held_since(const ModernMember& member, const wire::OffsetCommitRequest& request) const {
  const Slots held = either(member.progress.assigned, member.progress.revoking);
  for (const auto& topic : request.topics) {
    const Uuid source = source_of(topic.name);
    const int32_t count = environment_.partition_count(topic.name);
    for (const auto& partition : topic.partitions) {
      const Slot slot{source, partition.partition_index};
      if (slot.partition < 0 || slot.partition >= count) continue;  // it gets an error of its own
      const auto at = std::ranges::lower_bound(held, slot);
      if (at == held.end() || *at != slot || at->since > request.generation_id_or_member_epoch) return false;
    }
  }
  return true;
}

ErrorCode ModernGroup::check_fetch(const std::optional<std::string_view>& member_id, int32_t epoch) const {
  if (member_id.value_or("").empty() && epoch < 0) return ErrorCode::kNone;
  const ModernMember* member = find(member_id.value_or(""));
  if (member == nullptr) return ErrorCode::kUnknownMemberId;
  if (epoch == member->progress.epoch) return ErrorCode::kNone;
  return member->profile.classic ? ErrorCode::kIllegalGeneration : ErrorCode::kStaleMemberEpoch;
}

void ModernGroup::renew_session(ModernMember& member) {
  const auto& classic = member.profile.classic;
  member.session_deadline_ms =
      environment_.monotonic_ms() + (classic ? classic->session_timeout_ms : settings_.session_timeout_ms);
  next_deadline_ms_ = std::min(next_deadline_ms_, member.session_deadline_ms);
}

// One that is running goes on.
void ModernGroup::begin_rebalance_timeout(ModernMember& member) {
  if (member.rebalance_deadline_ms != kNoDeadline) return;
  member.rebalance_deadline_ms = environment_.monotonic_ms() + member.profile.rebalance_timeout_ms;
  next_deadline_ms_ = std::min(next_deadline_ms_, member.rebalance_deadline_ms);
}

void ModernGroup::expire_members() {
  const int64_t now_ms = environment_.monotonic_ms();
  std::vector<ModernMember*> late;
  next_deadline_ms_ = kNoDeadline;
  for (const auto& [id, member] : members_) {
    const int64_t deadline_ms = std::min(member->session_deadline_ms, member->rebalance_deadline_ms);
    if (deadline_ms <= now_ms) {
      late.push_back(member.get());
    } else {
      next_deadline_ms_ = std::min(next_deadline_ms_, deadline_ms);
    }
  }
  if (late.empty()) return;
  const ModernMember& first = *late.front();
  environment_.report(fmt::format("group {:?} removes member {:?} at {} after its {} timeout{}", id_,
                                  first.id, first.profile.client_host,
                                  first.session_deadline_ms <= now_ms ? "session" : "rebalance",
                                  late.size() > 1 ? fmt::format(", and {} more", late.size() - 1) : ""));
  probe_.expired_members.add_unshared(late.size());
  remove(late);
}

}  // namespace tributary::group
