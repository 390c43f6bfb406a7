// Keeps a copy of a log, in a follower or a mirror, from missing what the cleaner of its source has removed.
//
// A copy that misses a tombstone keeps the deleted key. One that misses a transaction marker takes an
// aborted record for committed. So if a response lacks records, the copy has to begin anew, unless:
//
//   - The source says that it has removed no tombstone or marker from there on.
//   - The source says nothing, as Apache Kafka does, and the copy was complete a short while ago. Later
//     tombstones and markers stay for delete.retention.ms.
//   - The copy has read from one replica since it was empty, and that one has not said that it has removed
//     any meanwhile. What it had removed before belonged to records that were gone already.
//
// It does no IO, and lives on the partition's shard.
#pragma once
#include <array>
#include <optional>
#include <string>
#include <utility>

#include "tributary/replica/fetch_target.h"
#include "tributary/storage/log.h"

namespace tributary::replica {

// Returns the first offset from `from` on at which the batches lack a record, if there is one before their
// end.
std::optional<Offset> first_missing_offset(ByteView batches, Offset from);

// What a source tells its copies, in a tagged field of each partition's response.
struct TombstoneNote {
  storage::RemovedTombstones removed;
  Offset kept_from = 0;                  // the archive has the records below it
  Offset unarchived_removals_below = 0;  // as in Log
  bool operator==(const TombstoneNote&) const = default;

  using Encoded = std::array<uint8_t, 4 * sizeof(int64_t)>;
  Encoded encode() const;
  static std::optional<TombstoneNote> find(const wire::FetchResponse::PartitionData& answer);
};

// A leader tells its followers how far links have copied its log, and tells each link its own position.
struct CopyNote {
  std::vector<storage::CopyPosition> copies;  // empty: the source does not say
  int64_t delete_retention_ms = 0;            // of the source

  std::vector<uint8_t> encode() const;
  static CopyNote find(const wire::FetchResponse::PartitionData& answer);
};

// Tells when a copy has all that its source had at an earlier time.
class CopyGoal {
 public:
  void aim_at(Offset source_end, TimestampMs asked_ms) {
    if (!goal_) goal_ = {source_end, asked_ms};
  }
  // Returns that time, once, if the copy has got there.
  std::optional<TimestampMs> reach(Offset next) {
    if (!goal_ || next < goal_->first) return std::nullopt;
    return std::exchange(goal_, std::nullopt)->second;
  }

 private:
  std::optional<std::pair<Offset, TimestampMs>> goal_;
};

class CompactionGuard {
 public:
  explicit CompactionGuard(storage::Log& log) : log_(log) {}

  // As in FetchTarget.
  void on_response(const ResponseTimes& times) { times_ = times; }
  void on_no_news(TimestampMs asked_ms);

  // Returns why the copy has to begin anew, or null if it may append the records. It has asked for `next`.
  std::optional<std::string> check(const wire::FetchResponse::PartitionData& answer, Offset next);
  void on_appended(const wire::FetchResponse::PartitionData& answer, Offset next);
  // For a copy that begins anew. Returns below which offset it must assume that it has missed tombstones; 0:
  // it has missed none.
  Offset missed_below(const wire::FetchResponse::PartitionData& answer) const;

 private:
  using Removed = std::optional<storage::RemovedTombstones>;  // null: the source does not say
  struct FirstRun {
    Removed removed;
    TimestampMs answered_ms;
  };

  bool continues_first_run(const Removed& removed);
  bool was_complete_lately() const;

  storage::Log& log_;
  ResponseTimes times_;
  std::optional<FirstRun> first_run_;
  CopyGoal goal_;
  bool has_caught_up_ = false;
};

}  // namespace tributary::replica
