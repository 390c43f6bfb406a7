// The positions of consumer groups, from the records of __consumer_offsets.
#pragma once
#include <map>
#include <set>
#include <string>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/result.h"
#include "tributary/ops/topics.h"
#include "tributary/wire/record_batch.h"

namespace tributary::ops {

class ArchivedOffsets {
 public:
  struct Commit {
    Offset offset = -1;
    TimestampMs time = 0;
  };
  // The last commit for each topic that has had the name, by its id. That is zero if the coordinator has
  // not stored it.
  using Commits = std::map<Uuid, Commit>;
  using Group = std::map<PartitionId, Commits>;

  // The next batches are of another, later __consumer_offsets. Transactions that commit after `complete_ms`
  // do not count, because the records that they have written may be lost.
  void begin_log(TimestampMs complete_ms = INT64_MAX);
  // Takes the next batch of a partition, or an earlier one again. What was committed in a transaction counts
  // once the transaction has been committed. A tombstone counts unless the deletion of a topic has caused it.
  Status take(const wire::BatchView& batch);

  const std::map<std::string, Group>& groups() const { return groups_; }
  const std::set<std::string>& withheld() const { return withheld_; }  // groups with such transactions

 private:
  struct Change {
    std::string group;
    PartitionId partition;
    Offset written_at = -1;
    std::optional<Commit> commit = {};  // null: a tombstone
    Uuid topic_id = {};
    bool is_of_deleted_topic = false;
  };
  struct Newest {
    Offset written_at = -1;
    bool is_of_deleted_topic = false;
  };
  static std::optional<Change> read(const wire::BatchView& batch, const wire::RecordView& record);
  void end_transaction(const wire::BatchView& batch, const wire::RecordView& marker);
  void apply(const Change& change);

  std::map<std::string, Group> groups_;
  std::set<std::string> withheld_;
  TimestampMs complete_ms_ = INT64_MAX;
  // Of two commits the one that was written later counts, whenever their transactions ended.
  std::map<std::pair<std::string, PartitionId>, Newest> newest_;
  std::map<int64_t, std::vector<Change>> open_;  // by producer
};

}  // namespace tributary::ops
