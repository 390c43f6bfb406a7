// The members of a modern group, their indexes and their records.
#include "modern/modern_group.h"

#include "modern/messages.h"
#include "tributary/base/assert.h"
#include "tributary/wire/records/consumer_group.h"

namespace tributary::group {

// Those of share groups and streams groups have the same fields.
using TargetEpochValue = wire::consumer_group::ConsumerGroupTargetAssignmentMetadataValue;

ModernGroup::ModernGroup(GroupType type, const RecordTypes& types, const Context& context)
    : id_(context.id),
      config_(context.config),
      environment_(context.environment),
      settings_(environment_.settings(type, id_)),
      type_(type),
      types_(types),
      probe_(context.probe) {}

bool ModernGroup::restore(const StoredRecords& records) {
  restoring_ = true;
  for (const auto& [key_bytes, value_bytes] : records) {
    wire::Reader key(as_bytes(key_bytes));
    wire::Reader value(as_bytes(value_bytes));
    const int16_t type = key.read_int16();
    key.read_string(false);
    const std::string_view name = key.remaining() > 0 ? key.read_string(false) : "";
    if (!key.ok() || value.read_int16() != 0) return false;
    if (type == types_.target_epoch) {
      const auto target = read_value<TargetEpochValue>(value);
      target_epoch_ = target.assignment_epoch;
      assigned_at_ = target.assignment_timestamp;
    } else if (!restore_record(type, name, value)) {
      return false;
    }
    if (!value.ok()) return false;
  }
  restoring_ = false;
  reconciled_ = 0;
  for (const auto& [id, member] : members_) {
    const MemberState state = member->progress.state;
    if (state < MemberState::kStable || state > MemberState::kUnreleased) return false;
    reconciled_ += is_reconciled(*member);
    renew_session(*member);
    if (!member->progress.revoking.empty()) begin_rebalance_timeout(*member);
  }
  return true;
}

void ModernGroup::write(Record record) {
  if (changes_.empty()) changes_.emplace_back();
  changes_.back().push_back(std::move(record));
}

void ModernGroup::write(int16_t type, std::optional<std::string_view> name, std::optional<Value> value) {
  wire::Writer key;
  key.write_int16(type);
  key.write_string(id_, false);
  if (name) key.write_string(*name, false);
  write({std::move(key.buffer()), std::move(value)});
}

// The group is sound if the log ends here.
void ModernGroup::end_change() {
  if (!changes_.empty() && !changes_.back().empty()) changes_.emplace_back();
}

void ModernGroup::write_epoch() { write(types_.epoch, {}, epoch_value()); }

void ModernGroup::write_target_epoch() {
  write(types_.target_epoch, {}, value_of(TargetEpochValue{target_epoch_, assigned_at_}));
}

void ModernGroup::write_tombstones() {
  while (!members_.empty()) erase(*members_.begin()->second);
  write(types_.target_epoch, {}, {});
  write_own_tombstones();
  write(types_.epoch, {}, {});
}

ModernState ModernGroup::state() const {
  if (members_.empty()) return ModernState::kEmpty;
  if (!is_ready()) return ModernState::kNotReady;
  if (epoch_ > target_epoch_) return ModernState::kAssigning;
  return all_reconciled() ? ModernState::kStable : ModernState::kReconciling;
}

ModernMember* ModernGroup::find(std::string_view id) const {
  const auto found = members_.find(id);
  return found == members_.end() ? nullptr : found->second.get();
}

ModernMember* ModernGroup::find_static(const std::optional<std::string_view>& instance_id) const {
  const auto found = instance_id ? statics_.find(*instance_id) : statics_.end();
  return found == statics_.end() ? nullptr : found->second;
}

ModernMember& ModernGroup::member_named(std::string_view id) {
  if (ModernMember* known = find(id)) return *known;
  auto made = std::make_unique<ModernMember>();
  ModernMember& member = *made;
  member.id = id;
  members_.emplace(member.id, std::move(made));
  index(member, true);
  return member;
}

ModernMember& ModernGroup::add(std::string_view id, Profile profile, Progress progress) {
  TRIBUTARY_ASSERT(find(id) == nullptr);
  ModernMember& member = member_named(id);
  set_profile(member, std::move(profile));
  set_progress(member, std::move(progress));
  return member;
}

void ModernGroup::erase(ModernMember& member) {
  for (const int16_t type : {types_.progress, types_.target, types_.profile}) write(type, member.id, {});
  index(member, false);
  forget_profile(member);
  members_.erase(members_.find(member.id));
}

void ModernGroup::remove(std::span<ModernMember* const> leaving) {
  constexpr size_t kMostInOneChange = 100;
  while (!leaving.empty()) {
    const size_t some = std::min(leaving.size(), kMostInOneChange);
    end_change();
    for (ModernMember* member : leaving.first(some)) erase(*member);
    members_left();
    raise_epoch();
    if (members_.empty()) emptied();
    leaving = leaving.subspan(some);
  }
}

void ModernGroup::forget_profile(const ModernMember& member) {
  if (find_static(member.profile.instance_id) == &member) statics_.erase(*member.profile.instance_id);
  count(member.profile, -1);
}

void ModernGroup::set_profile(ModernMember& member, Profile profile) {
  count(profile, 1);
  forget_profile(member);
  member.profile = std::move(profile);
  if (member.profile.instance_id) statics_.emplace(*member.profile.instance_id, &member);
  if (!restoring_) write(types_.profile, member.id, profile_value(member.profile));
}

void ModernGroup::set_target(ModernMember& member, Slots target) {
  member.target = std::move(target);
  if (!restoring_) write(types_.target, member.id, target_value(member.target));
}

void ModernGroup::set_progress(ModernMember& member, Progress progress) {
  index(member, false);
  member.progress = std::move(progress);
  index(member, true);
  if (!restoring_) write(types_.progress, member.id, progress_value(member.progress));
}

void ModernGroup::index(const ModernMember& member, bool adds) {
  if (is_reconciled(member)) reconciled_ += adds ? 1 : -1;
  if (member.progress.state == MemberState::kUnreleased) unreleased_ += adds ? 1 : -1;
  for (const Slots* slots : {&member.progress.assigned, &member.progress.revoking}) {
    for (const Slot& slot : *slots) {
      if (adds) {
        holders_.emplace(slot, &member);
        continue;
      }
      const auto [from, to] = holders_.equal_range(slot);
      const auto held = std::find_if(from, to, [&](const auto& one) { return one.second == &member; });
      TRIBUTARY_ASSERT(held != to);
      holders_.erase(held);
    }
  }
}

}  // namespace tributary::group
