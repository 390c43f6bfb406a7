// The committed offsets of groups: OffsetCommit, OffsetFetch, OffsetDelete, deletion of groups, and expiry
// (KIP-211). Offsets change in memory when their batch is appended, and responses wait until it is visible.
// A fetch that does not require stable offsets is the exception: it gets what is visible when it arrives.
// Every request must be for a group that is ready, unless stated otherwise. One thread.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "modern_membership.h"
#include "tributary/group/answers.h"

namespace tributary::group {

class Offsets {
 public:
  Offsets(Groups& groups, Membership& membership, ModernMembership& modern)
      : groups_(groups), membership_(membership), modern_(modern) {}

  void commit(Group& group, const RequestInfo& info, const wire::OffsetCommitRequest& request,
              Reply<wire::OffsetCommitResponse> reply);
  void fetch(Group& group, const RequestInfo& info, const FetchedGroup& request, Reply<FetchedOffsets> reply);
  // The group need not be ready.
  void fetch_visible(const RequestInfo& info, const FetchedGroup& request, Reply<FetchedOffsets> reply);
  // Returns UNSTABLE_OFFSET_COMMIT for partitions whose offset an open transaction may still change.
  void fetch_stable(Group& group, const RequestInfo& info, const FetchedGroup& request,
                    Reply<FetchedOffsets> reply);
  void delete_offsets(Group& group, const RequestInfo& info, const wire::OffsetDeleteRequest& request,
                      Reply<wire::OffsetDeleteResponse> reply);
  void delete_group(Group& group, const RequestInfo& info, std::string_view id, Reply<DeletedGroup> reply);
  // Deletes the expired offsets, and the group if it has no offsets and no members left.
  void expire(Group& group);
  void forget_topics(Group& group, const std::vector<std::string>& topics);

 private:
  struct Committing;  // offset_commit.cc

  wire::ErrorCode may_commit(Group& group, const RequestInfo& info, const wire::OffsetCommitRequest& request);
  void commit_topic(Group& group, const RequestInfo& info, const wire::OffsetCommitRequest& request,
                    const wire::OffsetCommitRequest::OffsetCommitRequestTopic& topic, Committing& work);
  // `stable` is the group whose open transactions make offsets unstable; null ignores them.
  FetchedOffsets find(const OffsetMap& offsets, const Group* stable, const RequestInfo& info,
                      const FetchedGroup& request) const;
  FetchedOffsets look_up(const OffsetMap& offsets, const Group* stable, const RequestInfo& info,
                         const FetchedGroup& request) const;
  FetchedOffsets look_up_all(const OffsetMap& offsets, const Group* stable, const RequestInfo& info,
                             const FetchedGroup& request) const;
  // Returns true, and replies, if the request names a member or an epoch that its modern group does not have.
  bool fence_fetch(const RequestInfo& info, const FetchedGroup& request,
                   const Reply<FetchedOffsets>& reply) const;
  void delete_with_group(Group& group, std::vector<Record> tombstones, PendingAppend::Finish finish);
  void write_deletions(Group& group, std::vector<Record> tombstones, PendingAppend::Finish finish);

  Groups& groups_;
  Membership& membership_;
  ModernMembership& modern_;
};

}  // namespace tributary::group
