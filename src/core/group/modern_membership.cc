#include "modern_membership.h"

#include <fmt/format.h>

namespace tributary::group {

tl::unexpected<Refusal> not_found(const Group& group, GroupType type) {
  return refusal(ErrorCode::kGroupIdNotFound,
                 group.exists ? fmt::format("Group {} is not a {} group.", group.id, type_name(type))
                              : fmt::format("Group {} not found.", group.id));
}

std::unique_ptr<ModernGroup> ModernMembership::make(const Group& group, GroupType type) {
  const ModernGroup::Context context{group.id, groups_.config(), groups_.environment(), groups_.probe()};
  if (type == GroupType::kConsumer) return std::make_unique<ConsumerGroup>(context);
  if (type == GroupType::kShare) return std::make_unique<ShareGroup>(context);
  return std::make_unique<StreamsGroup>(context);
}

void ModernMembership::restore(Group& group, const StoredRecords& records) {
  if (records.empty()) return;
  auto restored = make(group, *modern_type_of(as_bytes(records.begin()->first)));
  group.foreign = !restored->restore(records);
  if (group.foreign)
    return groups_.environment().report(fmt::format(
        "group {:?} cannot be used: one of its records is corrupt or of a later version", group.id));
  group.modern = std::move(restored);
  watch_deadlines(group);
}

void ModernMembership::clear(Group& group, ErrorCode error) {
  classic_.abandon(group, error);
  classic_.reset(group);
  group.drop_modern();
}

void ModernMembership::remove(Group& group) {
  std::vector<ModernGroup::Change> changes{{group_tombstone(group.id)}};
  if (group.modern) {
    group.modern->write_tombstones();
    changes = group.modern->take_changes();
  }
  clear(group, ErrorCode::kUnknownMemberId);
  groups_.journal(group, std::move(changes));
}

// Returns what the group would be as one of this type. The group itself stays as it is.
Checked<std::unique_ptr<ModernGroup>> ModernMembership::begin(const Group& group, GroupType type,
                                                              bool joins) {
  const bool is_live = !group.classic.members().empty();
  if (!joins || group.foreign || group.modern || (is_live && type != GroupType::kConsumer))
    return not_found(group, type);
  // A share group has no use for committed offsets, so it never takes the place of another group.
  if (type == GroupType::kShare && group.exists) return not_found(group, type);
  auto made = make(group, type);
  if (group.exists) made->write(group_tombstone(group.id));
  if (is_live) {
    TRIBUTARY_CHECKED(upgrade(group, static_cast<ConsumerGroup&>(*made)));
  } else if (type != GroupType::kShare) {
    made->write_epoch();
  }
  return made;
}

template <typename Kind>
Checked<typename Kind::Response> ModernMembership::serve(Group& group, const RequestInfo& info,
                                                         const typename Kind::Request& request) {
  const bool joins = request.member_epoch == kJoinEpoch;
  if (joins && !group.has_members() && groups_.active() > groups_.config().max_active_groups)
    return refusal(ErrorCode::kCoordinatorNotAvailable,
                   "The coordinator has reached max.active.groups.per.partition.");
  if (Kind* known = as<Kind>(group)) return known->heartbeat(info, request);
  auto made = begin(group, Kind::kType, joins);
  TRIBUTARY_CHECKED(made);
  auto response = static_cast<Kind&>(**made).heartbeat(info, request);
  if (!response) return response;
  if (!group.classic.members().empty())
    groups_.environment().report(fmt::format("classic group {:?} becomes a consumer group", group.id));
  clear(group, ErrorCode::kRebalanceInProgress);
  group.modern = std::move(*made);
  group.exists = true;
  return response;
}

template <typename Kind>
void ModernMembership::heartbeat(Group& group, const RequestInfo& info, const typename Kind::Request& request,
                                 Reply<typename Kind::Response> reply) {
  const auto response = serve<Kind>(group, info, request);
  if (!response)
    return answer(group, info.version, refused_with<typename Kind::Response>(response.error()),
                  std::move(reply));
  settle(group);
  answer(group, info.version, *response, std::move(reply));
}

template <typename Kind>
void ModernMembership::describe(Group& group, const RequestInfo& info, std::string_view id,
                                Reply<typename Kind::Described> reply) {
  if (Kind* known = as<Kind>(group))
    return answer(group, info.version, known->describe(), std::move(reply), {.group_id = id});
  const Refusal why = not_found(group, Kind::kType).value();
  reply({.error_code = why.code, .error_message = why.message, .group_id = id});
}

template void ModernMembership::heartbeat<ConsumerGroup>(Group&, const RequestInfo&,
                                                         const ConsumerGroup::Request&,
                                                         Reply<ConsumerGroup::Response>);
template void ModernMembership::heartbeat<StreamsGroup>(Group&, const RequestInfo&,
                                                        const StreamsGroup::Request&,
                                                        Reply<StreamsGroup::Response>);
template void ModernMembership::heartbeat<ShareGroup>(Group&, const RequestInfo&, const ShareGroup::Request&,
                                                      Reply<ShareGroup::Response>);
template void ModernMembership::describe<ShareGroup>(Group&, const RequestInfo&, std::string_view,
                                                     Reply<ShareGroup::Described>);
template void ModernMembership::describe<ConsumerGroup>(Group&, const RequestInfo&, std::string_view,
                                                        Reply<ConsumerGroup::Described>);
template void ModernMembership::describe<StreamsGroup>(Group&, const RequestInfo&, std::string_view,
                                                       Reply<StreamsGroup::Described>);

void ModernMembership::settle(Group& group) {
  if (const auto* consumers = as<ConsumerGroup>(group)) {
    if (auto classic = consumers->as_classic()) {
      groups_.environment().report(fmt::format("consumer group {:?} becomes a classic group", group.id));
      return downgrade(group, std::move(*classic));
    }
  }
  watch_deadlines(group);
  groups_.journal(group, group.modern->take_changes());
}

// One timer serves all members. While they send heartbeats, it fires about once in a session timeout.
void ModernMembership::watch_deadlines(Group& group) {
  constexpr int64_t kLeastDelayMs = 50;  // it visits every member
  Session& watch = group.modern_deadline;
  if (group.modern->members().empty()) return watch.timer.reset();
  const int64_t due_ms = group.modern->next_deadline_ms();
  if (watch.timer != nullptr && watch.armed_for_ms <= due_ms) return;
  watch.armed_for_ms = due_ms;
  Environment& environment = groups_.environment();
  const std::chrono::milliseconds delay(std::max(due_ms - environment.monotonic_ms(), kLeastDelayMs));
  watch.timer = environment.after(delay, [this, &group] {
    group.modern_deadline.timer = nullptr;
    group.modern->expire_members();
    settle(group);
    groups_.update_cache_accounting(group);
  });
}

}  // namespace tributary::group
