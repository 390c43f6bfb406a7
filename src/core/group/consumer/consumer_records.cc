// The records of a consumer group.
#include "consumer/consumer_group.h"
#include "modern/messages.h"
#include "tributary/wire/records/consumer_group.h"

namespace tributary::group {

namespace {

using EpochValue = wire::consumer_group::ConsumerGroupMetadataValue;
using ProfileValue = wire::consumer_group::ConsumerGroupMemberMetadataValue;
using TargetValue = wire::consumer_group::ConsumerGroupTargetAssignmentMemberValue;
using ProgressValue = wire::consumer_group::ConsumerGroupCurrentMemberAssignmentValue;
using RegexValue = wire::consumer_group::ConsumerGroupRegularExpressionValue;
constexpr int16_t kPartitionMetadata = 4;  // Kafka 4.0 wrote this in place of the hash
constexpr RecordTypes kConsumerTypes{EpochValue::kType, ProfileValue::kType,
                                     wire::consumer_group::ConsumerGroupTargetAssignmentMetadataValue::kType,
                                     TargetValue::kType, ProgressValue::kType};

Profile profile_in(const ProfileValue& value) {
  auto profile = with_client<Profile>(value);
  profile.topics = names_of(value.subscribed_topic_names);
  profile.regex = value.subscribed_topic_regex.value_or("");
  profile.assignor = value.server_assignor;
  if (const auto& classic = value.classic_member_metadata; classic && !classic->supported_protocols.empty()) {
    profile.classic.emplace().session_timeout_ms = classic->session_timeout_ms;
    for (const auto& protocol : classic->supported_protocols)
      profile.classic->protocols.emplace_back(protocol.name, as_text(protocol.metadata));
  }
  return profile;
}

Progress progress_in(const ProgressValue& value) {
  return {value.member_epoch, value.previous_member_epoch, MemberState{value.state},
          partitions_in(value.assigned_partitions, value.member_epoch),
          partitions_in(value.partitions_pending_revocation, value.member_epoch)};
}

}  // namespace

ConsumerGroup::ConsumerGroup(const Context& context) : ModernGroup(kType, kConsumerTypes, context) {}

ModernGroup::Value ConsumerGroup::epoch_value() const { return value_of(EpochValue{epoch_, metadata_hash_}); }

ModernGroup::Value ConsumerGroup::profile_value(const Profile& profile) const {
  auto value = with_client<ProfileValue>(profile);
  value.subscribed_topic_names.assign(profile.topics.begin(), profile.topics.end());
  value.subscribed_topic_regex = profile.regex;
  value.server_assignor = profile.assignor;
  value.classic_member_metadata.reset();
  if (profile.classic) {
    auto& classic = value.classic_member_metadata.emplace();
    classic.session_timeout_ms = profile.classic->session_timeout_ms;
    for (const auto& [name, metadata] : profile.classic->protocols)
      classic.supported_protocols.push_back({name, as_bytes(metadata)});
  }
  return value_of(value);
}

ModernGroup::Value ConsumerGroup::target_value(const Slots& target) const {
  TargetValue value;
  list_partitions(target, value.topic_partitions);
  return value_of(value);
}

ModernGroup::Value ConsumerGroup::progress_value(const Progress& progress) const {
  ProgressValue value{progress.epoch, progress.previous_epoch, static_cast<int8_t>(progress.state)};
  list_partitions(progress.assigned, value.assigned_partitions);
  list_partitions(progress.revoking, value.partitions_pending_revocation);
  return value_of(value);
}

void ConsumerGroup::write_regex(std::string_view regex, const Resolved* resolved) {
  if (resolved == nullptr) return write(RegexValue::kType, regex, {});
  const RegexValue value{
      {resolved->topics.begin(), resolved->topics.end()}, resolved->revision, environment_.wall_ms()};
  write(RegexValue::kType, regex, value_of(value));
}

void ConsumerGroup::write_own_tombstones() {
  drop_unused_regexes();
  write(kPartitionMetadata, {}, {});
}

bool ConsumerGroup::restore_record(int16_t type, std::string_view name, wire::Reader& value) {
  switch (type) {
    case EpochValue::kType: {
      const auto stored = read_value<EpochValue>(value);
      epoch_ = stored.epoch;
      metadata_hash_ = stored.metadata_hash;
      return true;
    }
    case ProfileValue::kType:
      set_profile(member_named(name), profile_in(read_value<ProfileValue>(value)));
      return true;
    case TargetValue::kType:
      set_target(member_named(name), partitions_in(read_value<TargetValue>(value).topic_partitions));
      return true;
    case ProgressValue::kType:
      set_progress(member_named(name), progress_in(read_value<ProgressValue>(value)));
      return true;
    case RegexValue::kType: {
      Names& topics = resolved_[std::string(name)].topics;
      topics = names_of(read_value<RegexValue>(value).topics);
      count_topics(topics, 1);
      return true;
    }
    default:
      return type == kPartitionMetadata;
  }
}

}  // namespace tributary::group
