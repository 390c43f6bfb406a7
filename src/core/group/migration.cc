// Converts groups between the classic and the newer protocols, and passes classic requests to the right one.
#include <fmt/format.h>

#include "modern_membership.h"

namespace tributary::group {

Checked<void> ModernMembership::upgrade(const Group& group, ConsumerGroup& into) {
  const ClassicGroup& classic = group.classic;
  const auto cannot = [&](std::string_view why) {
    return refusal(ErrorCode::kGroupIdNotFound,
                   fmt::format("Classic group {} cannot become a consumer group while it is active: {}.",
                               group.id, why));
  };
  if (!groups_.config().may_upgrade) return cannot("group.consumer.migration.policy forbids it");
  if (!classic.is_consumer()) return cannot("its members are not consumers");
  if (std::ssize(classic.members()) > groups_.config().max_consumer_group_size)
    return cannot("it is larger than group.consumer.max.size");
  std::vector<ConsumerGroup::Migrant> migrants;
  for (const auto& [id, member] : classic.members()) {
    const Protocol* chosen = find(member->protocols, classic.protocol().value_or(""));
    if (chosen == nullptr) chosen = &member->protocols.front();
    migrants.push_back(
        {{member->id, member->instance_id, member->client_id, member->client_host,
          member->rebalance_timeout_ms, member->session_timeout_ms, chosen->metadata, member->assignment},
         {member->session_timeout_ms, {}}});
    for (const Protocol& protocol : member->protocols)
      migrants.back().terms.protocols.emplace_back(protocol.name, as_text(protocol.metadata));
  }
  return into.adopt(classic.generation(), classic.state() == GroupState::kStable, std::move(migrants));
}

void ModernMembership::downgrade(Group& group, StoredMetadata classic) {
  ModernGroup& modern = *group.modern;
  // Only a rebalance tells a member that it is the leader, and has to watch the topics.
  const bool rebalances = !classic.members.empty();
  group.classic = ClassicGroup(StoredMetadata(classic));
  for (const auto& [id, member] : modern.members()) {
    Protocols protocols;
    for (const auto& [name, metadata] : member->profile.classic->protocols)
      protocols.push_back({name, {metadata.begin(), metadata.end()}});
    if (Member* heir = group.classic.find(id)) group.classic.set_protocols(*heir, std::move(protocols));
  }
  // A classic record cannot say that a rebalance is due. A member that expires at once tells the next
  // coordinator.
  if (rebalances) {
    classic.members.push_back({.id = groups_.environment().random_id().to_string(),
                               .rebalance_timeout_ms = 1,
                               .session_timeout_ms = 1,
                               .subscription = classic.members.front().subscription});
  }
  modern.write_tombstones();
  modern.write(group_metadata_record(group.id, classic));
  groups_.journal(group, modern.take_changes());
  group.drop_modern();
  classic_.loaded(group);
  if (rebalances) classic_.prepare_rebalance(group);
}

void ModernMembership::join(Group& group, const RequestInfo& info, const wire::JoinGroupRequest& request,
                            Reply<wire::JoinGroupResponse> reply) {
  if (group.modern && !group.has_members() && group.type() != GroupType::kShare) {
    if (!request.member_id.empty()) return reply(refuse_join(info, request, ErrorCode::kUnknownMemberId));
    downgrade(group, {.state_timestamp = groups_.environment().wall_ms()});
  }
  auto* consumers = as<ConsumerGroup>(group);
  if (consumers == nullptr) return classic_.join(group, info, request, std::move(reply));
  ClassicTerms terms{request.session_timeout_ms, {}};
  for (const OfferedProtocol* protocol : distinct(request.protocols))
    terms.protocols.emplace_back(protocol->name, as_text(protocol->metadata));
  const std::string id = request.member_id.empty() ? groups_.environment().random_id().to_string()
                                                   : std::string(request.member_id);
  const auto generation = consumers->join_classic(info, request, id, std::move(terms));
  const auto bare = refuse_join(info, request, generation ? ErrorCode::kNone : generation.error().code);
  auto response = bare;
  if (generation || bare.error_code == ErrorCode::kMemberIdRequired) response.member_id = id;
  if (generation) {
    response.generation_id = *generation;
    response.protocol_type = request.protocol_type;
    response.protocol_name = request.protocols.front().name;
    settle(group);
  }
  answer(group, info.version, response, std::move(reply), bare);
}

void ModernMembership::sync(Group& group, const RequestInfo& info, const wire::SyncGroupRequest& request,
                            Reply<wire::SyncGroupResponse> reply) {
  auto* consumers = as<ConsumerGroup>(group);
  if (consumers == nullptr) return classic_.sync(group, info, request, std::move(reply));
  const auto assignment = consumers->sync_classic(request);
  settle(group);
  if (!assignment)
    return answer(group, info.version, refuse_sync(info, request, assignment.error().code), std::move(reply));
  answer(group, info.version,
         {.protocol_type = request.protocol_type,
          .protocol_name = request.protocol_name,
          .assignment = *assignment},
         std::move(reply));
}

void ModernMembership::classic_heartbeat(Group& group, const RequestInfo& info,
                                         const wire::HeartbeatRequest& request,
                                         Reply<wire::HeartbeatResponse> reply) {
  auto* consumers = as<ConsumerGroup>(group);
  if (consumers == nullptr) return classic_.heartbeat(group, info, request, reply);
  const ErrorCode error = consumers->heartbeat_classic(request);
  settle(group);
  answer(group, info.version, {.error_code = error}, std::move(reply));
}

void ModernMembership::leave(Group& group, const RequestInfo& info, const wire::LeaveGroupRequest& request,
                             Reply<wire::LeaveGroupResponse> reply) {
  auto* consumers = as<ConsumerGroup>(group);
  if (consumers == nullptr) return classic_.leave(group, info, request, std::move(reply));
  const auto response = consumers->leave_classic(info.version, request);
  settle(group);
  answer(group, info.version, response, std::move(reply));
}

}  // namespace tributary::group
