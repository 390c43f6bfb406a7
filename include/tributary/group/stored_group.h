// A consumer group as stored in __consumer_offsets. The view keeps it and the coordinator loads it. Plain
// values that own their data, for any thread.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "tributary/base/ids.h"
#include "tributary/base/uuid.h"

namespace tributary::group {

struct TopicPartition {
  std::string topic;
  int32_t partition = 0;
  auto operator<=>(const TopicPartition&) const = default;
};
// The same for look-ups, without owning the name.
struct TopicPartitionView {
  std::string_view topic;
  int32_t partition = 0;
};
struct TopicPartitionLess {
  using is_transparent = void;
  template <typename A, typename B>
  bool operator()(const A& a, const B& b) const {
    const int order = std::string_view(a.topic).compare(b.topic);
    return order != 0 ? order < 0 : a.partition < b.partition;
  }
};

struct CommittedOffset {
  Offset offset = -1;
  LeaderEpoch leader_epoch = kNoLeaderEpoch;
  std::string metadata{};
  TimestampMs commit_timestamp = kNoTimestamp;
  TimestampMs expire_timestamp = kNoTimestamp;  // only commits of clients before 2.1 set it
  Uuid topic_id{};                              // zero if the client did not send it
  int64_t order = 0;                            // higher for later records; not part of the record
  bool is_copied = false;                       // by a link, from another cluster
  auto fields() const {
    return std::tie(offset, leader_epoch, metadata, commit_timestamp, expire_timestamp, topic_id, is_copied);
  }
  bool operator==(const CommittedOffset& other) const { return fields() == other.fields(); }
};
using OffsetMap = std::map<TopicPartition, CommittedOffset, TopicPartitionLess>;

struct StoredMember {
  std::string id{};
  std::optional<std::string> instance_id{};
  std::string client_id{};
  std::string client_host{};
  int32_t rebalance_timeout_ms = -1;
  int32_t session_timeout_ms = 0;
  std::vector<uint8_t> subscription{};
  std::vector<uint8_t> assignment{};
  bool operator==(const StoredMember&) const = default;
};

// The content of a GroupMetadata record.
struct StoredMetadata {
  std::string protocol_type{};
  int32_t generation = 0;
  std::optional<std::string> protocol{};
  std::optional<std::string> leader{};
  TimestampMs state_timestamp = kNoTimestamp;
  std::vector<StoredMember> members{};
  bool operator==(const StoredMetadata&) const = default;
};

using StoredRecords = std::map<std::string, std::string>;  // values by key, as they are in the log

struct StoredGroup {
  std::optional<StoredMetadata> metadata;  // null: only offsets, or no group
  StoredRecords modern;                    // of a consumer, share or streams group
  OffsetMap offsets;
  // Offsets committed in transactions that are still open, by producer.
  std::map<ProducerId, OffsetMap> pending_offsets;
  // The group was written by a protocol that this version does not support. The id is taken.
  bool foreign = false;
  bool exists() const {
    return metadata || !modern.empty() || foreign || !offsets.empty() || !pending_offsets.empty();
  }
  bool operator==(const StoredGroup&) const = default;
};

}  // namespace tributary::group
