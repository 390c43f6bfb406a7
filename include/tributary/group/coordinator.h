// The group coordinator of one partition of __consumer_offsets: classic consumer groups (JoinGroup to
// LeaveGroup, KIP-345 static members, KIP-429 cooperative rebalancing), consumer groups (KIP-848), streams
// groups (KIP-1071), share groups (KIP-932) and committed offsets. It is a state machine on that partition's
// shard. It writes records through the Environment, and responses wait until their records are visible
// (docs/internals/coordinators.md). It does no IO and has no clock of its own.
//
// Groups are loaded from the view when they are first needed. Those without members and unfinished work are
// evicted, the longest idle ones first. So memory is limited by `max_cached_offsets` and the last used group,
// not by the number of groups. Groups with members stay, up to `max_active_groups`.
//
// A request is read only during the call, but the data behind its views and those of RequestInfo must live
// until its reply has been called or destroyed. The views in a response are valid during the call of the
// reply. A reply is called exactly once, during the request's call or later, and must not call the
// coordinator.
//
// Some request versions name topics by id. The caller adds the name of each topic that it knows, and the
// coordinator answers UNKNOWN_TOPIC_ID for those without a name.
//
// Responses contain only offsets that are visible, so none is ever taken back.
#pragma once
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/base/metrics.h"
#include "tributary/group/environment.h"
#include "tributary/group/view.h"
#include "tributary/wire/messages/alter_share_group_offsets.h"
#include "tributary/wire/messages/consumer_group_describe.h"
#include "tributary/wire/messages/consumer_group_heartbeat.h"
#include "tributary/wire/messages/create_topics.h"
#include "tributary/wire/messages/delete_groups.h"
#include "tributary/wire/messages/delete_share_group_offsets.h"
#include "tributary/wire/messages/describe_groups.h"
#include "tributary/wire/messages/describe_share_group_offsets.h"
#include "tributary/wire/messages/heartbeat.h"
#include "tributary/wire/messages/join_group.h"
#include "tributary/wire/messages/leave_group.h"
#include "tributary/wire/messages/list_groups.h"
#include "tributary/wire/messages/offset_commit.h"
#include "tributary/wire/messages/offset_delete.h"
#include "tributary/wire/messages/offset_fetch.h"
#include "tributary/wire/messages/share_group_describe.h"
#include "tributary/wire/messages/share_group_heartbeat.h"
#include "tributary/wire/messages/streams_group_describe.h"
#include "tributary/wire/messages/streams_group_heartbeat.h"
#include "tributary/wire/messages/sync_group.h"

namespace tributary::group {

// Kafka's settings of the same names, and limits of our own.
struct CoordinatorConfig {
  int32_t min_session_timeout_ms = 6'000;
  int32_t max_session_timeout_ms = 1'800'000;
  int32_t initial_rebalance_delay_ms = 3'000;
  int32_t max_group_size = INT32_MAX;
  int32_t max_consumer_group_size = INT32_MAX;
  int32_t max_streams_group_size = INT32_MAX;
  int32_t max_share_group_size = 200;
  std::vector<std::string> assignors{"uniform", "range"};  // one or both; the first is the default
  // group.consumer.migration.policy
  bool may_upgrade = true;
  bool may_downgrade = true;
  int32_t offset_metadata_max_bytes = 4'096;
  int32_t offsets_commit_timeout_ms = 5'000;  // limits waits for a record to become visible
  int64_t offsets_retention_ms = 7LL * 86'400'000;
  size_t max_cached_offsets = 100'000;  // of idle groups
  size_t max_requests_per_loading_group = 10'000;
  // If more batches than this are still invisible after offsets.commit.timeout.ms, clients' writes are
  // refused.
  size_t max_overdue_batches = 1'000;
  size_t max_active_groups = 100'000;  // groups with members or unfinished work; no others can start then
};

// Shared by all coordinators of one shard.
struct CoordinatorProbe {
  Counter completed_rebalances;
  Counter offset_commits;  // offsets, not requests
  Counter offset_expirations;
  Counter offset_deletions;
  Counter expired_members;
  Counter evicted_groups;  // from the cache
  Gauge cached_groups;
  Gauge cached_offsets;
  // Loaded groups by state.
  Gauge preparing_rebalance;
  Gauge completing_rebalance;
  Gauge stable;
  Gauge empty;
  Gauge dead;

  struct Modern {
    Counter rebalances;                                  // new group epochs
    std::array<Gauge, kModernStateNames.size()> groups;  // loaded ones, by state
  } consumer, streams, share;
  Modern& of(GroupType type) {
    return type == GroupType::kConsumer ? consumer : type == GroupType::kStreams ? streams : share;
  }
};

struct RequestInfo {
  int16_t version = 0;
  std::string_view client_id;
  std::string_view client_host;  // "/127.0.0.1", as Kafka writes it
  // Makes an OffsetCommit a TxnOffsetCommit. The caller has just verified that this partition
  // is in the transaction.
  std::optional<Transaction> transaction = {};
  // Limits the topics that a regular expression finds. Null allows all.
  std::function<bool(std::string_view topic)> may_describe = {};
  int64_t connected_ms = INT64_MAX;  // the monotonic time at which the client has connected
};

using DescribedConsumerGroup = wire::ConsumerGroupDescribeResponse::DescribedGroup;
using DescribedStreamsGroup = wire::StreamsGroupDescribeResponse::DescribedGroup;
using DescribedShareGroup = wire::ShareGroupDescribeResponse::DescribedGroup;
using DescribedShareOffsets = wire::DescribeShareGroupOffsetsResponse::DescribeShareGroupOffsetsResponseGroup;

// A response, and the internal topics that the caller should create. Its own encoding has both.
struct StreamsHeartbeat : wire::StreamsGroupHeartbeatResponse {
  static constexpr int8_t kMissingInternalTopics = 3;  // the status that names them
  wire::CreateTopicsRequest missing{};

