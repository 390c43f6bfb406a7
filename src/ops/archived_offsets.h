// The positions of consumer groups, from the records of __consumer_offsets.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/result.h"
#include "tributary/ops/topics.h"
#include "tributary/wire/record_batch.h"

namespace tributary::ops {

class ArchivedOffsets {
 public:
  // Takes the next batch of a partition. What was committed in a transaction counts once the transaction has
  // been committed.
  Status take(const wire::BatchView& batch);

  const std::map<std::string, Positions>& groups() const { return groups_; }

 private:
  struct Change {
    std::string group;
    PartitionId partition;
    std::optional<Offset> offset;  // null: it was deleted
    Offset written_at = -1;
  };
  static std::optional<Change> read(const wire::BatchView& batch, const wire::RecordView& record);
  void end_transaction(const wire::BatchView& batch, const wire::RecordView& marker);
  void apply(const Change& change);

  std::map<std::string, Positions> groups_;
  // Of two commits the one that was written later counts, whenever their transactions ended.
  std::map<std::pair<std::string, PartitionId>, Offset> written_at_;
  std::map<int64_t, std::vector<Change>> open_;  // by producer
};

}  // namespace tributary::ops
