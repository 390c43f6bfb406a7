// Reads and writes the control records of Kafka's metadata log. The key is an int16 version 0 and an int16
// type; the value is the message, which begins with its own version (KIP-595, KIP-630, KIP-853).
#pragma once
#include <optional>
#include <vector>

#include "tributary/quorum/quorum.h"
#include "tributary/wire/record_batch.h"

namespace tributary::quorum {

struct VoterSet {
  int16_t kraft_version = 0;  // 0: the voters are in the configuration, not in the log
  std::optional<std::vector<Voter>> voters;
  bool operator==(const VoterSet&) const = default;
};

// The content of one control batch. Fields that are not in it stay empty.
struct ControlBatch {
  std::optional<NodeId> leader;  // from a LeaderChange
  std::vector<NodeId> leader_voters;
  std::optional<int16_t> kraft_version;
  std::optional<std::vector<Voter>> voters;
  std::optional<TimestampMs> snapshot_header;  // its last contained log timestamp
  bool snapshot_footer = false;
};

Result<ControlBatch> read_control_batch(const wire::BatchView& batch);

// These return whole batches, ready to be written. If `voters` is given, the voter set follows the leader
// change. `granting` are the voters that elected the leader.
std::vector<uint8_t> leader_change_batch(const wire::BatchOptions& at, TimestampMs now, NodeId leader,
                                         const std::vector<Voter>& electorate,
                                         const std::vector<NodeId>& granting, const VoterSet* voters);
std::vector<uint8_t> voters_batch(const wire::BatchOptions& at, TimestampMs now,
                                  const std::vector<Voter>& voters);
std::vector<uint8_t> snapshot_header_batch(const wire::BatchOptions& at, TimestampMs now,
                                           TimestampMs last_contained_timestamp, const VoterSet& voters);
std::vector<uint8_t> snapshot_footer_batch(const wire::BatchOptions& at, TimestampMs now);

}  // namespace tributary::quorum
