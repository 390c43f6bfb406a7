// Handles LeaveGroup, and removes members.
#include "membership.h"
#include "tributary/group/answers.h"

namespace tributary::group {

using wire::ErrorCode;

namespace {

// Before this version, a request named one member, and the error was that of the whole response.
constexpr int16_t kBatchesSince = 3;

}  // namespace

void Membership::leave(Group& group, const RequestInfo& info, const wire::LeaveGroupRequest& request,
                       Reply<wire::LeaveGroupResponse> reply) {
  wire::LeaveGroupResponse response;
  bool left = false;
  const auto take = [&](std::string_view id, const std::optional<std::string_view>& instance_id) {
    const ErrorCode error = leave_one(group, id, instance_id);
    left |= error == ErrorCode::kNone;
    return error;
  };
  if (info.version < kBatchesSince) {
    response.error_code = take(request.member_id, std::nullopt);
  } else {
    response.members.reserve(request.members.size());
    for (const auto& member : request.members) {
      auto& answer = response.members.emplace_back();
      answer.member_id = member.member_id;
      answer.group_instance_id = member.group_instance_id;
      answer.error_code = take(member.member_id, member.group_instance_id);
    }
  }
  if (left && group.classic.state() != GroupState::kEmpty) rebalance_or_complete(group);
  groups_.when_visible(group, [response = std::move(response), reply = std::move(reply)](ErrorCode error) {
    if (error == ErrorCode::kNone) return reply(response);
    reply(refuse_leave({}, {}, append_error_for_client(error)));
  });
  if (left && group.last_written) tell_heirs(group);
}

// Until the next generation is written, a coordinator that takes over would wait for the sessions of members
// that have left. So this writes a short session timeout for them, which starts the rebalance there at once.
void Membership::tell_heirs(Group& group) {
  auto generation = std::move(group.last_written);  // append() would reset it
  for (StoredMember& member : generation->members) {
    if (group.classic.find(member.id) == nullptr) member.session_timeout_ms = 1;
  }
  groups_.append(group, {group_metadata_record(group.id, *generation)}, [](ErrorCode) {});
  group.last_written = std::move(generation);
}

void Membership::keep_last_written(Group& group) {
  // For a larger group, it would cost more to write all members whenever one leaves than to wait.
  constexpr size_t kMostMembers = 100;
  const ClassicGroup& classic = group.classic;
  if (classic.state() != GroupState::kStable || group.last_written || classic.members().size() > kMostMembers)
    return;
  group.last_written = std::make_unique<StoredMetadata>(classic.to_stored());
}

ErrorCode Membership::leave_one(Group& group, std::string_view member_id,
                                const std::optional<std::string_view>& instance_id) {
  ClassicGroup& classic = group.classic;
  if (!group.is_classic()) return ErrorCode::kUnknownMemberId;
  if (member_id.empty()) {
    // An operator removes a static member by its instance id.
    Member* member = instance_id ? classic.find_static(*instance_id) : nullptr;
    if (member == nullptr) return ErrorCode::kUnknownMemberId;
    keep_last_written(group);
    drop(group, *member);
    return ErrorCode::kNone;
  }
  if (const auto pending = classic.pending().find(member_id); pending != classic.pending().end()) {
    classic.pending().erase(pending);
    return ErrorCode::kNone;
  }
  const ErrorCode error = classic.validate(member_id, instance_id);
  if (error != ErrorCode::kNone) return error;
  keep_last_written(group);
  drop(group, *classic.find(member_id));
  return ErrorCode::kNone;
}

void Membership::drop(Group& group, Member& member) {
  const std::unique_ptr<Member> gone = group.classic.remove(member);
  if (gone->awaits_join()) {
    wire::JoinGroupResponse response;
    response.error_code = ErrorCode::kUnknownMemberId;
    response.protocol_name = protocol_name_for(gone->join_version, std::nullopt);
    gone->join_reply(response);
  }
  if (gone->awaits_sync()) gone->sync_reply(refuse_sync({}, {}, ErrorCode::kUnknownMemberId));
}

}  // namespace tributary::group
