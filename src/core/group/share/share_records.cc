// The records of a share group.
#include "modern/messages.h"
#include "share/share_group.h"
#include "tributary/wire/records/share_group.h"

namespace tributary::group {

namespace {

using ShareEpochValue = wire::share_group::ShareGroupMetadataValue;
using ShareProfileValue = wire::share_group::ShareGroupMemberMetadataValue;
using ShareTargetValue = wire::share_group::ShareGroupTargetAssignmentMemberValue;
using ShareProgressValue = wire::share_group::ShareGroupCurrentMemberAssignmentValue;
using ShareStatesValue = wire::share_group::ShareGroupStatePartitionMetadataValue;
constexpr RecordTypes kShareTypes{ShareEpochValue::kType, ShareProfileValue::kType,
                                  wire::share_group::ShareGroupTargetAssignmentMetadataValue::kType,
                                  ShareTargetValue::kType, ShareProgressValue::kType};

Profile profile_in(const ShareProfileValue& value) {
  Profile profile;
  profile.rack_id = value.rack_id;
  profile.client_id = value.client_id;
  profile.client_host = value.client_host;
  profile.topics = names_of(value.subscribed_topic_names);
  return profile;
}

Progress progress_in(const ShareProgressValue& value) {
  return {value.member_epoch, value.previous_member_epoch, MemberState::kStable,
          partitions_in(value.assigned_partitions)};
}

}  // namespace

ShareGroup::ShareGroup(const Context& context) : ModernGroup(kType, kShareTypes, context) {}

ModernGroup::Value ShareGroup::epoch_value() const {
  return value_of(ShareEpochValue{epoch_, metadata_hash_});
}

ModernGroup::Value ShareGroup::profile_value(const Profile& profile) const {
  return value_of(ShareProfileValue{profile.rack_id,
                                    profile.client_id,
                                    profile.client_host,
                                    {profile.topics.begin(), profile.topics.end()}});
}

ModernGroup::Value ShareGroup::target_value(const Slots& target) const {
  ShareTargetValue value;
  list_partitions(target, value.topic_partitions);
  return value_of(value);
}

ModernGroup::Value ShareGroup::progress_value(const Progress& progress) const {
  ShareProgressValue value{progress.epoch, progress.previous_epoch, static_cast<int8_t>(progress.state)};
  list_partitions(progress.assigned, value.assigned_partitions);
  return value_of(value);
}

void ShareGroup::write_states() {
  ShareStatesValue value;
  const auto name = [this](auto& list, const Uuid& id) {
    list.topic_id = id;
    list.topic_name = environment_.topic_name(id);
  };
  to_lists(initializing_, Role::kActive, value.initializing_topics, name);
  to_lists(initialized_, Role::kActive, value.initialized_topics, name);
  for (const Uuid& id : deleting_) name(value.deleting_topics.emplace_back(), id);
  write(ShareStatesValue::kType, {}, value_of(value));
  needs_review_ = true;
}

void ShareGroup::write_own_tombstones() { write(ShareStatesValue::kType, {}, {}); }

// While Kafka alters the offset of a partition, it has it in both lists.
void ShareGroup::restore_states(wire::Reader& value) {
  const auto stored = read_value<ShareStatesValue>(value);
  initialized_ = partitions_in(stored.initialized_topics);
  initializing_ = without(partitions_in(stored.initializing_topics), initialized_);
  for (const auto& topic : stored.deleting_topics) deleting_.insert(topic.topic_id);
}

bool ShareGroup::restore_record(int16_t type, std::string_view name, wire::Reader& value) {
  switch (type) {
    case ShareEpochValue::kType: {
      const auto stored = read_value<ShareEpochValue>(value);
      state_epoch_ = epoch_ = stored.epoch;
      metadata_hash_ = stored.metadata_hash;
      return true;
    }
    case ShareProfileValue::kType:
      set_profile(member_named(name), profile_in(read_value<ShareProfileValue>(value)));
      return true;
    case ShareTargetValue::kType:
      set_target(member_named(name), partitions_in(read_value<ShareTargetValue>(value).topic_partitions));
      return true;
    case ShareProgressValue::kType:
      set_progress(member_named(name), progress_in(read_value<ShareProgressValue>(value)));
      return true;
    case ShareStatesValue::kType:
      restore_states(value);
      return true;
    default:
      return false;
  }
}

}  // namespace tributary::group
