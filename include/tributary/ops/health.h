// Finds partitions that clients cannot use and log directories without space, and counts how many racks may
// still fail before writes do. The functions are pure.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/ops/client_names.h"
#include "tributary/wire/messages/describe_log_dirs.h"

namespace tributary::ops {

// The states get worse from the first to the last.
enum class PartitionState {
  kHealthy,
  kUnderReplicated,  // a replica is not in sync
  kUnderMinIsr,      // writes with acks=all fail
  kLeaderless,       // neither reads nor writes
};
std::string_view name_of(PartitionState state);

struct PartitionHealth {
  std::string topic;
  int32_t partition = 0;
  PartitionState state = PartitionState::kHealthy;
};

// With kAttention, health fails, but the replicas of the node are sound.
enum class Severity { kWarning, kAttention, kUnhealthy };

inline constexpr int32_t kWholeCluster = -1;

struct Problem {
  int32_t node = kWholeCluster;
  std::string kind;
  Severity severity = Severity::kUnhealthy;
  std::string text;          // the cause and the next step
  std::string subject = {};  // such as a partition or a directory

  bool is_unhealthy() const { return severity != Severity::kWarning; }
};

struct RegisteredBroker {
  int32_t id = -1;
  std::string rack;  // empty: none
  bool alive = true;
  Address address{};  // without a host if it is not known
};

struct LogDir {
  int32_t broker = -1;
  std::string path;
  bool online = true;
  int64_t total_bytes = -1, usable_bytes = -1;  // -1: the broker does not say

  // Returns true if writes to it fail. A file system is full before its last bytes are used.
  bool full() const { return online && total_bytes > 0 && usable_bytes >= 0 && usable_bytes < kLeastBytes; }

  static constexpr int64_t kLeastBytes = 1 << 20;
};

LogDir to_log_dir(int32_t broker, const wire::DescribeLogDirsResponse::DescribeLogDirsResult& result);

struct Racks {
  std::vector<std::string> lost;  // have no broker that runs
  // Counts how many more racks may fail, the worst ones first, before a partition refuses writes with
  // acks=all. Only partitions with more replicas than min.insync.replicas count; it is missing if there are
  // none. A broker without a rack counts as a rack.
  std::optional<int> spare;
};

// Maps topics to their min.insync.replicas. A missing topic has 1.
using MinInsyncReplicas = std::map<std::string, size_t, std::less<>>;

size_t needed_by(const TopicInfo& topic, const MinInsyncReplicas& needed);
PartitionState state_of(const PartitionInfo& partition, size_t needed);
// Returns the partitions that are not healthy.
std::vector<PartitionHealth> check_partitions(const Metadata& metadata, const MinInsyncReplicas& needed);
Racks check_racks(const Metadata& metadata, const std::vector<RegisteredBroker>& brokers,
                  const MinInsyncReplicas& needed);

}  // namespace tributary::ops
