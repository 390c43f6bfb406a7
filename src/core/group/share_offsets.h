// The offsets of share groups, which the share coordinator keeps. Has them initialized for members, and
// serves Describe-, Alter- and DeleteShareGroupOffsets, and DeleteGroups.
//
// Commands may arrive in any order, so a group has one piece of such work under way. Meanwhile it stays in
// memory, and other changes of its offsets get COORDINATOR_LOAD_IN_PROGRESS. Every request must be for a
// group that is ready. One thread.
#pragma once
#include "offsets.h"
#include "tributary/base/countdown.h"

namespace tributary::group {

struct StateWork {
  // Unless there is an error, the group is a ready share group, and each step has its outcome.
  using Finish = std::function<void(ErrorCode, const StateSteps&)>;
  StateSteps steps;
  Finish finish;
  Countdown unanswered{steps.size()};
};

class ShareOffsets {
 public:
  ShareOffsets(Groups& groups, ModernMembership& modern, Offsets& offsets)
      : groups_(groups), modern_(modern), offsets_(offsets) {}

  void heartbeat(Group& group, const RequestInfo& info, const ShareGroup::Request& request,
                 Reply<ShareGroup::Response> reply);
  void list(Group& group, const RequestInfo& info, std::string_view id, Reply<DescribedShareOffsets> reply);
  void alter(Group& group, const RequestInfo& info, const wire::AlterShareGroupOffsetsRequest& request,
             Reply<wire::AlterShareGroupOffsetsResponse> reply);
  void delete_offsets(Group& group, const RequestInfo& info,
                      const wire::DeleteShareGroupOffsetsRequest& request,
                      Reply<wire::DeleteShareGroupOffsetsResponse> reply);
  // These two take groups of any type.
  void delete_group(Group& group, const RequestInfo& info, std::string_view id, Reply<DeletedGroup> reply);
  void forget_deleted_topics(Group& group);
  // Sends the steps to the share coordinator. The group must have no other work under way.
  void run(Group& group, StateSteps steps, StateWork::Finish finish);
  // The coordinator is closing.
  static void abandon(Group& group);

 private:
  void initialize(Group& group);
  void send(Group& group);
  void conclude(Group& group);
  Refusal fault_of(const StateStep& step) const;

  Groups& groups_;
  ModernMembership& modern_;
  Offsets& offsets_;
};

}  // namespace tributary::group
