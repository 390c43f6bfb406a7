// The positions of gather flows in their sources. They are stored in the log that the flows write to. A
// position is a control batch directly before the batch of records that it describes. It counts only if that
// batch follows, with the same record count and CRC. Logs are truncated only at their end, so there are no
// records without their position, and a position without its records is ignored. Therefore each record of a
// source is here exactly once, whatever crashes or takes over, and nothing else has to be stored. A position
// that describes no records names all sources, so nothing before it has to be read. Consumers ignore control
// batches of unknown types. Older ones, which may not, do not get them (wire::remove_positions).
#pragma once
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tributary/base/ids.h"
#include "tributary/base/result.h"
#include "tributary/base/uuid.h"
#include "tributary/link/witness.h"
#include "tributary/wire/record_batch.h"

namespace tributary::link {

// A partition of another cluster. If its topic is deleted and created again, that is a different source.
struct SourceKey {
  std::string cluster_id;
  std::string topic;
  Uuid topic_id;  // zero if the source has no topic ids (before Apache Kafka 2.8)
  int32_t partition = 0;
  auto operator<=>(const SourceKey&) const = default;
};

// Cluster ids and topics.
using SourceNames = std::set<std::pair<std::string, std::string>>;

// Consecutive offsets of the source whose records were kept.
struct KeptRun {
  Offset first = 0;
  int64_t count = 0;
  bool operator==(const KeptRun&) const = default;
};

struct OffsetSpan {
  Offset from = 0, until = 0;  // `until` is exclusive
  bool operator==(const OffsetSpan&) const = default;
};

// Joins it to the last span if they touch, and keeps only the last few.
void add_span(std::vector<OffsetSpan>& spans, OffsetSpan span);

// The source had lost the records from `offset` on that were read before, and the flow went on there.
struct Fork {
  int64_t number = 0;  // counts those of this source, from 1
  Offset offset = 0;
  bool operator==(const Fork&) const = default;
};

// Keeps only the last few.
void add_fork(std::vector<Fork>& forks, Offset offset);

// What a flow leaves out of a source since it began or was rewound, and what an audit has to know.
struct Omissions {
  int64_t lost_offsets = 0;  // the source no longer had them; only a replay keeps this count
  // If the flow began at a time, it skips the older records among those that the source had then.
  TimestampMs older_than = 0;
  Offset older_until = 0;
  Offset began = 0;                       // the first offset that the flow has read
  std::vector<OffsetSpan> missed = {};    // the source no longer had them
  std::vector<OffsetSpan> repeated = {};  // a rewind or a fork has had them read again
  std::vector<Fork> forks = {};
  int64_t unparsable = 0;  // records that the filter could not read; only a replay keeps this count
  int32_t key_partitions =
      0;  // so many partitions share the source's keys (GatherLayout::by_key); 0: none do
  TimestampMs complete_at = 0;             // see TombstoneWatch; 0: not known
  LeaderEpoch cut_epoch = kNoLeaderEpoch;  // the flow has reread what a failback in this epoch has reopened
  bool operator==(const Omissions&) const = default;
};

struct SourcePosition {
  SourceKey source;
  // The range that this position covers. The flow continues at `next`.
  Offset first = 0;
  Offset next = 0;
  LeaderEpoch epoch = kNoLeaderEpoch;  // the source's, for the offset before `next`
  uint32_t filter = 0;                 // the one that selected the records; 0: none
  std::vector<KeptRun> kept;           // within the range, ascending
  std::vector<std::string> origins;    // clusters that the records passed through before the source
  int64_t rewind = 0;                  // the last one carried out before this (start_points.h)
  TimestampMs done_until = 0;          // if the flow has come to this end, nothing more is read for it
  Omissions omitted = {};
  int64_t kept_before = -1;  // records of this source in earlier positions; -1: an earlier version wrote it
  Witnesses witnesses = {};  // a position with records has them only if its epoch is new
  int64_t kept_count() const;
  bool operator==(const SourcePosition&) const = default;
};

// The id that a schema has in the keys of a partition (key_ids.h).
struct KeySchema {
  uint32_t checksum = 0;  // of its text
  int32_t id = 0;
  bool operator==(const KeySchema&) const = default;
};

// Example: the next offset of the log is 100, and a fetch has returned the offsets 500 to 504 of a source.
// The filter keeps 501, 502 and 504. One write then appends two batches:
//
//   100        control batch: data_records = 3, first = 501, next = 505, kept = {501, 2}, {504, 1}
//   101 - 103  the records 501, 502 and 504 of the source
//
// The flow continues at 505. A group that has committed 503 at the source continues at 103 here, because 504
// is the next kept record. If a crash leaves only the control batch, it does not count, and 500 is fetched
// again.
struct PositionBatch {
  int32_t data_records = 0;  // in the next batch, from all sources in their order; 0: no such batch
  uint32_t data_crc = 0;
  std::vector<SourcePosition> sources;
  std::vector<KeySchema> key_schemas = {};  // all that the partition has so far
  bool operator==(const PositionBatch&) const = default;

  bool is_complete() const { return data_records == 0; }
  bool speaks_of(const wire::BatchView& batch) const {
    return data_records > 0 && !batch.is_control() && batch.last_offset_delta() + 1 == data_records &&
           batch.stored_crc() == data_crc;
  }
  // Also true if compaction or an erasure has changed the batch. The position is at offset `at` of the log,
  // with this epoch: both were written together, and a log that was cut between them has another epoch.
  bool is_followed_by(const wire::BatchView& batch, Offset at, LeaderEpoch epoch) const {
    const bool fills_its_place =
        !batch.is_control() && batch.leader_epoch() == epoch && batch.last_offset() == at + data_records;
    return batch.base_offset() == at + 1 && (fills_its_place || speaks_of(batch));
  }
};

std::vector<uint8_t> encode_position(const PositionBatch& position, Offset base_offset, LeaderEpoch epoch,
                                     TimestampMs timestamp);
// Returns null for any other batch. Fails with kCorruption if the position is malformed.
Result<std::optional<PositionBatch>> decode_position(const wire::BatchView& batch);

}  // namespace tributary::link
