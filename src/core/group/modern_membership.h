// Runs consumer, share and streams groups: creates and restores them, writes their changes, holds responses
// until these are visible, and keeps their timer. It also converts groups from and to the classic protocol,
// so classic requests come here first. Every request must be for a group that is ready or has members. One
// thread.
#pragma once
#include "consumer/consumer_group.h"
#include "membership.h"
#include "share/share_group.h"
#include "streams/streams_group.h"
#include "tributary/group/answers.h"

namespace tributary::group {

class ModernMembership {
 public:
  ModernMembership(Groups& groups, Membership& classic) : groups_(groups), classic_(classic) {}

  // `Kind` is ConsumerGroup, ShareGroup or StreamsGroup.
  template <typename Kind>
  void heartbeat(Group& group, const RequestInfo& info, const typename Kind::Request& request,
                 Reply<typename Kind::Response> reply);
  template <typename Kind>
  void describe(Group& group, const RequestInfo& info, std::string_view id,
                Reply<typename Kind::Described> reply);

  void restore(Group& group, const StoredRecords& records);
  // Drops all members, of any protocol, from memory. Those that wait for a response get the error.
  void clear(Group& group, ErrorCode error);
  // Deletes a group without members, of any protocol, but not its offsets.
  void remove(Group& group);

  // migration.cc
  void join(Group& group, const RequestInfo& info, const wire::JoinGroupRequest& request,
            Reply<wire::JoinGroupResponse> reply);
  void sync(Group& group, const RequestInfo& info, const wire::SyncGroupRequest& request,
            Reply<wire::SyncGroupResponse> reply);
  void classic_heartbeat(Group& group, const RequestInfo& info, const wire::HeartbeatRequest& request,
                         Reply<wire::HeartbeatResponse> reply);
  void leave(Group& group, const RequestInfo& info, const wire::LeaveGroupRequest& request,
             Reply<wire::LeaveGroupResponse> reply);

  template <typename Kind>
  static Kind* as(const Group& group) {
    return group.type() == Kind::kType ? static_cast<Kind*>(group.modern.get()) : nullptr;
  }
  std::unique_ptr<ModernGroup> make(const Group& group, GroupType type);
  // To be called after each use of a modern group. It may become a classic one.
  void settle(Group& group);

  // Replies once all that the response may tell is visible. If that fails, replies `failed` with the error.
  template <typename Response>
  void answer(Group& group, int16_t version, const Response& response, Reply<Response> reply,
              Response failed = {}) {
    if (group.journal.empty()) return reply(response);
    wire::Writer held;
    response.encode(held, version);
    groups_.when_journaled(group, [bytes = std::move(held.buffer()), version, reply = std::move(reply),
                                   told = std::move(failed)](ErrorCode error) mutable {
      told.error_code = append_error_for_client(error);
      if (wire::Reader in(bytes); error == ErrorCode::kNone) told.decode(in, version);
      reply(told);
    });
  }

 private:
  Checked<std::unique_ptr<ModernGroup>> begin(const Group& group, GroupType type, bool joins);
  template <typename Kind>
  Checked<typename Kind::Response> serve(Group& group, const RequestInfo& info,
                                         const typename Kind::Request& request);
  void watch_deadlines(Group& group);

  // migration.cc
  Checked<void> upgrade(const Group& group, ConsumerGroup& into);
  void downgrade(Group& group, StoredMetadata classic);

  Groups& groups_;
  Membership& classic_;
};

// For a group that does not exist, or is of another type.
tl::unexpected<Refusal> not_found(const Group& group, GroupType type);

// The response refers to the refusal's message.
template <typename Response>
Response refused_with(const Refusal& why) {
  Response response;
  response.error_code = why.code;
  if (!why.message.empty()) response.error_message = why.message;
  return response;
}

}  // namespace tributary::group
