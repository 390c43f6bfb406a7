// Members of the classic protocol in a consumer group. Their generation is their member epoch, and none of
// them is the leader: JoinGroup takes a step to the target, SyncGroup fetches it, and Heartbeat asks for the
// next.
#include <fmt/format.h>

#include <set>

#include "consumer/consumer_group.h"
#include "tributary/wire/records/consumer_protocol.h"

namespace tributary::group {

namespace {

using ClassicAssignment = wire::consumer_protocol::ConsumerProtocolAssignment;
using ClassicSubscription = wire::consumer_protocol::ConsumerProtocolSubscription;
constexpr std::string_view kConsumerProtocol = "consumer";

// Later versions only add fields at the end.
template <typename Message>
std::optional<Message> parse_embedded(ByteView bytes) {
  wire::Reader in(bytes);
  const int16_t version = std::min(in.read_int16(), Message::kMaxVersion);
  Message message;
  if (version < 0 || !message.decode(in, version)) return std::nullopt;
  return message;
}

template <typename List>
Slots named_partitions(const Environment& environment, const std::vector<List>& lists, int32_t epoch) {
  Slots slots = from_lists(lists, Role::kActive, epoch,
                           [&](const List& list) { return environment.topic_id(list.topic); });
  std::erase_if(slots, [](const Slot& slot) { return slot.source.is_zero(); });
  return slots;
}

// It has the version of the member's subscription.
std::vector<uint8_t> classic_assignment(const Environment& environment, const ModernMember& member,
                                        const Slots& slots) {
  ClassicAssignment assignment;
  to_lists(slots, Role::kActive, assignment.assigned_partitions,
           [&](auto& list, const Uuid& id) { list.topic = environment.topic_name(id); });
  std::erase_if(assignment.assigned_partitions, [](const auto& list) { return list.topic.empty(); });
  wire::Reader subscription(as_bytes(member.profile.classic->protocols.front().second));
  const auto version = std::clamp<int16_t>(subscription.read_int16(), 0, ClassicAssignment::kMaxVersion);
  return coordinator::prefixed(version, assignment, version);
}

void subscribe(Profile& profile, const ClassicSubscription& subscription) {
  profile.topics = names_of(subscription.topics);
  profile.regex.clear();
  if (!subscription.rack_id.value_or("").empty()) profile.rack_id = subscription.rack_id;
}

}  // namespace

Checked<void> ConsumerGroup::adopt(int32_t generation, bool is_stable, std::vector<Migrant> migrants) {
  epoch_ = target_epoch_ = generation;
  for (auto& [from, terms] : migrants) {
    const auto subscription = parse_embedded<ClassicSubscription>(from.subscription);
    const auto assignment =
        from.assignment.empty() ? ClassicAssignment{} : parse_embedded<ClassicAssignment>(from.assignment);
    if (!subscription || !assignment || !assignment->user_data.value_or(ByteView{}).empty()) {
      return refusal(
          ErrorCode::kGroupIdNotFound,
          fmt::format(
              "Classic group {} cannot become a consumer group while it is active: member {} has data that "
              "only its assignor understands. Change to a standard assignor first, or stop all members.",
              id_, from.id));
    }
    Profile profile;
    profile.instance_id = from.instance_id;
    profile.client_id = from.client_id;
    profile.client_host = from.client_host;
    profile.rebalance_timeout_ms = from.rebalance_timeout_ms;
    profile.classic = std::move(terms);
    subscribe(profile, *subscription);
    Slots slots = named_partitions(environment_, assignment->assigned_partitions, generation);
    std::erase_if(slots, [this](const Slot& slot) { return is_held(slot, {}); });
    ModernMember& member =
        add(from.id, std::move(profile), {generation, generation, MemberState::kStable, slots});
    set_target(member, std::move(slots));
    renew_session(member);
  }
  rehash();
  write_target_epoch();
  is_stable ? write_epoch() : raise_epoch();
  return {};
}

std::optional<StoredMetadata> ConsumerGroup::as_classic() const {
  if (classic_members_ == 0 || classic_members_ != std::ssize(members()) || !config_.may_downgrade ||
      classic_members_ > config_.max_group_size)
    return std::nullopt;
  // A classic group has one generation. A member that is still on its way to it would lose its partitions.
  const auto owes_sync = [](const auto& one) { return one.second->rebalance_deadline_ms != kNoDeadline; };
  if (!all_reconciled() || std::ranges::any_of(members(), owes_sync)) return std::nullopt;
  const ModernMember& leader = *members().begin()->second;
  const std::string* protocol = common_protocol(*leader.profile.classic);
  if (protocol == nullptr) return std::nullopt;
  StoredMetadata stored{std::string(kConsumerProtocol), target_epoch_, *protocol, leader.id,
                        environment_.wall_ms()};
  for (const auto& [id, member] : members()) {
    const Profile& profile = member->profile;
    const Slots held = either(member->progress.assigned, member->progress.revoking);
    stored.members.push_back({.id = member->id,
                              .instance_id = profile.instance_id,
                              .client_id = profile.client_id,
                              .client_host = profile.client_host,
                              .rebalance_timeout_ms = profile.rebalance_timeout_ms,
                              .session_timeout_ms = profile.classic->session_timeout_ms,
                              .assignment = classic_assignment(environment_, *member, held)});
    for (const auto& [name, metadata] : profile.classic->protocols) {
      if (name == *protocol) stored.members.back().subscription.assign(metadata.begin(), metadata.end());
    }
  }
  return stored;
}

// Returns the first of these protocols that all classic members support, or null.
const std::string* ConsumerGroup::common_protocol(const ClassicTerms& terms) const {
  for (const auto& [name, metadata] : terms.protocols) {
    const auto found = classic_protocols_.find(name);
    if ((found == classic_protocols_.end() ? 0 : found->second) == classic_members_) return &name;
  }
  return nullptr;
}

Checked<int32_t> ConsumerGroup::join_classic(const RequestInfo& info, const wire::JoinGroupRequest& request,
                                             std::string_view id, ClassicTerms terms) {
  constexpr int16_t kMemberIdRequiredSince = 4;
  const bool may_mix = config_.may_upgrade || config_.may_downgrade;
  if (!may_mix || request.protocol_type != kConsumerProtocol || common_protocol(terms) == nullptr)
    return refusal(ErrorCode::kInconsistentGroupProtocol);
  const auto subscription = parse_embedded<ClassicSubscription>(request.protocols.front().metadata);
  if (!subscription) return refusal(ErrorCode::kInconsistentGroupProtocol);
  const auto& instance_id = request.group_instance_id;
  if (request.member_id.empty() && !instance_id && info.version >= kMemberIdRequiredSince) {
    TRIBUTARY_CHECKED(check_room(config_.max_consumer_group_size));
    return refusal(ErrorCode::kMemberIdRequired);
  }
  const auto found =
      instance_id && !request.member_id.empty() ? identify(id, instance_id) : admit(id, instance_id, true);
  TRIBUTARY_CHECKED(found);
  ModernMember& member = **found;
  Profile profile = member.profile;
  if (instance_id) profile.instance_id = instance_id;
  profile.client_id = info.client_id;
  profile.client_host = info.client_host;
  profile.rebalance_timeout_ms =
      info.version == 0 ? request.session_timeout_ms : request.rebalance_timeout_ms;
  profile.classic = std::move(terms);
  subscribe(profile, *subscription);
  const bool resubscribed = update(member, std::move(profile));
  advance(member, info, resubscribed, named_partitions(environment_, subscription->owned_partitions, 0));
  member.rebalance_deadline_ms = kNoDeadline;
  begin_rebalance_timeout(member);
  return member.progress.epoch;
}

Checked<ModernMember*> ConsumerGroup::identify_classic(std::string_view id,
                                                       const std::optional<std::string_view>& instance_id,
                                                       int32_t generation) const {
  auto found = identify(id, instance_id);
  if (found && !(*found)->profile.classic) return refusal(ErrorCode::kUnknownMemberId);
  if (found && (*found)->progress.epoch != generation) return refusal(ErrorCode::kIllegalGeneration);
  return found;
}

Checked<std::vector<uint8_t>> ConsumerGroup::sync_classic(const wire::SyncGroupRequest& request) {
  const auto found = identify_classic(request.member_id, request.group_instance_id, request.generation_id);
  TRIBUTARY_CHECKED(found);
  ModernMember& member = **found;
  const std::string_view protocol = member.profile.classic->protocols.front().first;
  if (request.protocol_type.value_or(kConsumerProtocol) != kConsumerProtocol ||
      request.protocol_name.value_or(protocol) != protocol)
    return refusal(ErrorCode::kInconsistentGroupProtocol);
  if (member.progress.epoch < target_epoch_ && member.progress.state != MemberState::kUnrevoked) {
    begin_rebalance_timeout(member);
    return refusal(ErrorCode::kRebalanceInProgress);
  }
  member.rebalance_deadline_ms = kNoDeadline;
  renew_session(member);
  return classic_assignment(environment_, member, member.progress.assigned);
}

bool ConsumerGroup::has_to_rejoin(const ModernMember& member) const {
  const Progress& progress = member.progress;
  if (progress.epoch < target_epoch_ || progress.state == MemberState::kUnrevoked) return true;
  return progress.state == MemberState::kUnreleased &&
         std::ranges::none_of(member.target, [&](const Slot& slot) { return is_held(slot, member); });
}

ErrorCode ConsumerGroup::heartbeat_classic(const wire::HeartbeatRequest& request) {
  const auto found = identify_classic(request.member_id, request.group_instance_id, request.generation_id);
  if (!found) return found.error().code;
  // There may be no other kind of member to do this.
  if (rehash()) raise_epoch();
  assign_if_due();
  renew_session(**found);
  if (!has_to_rejoin(**found)) return ErrorCode::kNone;
  begin_rebalance_timeout(**found);
  return ErrorCode::kRebalanceInProgress;
}

// Operators remove members of both protocols with this request, static ones by their instance id alone.
wire::LeaveGroupResponse ConsumerGroup::leave_classic(int16_t version,
                                                      const wire::LeaveGroupRequest& request) {
  constexpr int16_t kBatchesSince = 3;
  std::set<std::string_view> seen;
  std::vector<ModernMember*> leaving;
  const auto take = [&](std::string_view id, const std::optional<std::string_view>& instance_id) {
    const ModernMember* named = id.empty() ? find_static(instance_id) : nullptr;
    const auto found = identify(named != nullptr ? named->id : id, instance_id);
    if (!found) return found.error().code;
    if (seen.insert((*found)->id).second) leaving.push_back(*found);
    return ErrorCode::kNone;
  };
  wire::LeaveGroupResponse response;
  if (version < kBatchesSince) response.error_code = take(request.member_id, std::nullopt);
  for (const auto& one : request.members)
    response.members.push_back(
        {one.member_id, one.group_instance_id, take(one.member_id, one.group_instance_id)});
  remove(leaving);
  return response;
}

}  // namespace tributary::group
