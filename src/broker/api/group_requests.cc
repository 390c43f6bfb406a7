// The requests for one group: JoinGroup, SyncGroup, Heartbeat, LeaveGroup, OffsetCommit and OffsetDelete.
// Each is passed to the group's coordinator.
#include "api/group_call.h"
#include "api/handlers.h"
#include "security/denied_items.h"
#include "tributary/group/answers.h"

namespace tributary::broker {
namespace {

using group::Coordinator;
using wire::ErrorCode;

constexpr int16_t kFirstCommitById = 10;

template <typename Requested, typename Answered>
void copy_id(const Requested& topic, Answered& answer) {
  if constexpr (requires { topic.topic_id; }) answer.topic_id = topic.topic_id;
}

// Removes the topics that the caller may not read, and returns the response for them. The coordinator refuses
// a topic id that has no name.
template <typename Response, typename Message>
Response take_unreadable(const Access& access, Message& message) {
  Response denied;
  if constexpr (requires { message.topics; }) {
    if (access.is_unlimited()) return denied;
    std::erase_if(message.topics, [&](const auto& topic) {
      if constexpr (requires { topic.topic_id; }) {
        if (topic.name.empty() && !topic.topic_id.is_zero()) return false;
      }
      if (access.authorize(AclOperation::kRead, AclResource::topic(topic.name))) return false;
      auto& answer = denied.topics.emplace_back();
      answer.name = topic.name;
      copy_id(topic, answer);
      for (const auto& asked : topic.partitions) {
        answer.partitions.emplace_back().partition_index = asked.partition_index;
        answer.partitions.back().error_code = ErrorCode::kTopicAuthorizationFailed;
      }
      return true;
    });
  }
  return denied;
}

template <typename Response>
void answer_with_denied(Shard& there, const RequestPtr& request, const Response& response,
                        const Response& denied) {
  if constexpr (requires { denied.topics; }) {
    if (!denied.topics.empty()) return answer_from(there, request, joined(response, denied));
  }
  answer_from(there, request, response);
}

template <auto kAsk, auto kRefuse, typename Response, typename Message>
void pass_on(RequestPtr request, Message message, AclOperation on_group = AclOperation::kRead) {
  Shard& home = request->shard();
  const std::string_view group = message.group_id;
  const Access access = request->access();
  if (!access.authorize(on_group, AclResource::group(group)))
    return request->refuse(ErrorCode::kGroupAuthorizationFailed);
  Response denied = take_unreadable<Response>(access, message);
  if constexpr (std::is_same_v<Message, wire::OffsetCommitRequest>) {
    if (message.topics.empty() && !denied.topics.empty()) return request->respond(denied);
  }
  at_coordinator(
      home, group,
      [request = std::move(request), message = std::move(message), denied = std::move(denied)](
          Shard& there, Coordinator* coordinator, ErrorCode error) {
        if (coordinator == nullptr)
          return answer_with_denied(there, request, kRefuse(info_of(*request), message, error), denied);
        (coordinator->*kAsk)(info_of(*request), message, [request, &there, denied](const Response& response) {
          answer_with_denied(there, request, response, denied);
        });
      });
}

}  // namespace

void join_group(RequestPtr request, wire::JoinGroupRequest& message) {
  pass_on<&Coordinator::join_group, group::refuse_join, wire::JoinGroupResponse>(std::move(request),
                                                                                 std::move(message));
}

void sync_group(RequestPtr request, wire::SyncGroupRequest& message) {
  pass_on<&Coordinator::sync_group, group::refuse_sync, wire::SyncGroupResponse>(std::move(request),
                                                                                 std::move(message));
}

void heartbeat(RequestPtr request, wire::HeartbeatRequest& message) {
  pass_on<&Coordinator::heartbeat, group::refuse_heartbeat, wire::HeartbeatResponse>(std::move(request),
                                                                                     std::move(message));
}

void leave_group(RequestPtr request, wire::LeaveGroupRequest& message) {
  pass_on<&Coordinator::leave_group, group::refuse_leave, wire::LeaveGroupResponse>(std::move(request),
                                                                                    std::move(message));
}

void offset_commit(RequestPtr request, wire::OffsetCommitRequest& message) {
  if (request->version() >= kFirstCommitById) {
    for (auto& topic : message.topics) topic.name = topic_name_of(*request, topic.topic_id);
  }
  pass_on<&Coordinator::offset_commit, group::refuse_commit, wire::OffsetCommitResponse>(std::move(request),
                                                                                         std::move(message));
}

void offset_delete(RequestPtr request, wire::OffsetDeleteRequest& message) {
  pass_on<&Coordinator::offset_delete, group::refuse_offset_delete, wire::OffsetDeleteResponse>(
      std::move(request), std::move(message), AclOperation::kDelete);
}

}  // namespace tributary::broker