  void encode(wire::Writer& out, int16_t version) const {
    StreamsGroupHeartbeatResponse::encode(out, version);
    missing.encode(out, wire::CreateTopicsRequest::kMaxVersion);
  }
  bool decode(wire::Reader& in, int16_t version) {
    return StreamsGroupHeartbeatResponse::decode(in, version) &&
           missing.decode(in, wire::CreateTopicsRequest::kMaxVersion);
  }
};

template <typename Response>
using Reply = std::function<void(const Response&)>;

class Coordinator {
 public:
  // All three must outlive this object.
  Coordinator(const CoordinatorConfig& config, Environment& environment, CoordinatorProbe& probe);
  // Ends the leadership: answers every waiting request with NOT_COORDINATOR and writes nothing.
  ~Coordinator();

  // To be called once, before any request, with the groups of this partition that had members. The sessions
  // of these members begin anew.
  void start(const std::vector<std::string>& groups_with_members);

  void join_group(const RequestInfo& info, const wire::JoinGroupRequest& request,
                  Reply<wire::JoinGroupResponse> reply);
  void sync_group(const RequestInfo& info, const wire::SyncGroupRequest& request,
                  Reply<wire::SyncGroupResponse> reply);
  void heartbeat(const RequestInfo& info, const wire::HeartbeatRequest& request,
                 Reply<wire::HeartbeatResponse> reply);
  void leave_group(const RequestInfo& info, const wire::LeaveGroupRequest& request,
                   Reply<wire::LeaveGroupResponse> reply);
  void offset_commit(const RequestInfo& info, const wire::OffsetCommitRequest& request,
                     Reply<wire::OffsetCommitResponse> reply);
  // Answers one group of the request; the caller combines the responses.
  void offset_fetch(const RequestInfo& info, const wire::OffsetFetchRequest::OffsetFetchRequestGroup& group,
                    bool require_stable, Reply<wire::OffsetFetchResponse::OffsetFetchResponseGroup> reply);
  void offset_delete(const RequestInfo& info, const wire::OffsetDeleteRequest& request,
                     Reply<wire::OffsetDeleteResponse> reply);
  void describe_group(const RequestInfo& info, std::string_view group,
                      Reply<wire::DescribeGroupsResponse::DescribedGroup> reply);
  void delete_group(std::string_view group, Reply<wire::DeleteGroupsResponse::DeletableGroupResult> reply);

  void consumer_heartbeat(const RequestInfo& info, const wire::ConsumerGroupHeartbeatRequest& request,
                          Reply<wire::ConsumerGroupHeartbeatResponse> reply);
  void streams_heartbeat(const RequestInfo& info, const wire::StreamsGroupHeartbeatRequest& request,
                         Reply<StreamsHeartbeat> reply);
  void describe_consumer_group(const RequestInfo& info, std::string_view group,
                               Reply<DescribedConsumerGroup> reply);
  void describe_streams_group(const RequestInfo& info, std::string_view group,
                              Reply<DescribedStreamsGroup> reply);

  void share_heartbeat(const RequestInfo& info, const wire::ShareGroupHeartbeatRequest& request,
                       Reply<wire::ShareGroupHeartbeatResponse> reply);
  void describe_share_group(const RequestInfo& info, std::string_view group,
                            Reply<DescribedShareGroup> reply);
  // Names the partitions in which the group has offsets. The caller asks the share coordinator for these.
  void list_share_partitions(const RequestInfo& info, std::string_view group,
                             Reply<DescribedShareOffsets> reply);
  void alter_share_offsets(const RequestInfo& info, const wire::AlterShareGroupOffsetsRequest& request,
                           Reply<wire::AlterShareGroupOffsetsResponse> reply);
  void delete_share_offsets(const RequestInfo& info, const wire::DeleteShareGroupOffsetsRequest& request,
                            Reply<wire::DeleteShareGroupOffsetsResponse> reply);

  // The transaction coordinator reports the end of a transaction that committed offsets here. `done` is
  // called when the marker is visible, or with the reason why it never will be.
  void end_transaction(const wire::EndTxnMarker& marker, Environment::AppendDone done);

  // Returns the state of a loaded group for ListGroups, with Kafka's names. Returns "" if the group is not
  // loaded. Then the view has the state: Stable if the group has members, otherwise Empty.
  std::string_view state_of(std::string_view group) const;
  std::string_view protocol_type_of(std::string_view group) const;
  GroupType type_of(std::string_view group) const;
  // Visits the loaded groups, which the view may not have yet.
  void for_each_loaded(const std::function<void(std::string_view group)>& visit) const;

  // Loads a group that a scan of the view found, with no members and offsets that may have expired, and
  // deletes the expired ones (KIP-211). Offsets of a topic do not expire while members subscribe to it.
  void expire_offsets(std::string_view group);
  // Deletes the group's offsets of deleted topics, as Kafka does.
  void forget_topics(const std::vector<std::string>& topics, std::string_view group);
  // Lowers the group's offsets that lie beyond the cuts of these topics, which are sorted. With `fences`, the
  // members that read them must join again. `done` gets an empty text when that is visible, or else the
  // reason to try again.
  using Lowered = std::function<void(const std::string& obstacle)>;
  void lower_offsets(const std::vector<std::string>& topics, std::string_view group, bool fences,
                     Lowered done);

  size_t loaded_groups() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace tributary::group
