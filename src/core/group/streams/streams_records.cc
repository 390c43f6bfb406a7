// The records of a streams group.
#include <charconv>

#include "modern/messages.h"
#include "streams/streams_group.h"

namespace tributary::group {

namespace {

using StreamsEpoch = wire::streams_group::StreamsGroupMetadataValue;
using StreamsProfile = wire::streams_group::StreamsGroupMemberMetadataValue;
using StreamsTarget = wire::streams_group::StreamsGroupTargetAssignmentMemberValue;
using StreamsProgress = wire::streams_group::StreamsGroupCurrentMemberAssignmentValue;
constexpr RecordTypes kStreamsTypes{StreamsEpoch::kType, StreamsProfile::kType,
                                    wire::streams_group::StreamsGroupTargetAssignmentMetadataValue::kType,
                                    StreamsTarget::kType, StreamsProgress::kType};
constexpr std::string_view kStandbysKey = "num.standby.replicas";
constexpr int kFirstState = 1;  // these records count the states of members from here

Profile profile_in(const StreamsProfile& value) {
  auto profile = with_client<Profile>(value);
  profile.topology_epoch = value.topology_epoch;
  profile.process_id = value.process_id;
  if (value.user_endpoint) profile.endpoint.emplace(value.user_endpoint->host, value.user_endpoint->port);
  for (const auto& tag : value.client_tags) profile.tags.emplace(tag.key, tag.value);
  return profile;
}

}  // namespace

StreamsGroup::StreamsGroup(const Context& context) : ModernGroup(kType, kStreamsTypes, context) {}

Uuid StreamsGroup::add_source(std::string_view subtopology) {
  const auto [at, is_new] = sources_.try_emplace(std::string(subtopology));
  if (is_new) {
    store_be<uint64_t>(at->second.bytes.data(), sources_.size());
    subtopologies_.emplace(at->second, at->first);
  }
  return at->second;
}

Uuid StreamsGroup::find_source(std::string_view subtopology) const {
  const auto found = sources_.find(subtopology);
  return found == sources_.end() ? Uuid{} : found->second;
}

Uuid StreamsGroup::source_of(std::string_view topic) const {
  if (!topology_) return {};
  const auto reader = topology_->readers.find(topic);
  return reader == topology_->readers.end() ? Uuid{} : find_source(reader->second);
}

void StreamsGroup::set_topology(std::unique_ptr<const Topology> topology) {
  topology_ = std::move(topology);
  for (const auto& part : topology_->value.subtopologies) add_source(part.subtopology_id);
}

ModernGroup::Value StreamsGroup::epoch_value() const {
  const std::string standbys = std::to_string(standbys_);
  StreamsEpoch value{epoch_, metadata_hash_, validated_epoch_};
  if (standbys_ >= 0) value.last_assignment_configs->push_back({kStandbysKey, standbys});
  return value_of(value);
}

ModernGroup::Value StreamsGroup::profile_value(const Profile& profile) const {
  auto value = with_client<StreamsProfile>(profile);
  value.topology_epoch = profile.topology_epoch;
  value.process_id = profile.process_id;
  if (profile.endpoint) value.user_endpoint = {profile.endpoint->first, profile.endpoint->second};
  for (const auto& [key, text] : profile.tags) value.client_tags.push_back({key, text});
  return value_of(value);
}

ModernGroup::Value StreamsGroup::target_value(const Slots& target) const {
  StreamsTarget value;
  list_tasks(target, value.active_tasks, value.standby_tasks, value.warmup_tasks);
  return value_of(value);
}

ModernGroup::Value StreamsGroup::progress_value(const Progress& progress) const {
  StreamsProgress value{progress.epoch, progress.previous_epoch,
                        static_cast<int8_t>(static_cast<int>(progress.state) + kFirstState)};
  list_tasks(progress.assigned, value.active_tasks, value.standby_tasks, value.warmup_tasks);
  list_tasks(progress.revoking, value.active_tasks_pending_revocation, value.standby_tasks_pending_revocation,
             value.warmup_tasks_pending_revocation);
  return value_of(value);
}

void StreamsGroup::write_own_tombstones() { write(Topology::Value::kType, {}, {}); }

void StreamsGroup::restore_epoch(wire::Reader& value) {
  const auto stored = read_value<StreamsEpoch>(value);
  epoch_ = stored.epoch;
  metadata_hash_ = stored.metadata_hash;
  validated_epoch_ = stored.validated_topology_epoch;
  // No record has this number, and it must differ from what the members got from the last coordinator.
  endpoints_epoch_ = load_be<int32_t>(environment_.random_id().bytes.data() + 12) & INT32_MAX;
  if (!stored.last_assignment_configs) return;
  for (const auto& config : *stored.last_assignment_configs) {
    if (config.key == kStandbysKey)
      std::from_chars(config.value.data(), config.value.data() + config.value.size(), standbys_);
  }
}

bool StreamsGroup::restore_record(int16_t type, std::string_view name, wire::Reader& value) {
  const auto source = [this](const auto& list) { return add_source(list.subtopology_id); };
  switch (type) {
    case StreamsEpoch::kType:
      restore_epoch(value);
      return true;
    case StreamsProfile::kType:
      set_profile(member_named(name), profile_in(read_value<StreamsProfile>(value)));
      return true;
    case StreamsTarget::kType: {
      const auto stored = read_value<StreamsTarget>(value);
      set_target(member_named(name),
                 tasks_in(stored.active_tasks, stored.standby_tasks, stored.warmup_tasks, 0, source));
      return true;
    }
    case StreamsProgress::kType: {
      const auto stored = read_value<StreamsProgress>(value);
      const int32_t epoch = stored.member_epoch;
      set_progress(member_named(name),
                   {epoch, stored.previous_member_epoch, static_cast<MemberState>(stored.state - kFirstState),
                    tasks_in(stored.active_tasks, stored.standby_tasks, stored.warmup_tasks, epoch, source),
                    tasks_in(stored.active_tasks_pending_revocation, stored.standby_tasks_pending_revocation,
                             stored.warmup_tasks_pending_revocation, epoch, source)});
      return true;
    }
    case Topology::Value::kType:
      if (auto topology = Topology::parse(value.read_raw(value.remaining())))
        set_topology(std::move(topology));
      return topology_ != nullptr;
    default:
      return false;
  }
}

}  // namespace tributary::group
