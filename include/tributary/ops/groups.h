// Reads groups of all protocols.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tributary/ops/consumer_protocol.h"
#include "tributary/ops/lag_reason.h"
#include "tributary/ops/topics.h"

namespace tributary::ops {

// A share group commits nothing. Its start offsets have APIs of their own, and stand for commits here.
enum class OffsetKind : uint8_t { kCommitted, kShareStart };
OffsetKind offset_kind_of(std::string_view group_type);

struct GroupMember {
  std::string id;
  std::optional<std::string> instance_id;
  std::string client_id;
  std::string host;
  std::vector<std::string> topics;  // the topics it subscribed to
  std::vector<TopicPartitions> assignment;
  std::optional<int32_t> epoch = {};  // not in classic groups
  // Of a streams group, such as 0_3: the subtopology and the partition.
  std::vector<std::string> active_tasks = {}, standby_tasks = {};
};

struct GroupInfo {
  std::string name;
  wire::ErrorCode error{};
  std::string message;  // explains the error
  int32_t coordinator = -1;
  std::string state;
  std::string type;      // classic, consumer, share or streams
  std::string assignor;  // the protocol of a classic group
  std::vector<GroupMember> members;
  std::optional<int32_t> epoch = {};
};

// A group that does not exist has the error GROUP_ID_NOT_FOUND.
Result<GroupInfo> describe_group(Cluster& cluster, const std::string& group);
Result<OffsetKind> find_offset_kind(Cluster& cluster, const std::string& group);

struct Committed {
  Offset offset = -1;
  std::string metadata;
  std::optional<int64_t> unfinished = {};  // offsets from there on, if a share group's coordinator tells them
};
using CommittedOffsets = std::map<PartitionId, Committed>;
Result<CommittedOffsets> committed_offsets(Cluster& cluster, const std::string& group, OffsetKind kind);

// Commits for a group without members. A share group forgets what it has finished behind these offsets.
using PartitionErrors = std::map<PartitionId, wire::ErrorCode>;
Result<PartitionErrors> commit_offsets(Cluster& cluster, const std::string& group, OffsetKind kind,
                                       const std::map<PartitionId, Offset>& offsets);

struct GroupLagTotal {
  std::optional<int64_t> lag, deleted_unread;  // empty: unknown
};

struct ListedGroup {
  std::string name;
  int32_t broker;  // its coordinator
  std::string protocol_type;
  std::string state;                        // empty if the broker does not say
  std::string type;                         // empty if the broker does not say
  std::optional<GroupLagTotal> total = {};  // if it was asked for
  std::optional<LagReason> reason = {};     // the same
};
struct GroupFilter {
  std::vector<std::string> states, types;
};
// Lists the groups of all brokers by name. A broker that fails is reported.
Result<std::vector<ListedGroup>> list_groups(Session& session, const GroupFilter& filter);

// Returns the groups that a command line names, or those that match.
Result<std::vector<std::string>> find_groups(Session& session, const std::vector<std::string>& names,
                                             bool regex);

}  // namespace tributary::ops
